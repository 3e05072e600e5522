//! Tables of `zoo.cfg` keys, which `setting` uses to validate `--config`. They hold the defaults,
//! the known keys, the minimum values, and the refused keys, such as `forceSync`, with the reasons.

use crate::ensemble::security::ADMIN_PORT_TEXT;
use crate::ensemble::security::FIXED_CLIENT_PORT_REASON;
use crate::ensemble::security::METRICS_PORT_TEXT;

/// Keys that users cannot set, each with the reason or an alternative.
pub(crate) const FIXED: &[(&str, &str)] = &[
    ("clientPort", FIXED_CLIENT_PORT_REASON),
    (
        "clientPortAddress",
        "the client port listens on every address of the pod",
    ),
    (
        "dataDir",
        "the data is always on the server's own disk; --storage sets its size",
    ),
    (
        "dataLogDir",
        "there is one disk per server: with a separate log disk, a server that lost one of them could vote with no data",
    ),
    (
        "db.autocreate",
        "it must stay false, or a server that lost its disk would vote with no data",
    ),
    (
        "DigestAuthenticationProvider.superDigest",
        "the superuser's password is in the ensemble's Secret",
    ),
    (
        "dynamicConfigFile",
        "the servers keep the member list themselves",
    ),
    (
        "electionPortBindRetry",
        "it must stay 0 (retry forever) because the addresses are Services",
    ),
    (
        "forceSync",
        "it must stay on: without it, a write is acknowledged before it is on disk, and is lost in a power failure",
    ),
    (
        "jute.maxbuffer",
        "ZooKeeper reads it only as a system property: use --jvm-flags=-Djute.maxbuffer=BYTES, and the same for clients",
    ),
    (
        "quorumListenOnAllIPs",
        "it must stay true: a pod cannot bind its Service's address",
    ),
    (
        "reconfigEnabled",
        "it must stay true, or the ensemble cannot be scaled safely",
    ),
    (
        "snapshot.trust.empty",
        "it must stay false, or a server that lost its snapshots would serve without their data",
    ),
    ("skipACL", "it would open every znode to everyone"),
    (
        "standaloneEnabled",
        "it must stay false, or a single server cannot grow",
    ),
];

/// The spellings of the value that a fixed key has anyway.
pub(super) const ENFORCED: &[(&str, &[&str])] = &[
    ("dataDir", &["/data"]),
    ("dataLogDir", &["/data"]),
    ("db.autocreate", &["false"]),
    ("electionPortBindRetry", &["0"]),
    ("forceSync", &["yes", "true"]),
    ("quorumListenOnAllIPs", &["true"]),
    ("reconfigEnabled", &["true"]),
    ("snapshot.trust.empty", &["false"]),
    ("skipACL", &["no", "false"]),
    ("standaloneEnabled", &["false"]),
];

/// The settings that a user may change. `recommended`, `protection` and `safeguards` replace some of
/// these values for a new ensemble.
pub(crate) const DEFAULTS: &[(&str, &str)] = &[
    (
        "4lw.commands.whitelist",
        "srvr,mntr,ruok,conf,cons,stat,envi,dirs,wchs,isro,hash,dump",
    ),
    ("admin.enableServer", "true"),
    ("admin.serverAddress", "127.0.0.1"),
    ("admin.serverPort", ADMIN_PORT_TEXT),
    ("autopurge.purgeInterval", "1"),
    ("autopurge.snapRetainCount", "3"),
    // During an election, a server doubles its wait each round, up to a minute, and waits once more
    // after it learns a new member list (`FastLeaderElection.lookForLeader`).
    ("fastleader.maxNotificationInterval", "800"),
    ("initLimit", "10"),
    ("maxClientCnxns", "60"),
    (
        "metricsProvider.className",
        "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
    ),
    ("metricsProvider.httpPort", METRICS_PORT_TEXT),
    ("syncLimit", "5"),
    ("tickTime", "2000"),
];

/// System properties without the `zookeeper.` prefix, which have no effect in `zoo.cfg`.
/// `jute.maxbuffer` is another.
pub(crate) const SYSTEM_PROPERTIES: &[&str] = &[
    "follower.nodelay",
    "leader.nodelay",
    "readonlymode.enabled",
    "znode.container.checkIntervalMs",
    "znode.container.maxNeverUsedIntervalMs",
    "znode.container.maxPerMinute",
];

/// Prefixes of keys whose remainder is defined elsewhere, such as by the chosen provider.
pub(crate) const PROVIDER_PREFIXES: &[&str] = &["authProvider.", "metricsProvider."];

/// Numeric settings and their minimums. Other values prevent startup (`QuorumPeerConfig`).
pub(crate) const NUMERIC_KEYS: &[(&str, i64)] = &[
    ("autopurge.purgeInterval", 0),
    ("autopurge.snapRetainCount", 0),
    ("clientPortListenBacklog", -1),
    ("commitLogCount", 1),
    ("globalOutstandingLimit", 1),
    ("initLimit", 1),
    ("maxClientCnxns", 0),
    ("maxCnxns", 0),
    ("maxSessionTimeout", -1),
    ("minSessionTimeout", -1),
    ("preAllocSize", 1),
    ("quorumCnxnTimeoutMs", -1),
    ("snapCount", 0),
    ("syncLimit", 1),
    ("tickTime", 1),
];

pub(crate) const PORT_KEYS: &[&str] = &[
    "admin.serverPort",
    "metricsProvider.httpPort",
    "observerMasterPort",
    "secureClientPort",
];

/// Settings for which any value but `true` or `false` prevents startup (`QuorumPeerConfig`).
pub(crate) const BOOLEAN_KEYS: &[&str] = &[
    "localSessionsEnabled",
    "localSessionsUpgradingEnabled",
    "portUnification",
    "sslQuorum",
    "sslQuorumReloadCertFiles",
    "syncEnabled",
];

/// Further switches. ZooKeeper takes every value but `true` for `false`, or does not start with it.
pub(crate) const BOOLEAN_PROPERTIES: &str = "
    IPAuthenticationProvider.usexforwardedfor admin.forceHttps admin.needClientAuth
    admin.portUnification admin.restore.enabled admin.snapshot.enabled allowSaslFailedClients
    audit.enable client.certReload client.portUnification clientTcpKeepAlive
    closeSessionTxn.enabled connection_throttle_weight_enabled digest.enabled emulate353TTLNodes
    enableEagerACLCheck enforce.auth.enabled enforceQuota extendedTypesEnabled fips-mode
    follower.skipLearnerRequestToNextProcessor forceSnapshotSync jmx.log4j.disable
    kerberos.canonicalizeHostNames kerberos.removeHostFromPrincipal
    kerberos.removeRealmFromPrincipal leader.closeSocketAsync learner.asyncSending
    learner.closeSocketAsync messageTracker.Enabled netty.advancedFlowControl.enabled
    netty.server.earlyDropSecureConnectionHandshakes observer.syncEnabled pathStats.enabled
    request_stale_connection_check request_stale_latency_check request_throttle_drop_stale
    serializeLastProcessedZxid.enabled sessionRequireClientSASLAuth tcpKeepAlive
    ssl.clientHostnameVerification ssl.crl ssl.hostnameVerification ssl.ocsp
    ssl.quorum.clientHostnameVerification ssl.quorum.crl ssl.quorum.hostnameVerification
    ssl.quorum.ocsp jvm.pause.monitor multiAddress.enabled multiAddress.reachabilityCheckEnabled
    quorum.auth.enableSasl quorum.auth.learnerRequireSasl quorum.auth.serverRequireSasl
";

/// System properties that ZooKeeper reads with `Integer.getInteger`, or that count milliseconds or KiB.
pub(crate) const NUMERIC_PROPERTIES: &str = "
    admin.idleTimeout bitHashCacheSize cnxTimeout commitProcessor.maxCommitBatchSize
    commitProcessor.maxReadBatchSize commitProcessor.numWorkerThreads
    commitProcessor.shutdownTimeout connection_throttle_fill_count connection_throttle_fill_time
    connection_throttle_freeze_time connection_throttle_tokens fastleader.maxNotificationInterval
    fastleader.minNotificationInterval flushDelay fsync.warningthresholdms globalOutstandingLimit
    intBufferStartingSizeBytes jute.maxbuffer.extrasize largeRequestMaxBytes largeRequestThreshold
    leader.maxConcurrentDiffSyncs leader.maxConcurrentSnapSyncs leader.maxTimeToWaitForEpoch
    leaderConnectDelayDuringRetryMs maxBatchSize maxCnxns maxGetChildrenResponseCacheSize
    maxResponseCacheSize maxWriteQueuePollTime netty.server.outstandingHandshake.limit
    nio.directBufferBytes nio.numSelectorThreads nio.numWorkerThreads nio.sessionlessCnxnTimeout
    observer.election.DelayMs observer.reconnectDelayMs observerMaster.sizeLimit
    request_throttle_max_requests request_throttle_stall_time snapCount snapSizeLimitInKb
    throttled_op_wait_time txnLogSizeLimitInKb watcherCleanIntervalInSeconds
    watcherCleanThreadsNum watcherCleanThreshold
";

/// Settings whose lower values ZooKeeper replaces with this minimum.
pub(crate) const RAISED_KEYS: &[(&str, i64)] = &[
    ("autopurge.snapRetainCount", 3),
    ("commitLogCount", 500),
    ("snapCount", 2),
];

/// Keys that `QuorumPeerConfig` reads itself, so that a system property of their name has no effect.
pub(crate) const FILE_ONLY_KEYS: &str = "
    autopurge.purgeInterval autopurge.snapRetainCount clientPortListenBacklog
    connectToLearnerMasterLimit initLimit jvm.pause.monitor localSessionsEnabled
    localSessionsUpgradingEnabled maxClientCnxns maxSessionTimeout minSessionTimeout
    observerMasterPort portUnification quorum.auth.enableSasl quorum.auth.learnerRequireSasl
    quorum.auth.serverRequireSasl secureClientPort sslQuorum sslQuorumReloadCertFiles syncEnabled
    syncLimit tickTime jvm.pause.info-threshold.ms jvm.pause.sleep.time.ms
    jvm.pause.warn-threshold.ms oraclePath quorum.auth.kerberos.servicePrincipal
    quorum.auth.learner.saslLoginContext quorum.auth.server.saslLoginContext
    quorum.cnxn.threads.size secureClientPortAddress
";

/// Settings and their prerequisites, without which servers cannot start or connect to each other
/// (administrator's guide: "Encryption").
pub(crate) const PREREQUISITES: &[(&str, &[&str])] = &[
    (
        "secureClientPort",
        &["serverCnxnFactory", "ssl.keyStore.location"],
    ),
    (
        "sslQuorum",
        &[
            "ssl.quorum.keyStore.location",
            "ssl.quorum.trustStore.location",
        ],
    ),
];

/// The other keys that ZooKeeper supports, separated by white space. `hack/settings` generates the
/// list from the source and administrator's guide of releases 3.8.6 and 3.9.5. `multiRead.*` and
/// `kerberos.shutdownTimeoutMs` are from the classes of 3.9.7.
pub(crate) const KNOWN: &str = "
    DigestAuthenticationProvider.digestAlg DigestAuthenticationProvider.enabled
    IPAuthenticationProvider.usexforwardedfor SASLAuthenticationProvider.superPassword
    X509AuthenticationProvider.superUser admin.commandURL admin.forceHttps admin.httpVersion
    admin.idleTimeout admin.needClientAuth admin.portUnification admin.rateLimiterIntervalInMS
    admin.restore.enabled admin.snapshot.enabled allowSaslFailedClients audit.enable
    audit.impl.class authProvider bitHashCacheSize client.certReload client.portUnification
    clientPortListenBacklog clientTcpKeepAlive closeSessionTxn.enabled cnxTimeout commitLogCount
    commitProcessor.maxCommitBatchSize commitProcessor.maxReadBatchSize
    commitProcessor.numWorkerThreads commitProcessor.shutdownTimeout connectToLearnerMasterLimit
    connection_throttle_decrease_ratio connection_throttle_drop_decrease
    connection_throttle_drop_increase connection_throttle_fill_count
    connection_throttle_fill_time connection_throttle_freeze_time
    connection_throttle_global_session_weight connection_throttle_local_session_weight
    connection_throttle_renew_session_weight connection_throttle_tokens
    connection_throttle_weight_enabled controllerPort datadir.autocreate digest.enabled
    electionAlg emulate353TTLNodes enableEagerACLCheck enforce.auth.enabled enforce.auth.schemes
    enforceQuota ensembleAuthName extendedTypesEnabled fastleader.maxNotificationInterval
    fastleader.minNotificationInterval fips-mode flushDelay
    follower.skipLearnerRequestToNextProcessor forceSnapshotSync
    forward_learner_requests_to_commit_processor_disabled fsync.warningthresholdms
    globalOutstandingLimit globalOutstandingLimit. intBufferStartingSizeBytes jmx.log4j.disable
    jmx.log4j.mbean jute.maxbuffer.extrasize jvm.pause.info-threshold.ms jvm.pause.monitor
    jvm.pause.sleep.time.ms jvm.pause.warn-threshold.ms kerberos.canonicalizeHostNames
    kerberos.minReLoginTimeMs kerberos.removeHostFromPrincipal kerberos.removeRealmFromPrincipal
    kerberos.shutdownTimeoutMs
    kinit largeRequestMaxBytes largeRequestThreshold leader.ackLoggingFrequency
    leader.closeSocketAsync leader.maxConcurrentDiffSyncs leader.maxConcurrentSnapSyncs
    leader.maxTimeToWaitForEpoch leaderConnectDelayDuringRetryMs leaderServes
    learner.asyncSending learner.closeSocketAsync letAnySaslUserDoX localSessionsEnabled
    localSessionsUpgradingEnabled maxBatchSize maxCnxns maxGetChildrenResponseCacheSize
    maxInProcessingDeadWatchers maxResponseCacheSize maxSessionTimeout maxWriteQueuePollTime
    messageTracker.BufferSize messageTracker.Enabled metricsProvider.exportJvmInfo
    metricsProvider.httpHost metricsProvider.maxQueueSize metricsProvider.numWorkerThreads
    metricsProvider.workerShutdownTimeoutMs minSessionTimeout multiAddress.enabled
    multiAddress.reachabilityCheckEnabled multiAddress.reachabilityCheckTimeoutMs
    multiRead.maxOps multiRead.maxResponseBytes
    netty.advancedFlowControl.enabled netty.server.earlyDropSecureConnectionHandshakes
    netty.server.outstandingHandshake.limit nio.directBufferBytes nio.numSelectorThreads
    nio.numWorkerThreads nio.sessionlessCnxnTimeout nio.shutdownTimeout
    observer.election.DelayMs observer.reconnectDelayMs observer.syncEnabled
    observerMaster.sizeLimit observerMasterPort oraclePath pathStats.delay pathStats.enabled
    pathStats.initialDelay pathStats.maxDepth pathStats.sampleRate pathStats.slotCapacity
    pathStats.slotDuration pathStats.topPathMax portUnification preAllocSize
    quorum.auth.enableSasl quorum.auth.kerberos.servicePrincipal
    quorum.auth.learner.saslLoginContext quorum.auth.learnerRequireSasl
    quorum.auth.server.saslLoginContext quorum.auth.serverRequireSasl quorum.cnxn.threads.size
    quorumCnxnTimeoutMs request_stale_connection_check request_stale_latency_check
    request_throttle_drop_stale request_throttle_max_requests request_throttle_stall_time
    request_throttler.shutdownTimeout requireKerberosConfig sasl.serverconfig secureClientPort
    secureClientPortAddress security.auth_to_local serializeLastProcessedZxid.enabled
    server.realm serverCnxnFactory sessionRequireClientSASLAuth snapCount snapSizeLimitInKb
    snapshot.compression.method snapshotSizeFactor ssl.allowReverseDnsLookup ssl.authProvider
    ssl.ciphersuites ssl.clientAuth ssl.clientHostnameVerification ssl.context.supplier.class
    ssl.crl ssl.enabledProtocols ssl.handshakeDetectionTimeoutMillis ssl.hostnameVerification
    ssl.keyStore.location ssl.keyStore.password ssl.keyStore.passwordPath ssl.keyStore.type
    ssl.ocsp ssl.protocol ssl.quorum.allowReverseDnsLookup ssl.quorum.ciphersuites
    ssl.quorum.clientAuth ssl.quorum.clientHostnameVerification
    ssl.quorum.context.supplier.class ssl.quorum.crl ssl.quorum.enabledProtocols
    ssl.quorum.handshakeDetectionTimeoutMillis ssl.quorum.hostnameVerification
    ssl.quorum.keyStore.location ssl.quorum.keyStore.password ssl.quorum.keyStore.passwordPath
    ssl.quorum.keyStore.type ssl.quorum.ocsp ssl.quorum.protocol ssl.quorum.trustStore.location
    ssl.quorum.trustStore.password ssl.quorum.trustStore.passwordPath ssl.quorum.trustStore.type
    ssl.sslProvider ssl.trustStore.location ssl.trustStore.password ssl.trustStore.passwordPath
    ssl.trustStore.type sslQuorum sslQuorumReloadCertFiles superUser syncEnabled tcpKeepAlive
    throttled_op_wait_time txnLogSizeLimitInKb watchManagerName watcherCleanIntervalInSeconds
    watcherCleanThreadsNum watcherCleanThreshold
";

/// Returns a reason that names a field instead of a flag, for the user of an ensemble file.
pub(super) fn reason_in_file(key: &str) -> Option<&'static str> {
    match key {
        "clientPort" => Some("the client port is fixed; expose another with serviceType"),
        "dataDir" => Some("the data is always on the server's own disk; storage sets its size"),
        "jute.maxbuffer" => Some(
            "ZooKeeper reads it only as a system property: use jvmFlags: -Djute.maxbuffer=BYTES, \
             and the same for clients",
        ),
        _ => None,
    }
}
