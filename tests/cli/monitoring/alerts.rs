//! Each alert fires at its threshold and after its duration, and stays quiet below them.

use std::collections::BTreeSet;

use crate::monitoring::created;
use crate::monitoring::printed;
use crate::monitoring::rules;
use crate::monitoring::scenario::FIRST_POD;
use crate::monitoring::scenario::Scenario;
use crate::monitoring::scenario::assert_scenarios;
use crate::monitoring::set_expiry;

const MEDIAN_FSYNC: &str = r#"fsynctime,quantile="0.5""#;
const P99_WRITE: &str = r#"updatelatency,quantile="0.99""#;

async fn rule_file(flags: &str) -> String {
    printed(&created(flags).await, "prometheus-rules").await
}

fn healthy() -> Scenario {
    Scenario::of("3", &["L", "F", "F"])
}

/// A volume of 100 bytes.
fn volume(available: &str) -> Scenario {
    let series = |it: &str| {
        format!(
            r#"kubelet_volume_stats_{it}_bytes{{namespace="default",persistentvolumeclaim="data-zk-server-2-0"}}"#
        )
    };
    healthy()
        .with_series(&series("capacity"), "100+0x25")
        .with_series(&series("available"), available)
}

/// A heap of 1,000,000 bytes, of which the overhead of the znodes takes a quarter.
fn heap(data_size: &str) -> Scenario {
    healthy()
        .with(r#"jvm_memory_bytes_max,area="heap""#, "1000000+0x25")
        .with(r#"jvm_memory_bytes_max,area="nonheap""#, "-1+0x25")
        .with("znode_count", "1000+0x25")
        .with("approximate_data_size", data_size)
}

/// A tree of empty znodes, each million of which is estimated at 3 s. The limit is 20 s.
fn snapshots(znodes: &str, median: &str, sum: &str) -> Scenario {
    healthy()
        .with("znode_count", &format!("{znodes}+0x25"))
        .with("approximate_data_size", "0+0x25")
        .with(
            r#"snapshottime,quantile="0.5""#,
            &format!("{median} ").repeat(26),
        )
        .with("snapshottime_sum", &format!("{sum}+0x25"))
        .with("snapshottime_count", "2+0x25")
}

/// Three summaries of 22,000 bytes. The count is a series that another scrape configuration may keep.
fn top_level_names(heap: &str) -> Scenario {
    healthy()
        .with(r#"jvm_memory_bytes_max,area="heap""#, heap)
        .with(r#"read_per_namespace_sum,key="a""#, "1+0x25")
        .with(r#"write_per_namespace_sum,key="a""#, "1+0x25")
        .with(r#"write_per_namespace_count,key="a""#, "1+0x25")
        .with(r#"write_per_namespace_sum,key="b""#, "_ _ 1+0x23")
}

/// A heap of 100 bytes.
fn used_heap(used: &str, collections: &str) -> Scenario {
    healthy()
        .with(r#"jvm_memory_bytes_max,area="heap""#, "100+0x25")
        .with(r#"jvm_memory_bytes_used,area="heap""#, used)
        .with(r#"jvm_gc_collection_seconds_count,gc="Copy""#, collections)
}

fn writes(proposals: &str, commits: &str) -> Scenario {
    healthy()
        .with("proposal_count", proposals)
        .with("commit_count", commits)
}

fn open_files(values: &str) -> Scenario {
    healthy()
        .with("max_file_descriptor_count", "100+0x25")
        .with("open_file_descriptor_count", values)
}

/// A quota that limits one unit to 100, and not the other.
fn quota([limited, other]: [&str; 2], used: &str) -> Scenario {
    let series = |unit, part| format!(r#"quota_{unit}_{part}_per_namespace,key="a""#);
    healthy()
        .with(&series(limited, "limit"), "100+0x25")
        .with(&series(limited, "usage"), used)
        .with(&series(other, "limit"), "-1+0x25")
        .with(&series(other, "usage"), "900+0x25")
}

fn refused_writes(values: &str) -> Scenario {
    healthy().with(r#"quota_exceeded_error_per_namespace,key="a""#, values)
}

/// A mismatch in minute 3.
fn mismatch(uptime: &str) -> Scenario {
    healthy()
        .with("digest_mismatches_count", "0 0 0 1+0x22")
        .with("uptime", uptime)
}

/// A CronJob that last started at second 1. `success` and `next` are Unix times.
fn backups(success: Option<i32>, next: i32, suspended: bool) -> Scenario {
    runs_of("zk-backup", success, next, suspended)
}

fn runs_of(cron_job: &str, success: Option<i32>, next: i32, suspended: bool) -> Scenario {
    let mut scenario = Scenario::lasting(62, "1", &["L"]);
    for (metric, value) in [
        ("status_last_schedule_time", Some(1)),
        ("status_last_successful_time", success),
        ("next_schedule_time", Some(next)),
        ("spec_suspend", Some(suspended.into())),
    ] {
        if let Some(value) = value {
            let series =
                format!(r#"kube_cronjob_{metric}{{namespace="default",cronjob="{cron_job}"}}"#);
            scenario = scenario.with_series(&series, &format!("{value}+0x62"));
        }
    }
    scenario
}

fn outages() -> Vec<Scenario> {
    let no_quorum = |it: Scenario| {
        it.fires(
            "NoQuorum",
            2,
            "",
            "No server serves: the quorum is lost, or no server can be scraped",
        )
    };
    let no_pod = |it: Scenario| {
        it.fires(
            "ServerDown",
            6,
            "pod_uid=1-0",
            "A voter has no running pod, or is not in sync",
        )
    };
    let second_down =
        |it: Scenario| it.fires("ServerDown", 6, "server=2", "Server 2 does not serve");
    let two_left = |it: Scenario| {
        it.fires(
            "NoFailureToSpare",
            11,
            "pod_uid=1-0",
            "Only 2 voters are in sync, so the next failure loses the quorum",
        )
    };
    vec![
        no_quorum(Scenario::of("1", &["LU"])),
        no_quorum(Scenario::of("3", &["LE", "F-", "F-", "OE"])),
        no_quorum(Scenario::of("5", &["LE", "FE", "FU", "F-", "F-"])),
        two_left(no_pod(Scenario::of("3", &["L", "F-", "F"]))),
        // Two servers take turns in leading and in being replaced.
        Scenario::lasting(32, "3", &[&"LL--".repeat(9), &"--LL".repeat(9), "F"]).fires(
            "Degraded",
            30,
            "",
            "At least one voter has been missing for 30 minutes",
        ),
        writes("0+1x25", "0+0x25").fires(
            "WritesStalled",
            2,
            FIRST_POD,
            "The leader, server 1, proposes writes but commits none",
        ),
        // Neither an observer nor a follower without a vote replaces a voter.
        two_left(second_down(Scenario::of("3", &["L", "FE", "F", "O", "N"]))),
        second_down(Scenario::of("3", &["L", "OU", "F", "F"])),
        second_down(Scenario::of("5", &["L", "FU", "F", "F", "F"])),
        no_pod(Scenario::of("5", &["L", "F-", "F-", "F", "F"])).fires(
            "NoFailureToSpare",
            11,
            "pod_uid=1-0",
            "Only 3 voters are in sync, so the next failure loses the quorum",
        ),
        Scenario::of("3", &["L-", "F-", "F-"]).fires(
            "NotScraped",
            6,
            "",
            "Prometheus has no target: no pod runs, or the scrape configuration is not in use",
        ),
        Scenario::of("1", &["L", "-L"]).fires(
            "TwoLeaders",
            3,
            "",
            "More than one server claims to be the leader",
        ),
    ]
}

fn reached_thresholds() -> Vec<Scenario> {
    let claim = "persistentvolumeclaim=data-zk-server-2-0";
    let late = |it: Scenario, minute| {
        it.fires(
            "BackupLate",
            minute,
            "",
            "The last scheduled backup was not made",
        )
    };
    vec![
        healthy().with("election_time_count", "1+0x15 2 3 4 5 6+0x5").fires("FrequentElections", 20, "", "A server took part in five or more elections within 15 minutes"),
        healthy().with("process_start_time_seconds", "0 1 stale 2 3+0x21").fires("Restarting", 4, FIRST_POD, "The container of server 1 restarted 3 times within 30 minutes"),
        mismatch("3600000+60000x25").fires("DigestMismatch", 3, FIRST_POD, "The data of server 1 may differ from the leader's"),
        volume("20+0x6 6 6 6 5+0x15").fires("VolumeFilling", 5, claim, "The volume of data-zk-server-2-0 is 80 % full")
            .fires("VolumeAlmostFull", 11, claim, "The volume of data-zk-server-2-0 is 95 % full, and a server with a full disk stops"),
        heap("90000+0x25").fires("HeapFilling", 5, "", "The data takes about 34 % of the heap"),
        short_limit(snapshots("4000000", "15", "30")),
        short_limit(snapshots("4000000", "NaN", "30")),
        short_limit(snapshots("100", "12000", "30")),
        short_limit(snapshots("1000000", "NaN", "24000")),
        healthy().with(MEDIAN_FSYNC, "100+0x25").fires("SlowDisk", 15, "server=1 pod_uid=1-0 quantile=0.5", "The median fsync of server 1 takes 100 ms"),
        healthy().with(P99_WRITE, "1000+0x25").fires("SlowWrites", 15, "server=1 pod_uid=1-0 quantile=0.99", "One in a hundred writes through server 1 takes 1000 ms or longer"),
        healthy().with("outstanding_requests", "500+0x25").fires("RequestsWaiting", 5, FIRST_POD, "Server 1 has 500 requests waiting"),
        healthy().with("connection_rejected", "0+1x25").fires("ClientsRefused", 11, FIRST_POD, "Server 1 refuses connections because of a limit such as maxClientCnxns"),
        open_files("80+0x25").fires("OpenFiles", 10, FIRST_POD, "Server 1 uses 80 % of its file descriptors"),
used_heap("80+0x25", "0+1x25").fires("HeapAlmostFull", 6, "server=1 pod_uid=1-0 area=heap", "Server 1 uses 80 % of its heap despite garbage collections"),
        top_level_names("264000+0x25").fires("MetricsGrowing", 2, "", "The metrics of top-level znodes take about 25 % of the heap; give clients a chroot and restart the servers, or first remove these alert rules and then update with --metrics=false"),
        quota(["count", "bytes"], "80+0x25").fires("QuotaFilling", 5, "key=a", "The quotas in /a are 80 % full"),
        quota(["bytes", "count"], "80+0x25").fires("QuotaFilling", 5, "key=a", "The quotas in /a are 80 % full"),
        refused_writes("_x12 1+0x13").fires("QuotaExceeded", 12, "key=a", "A hard quota in /a refused a write"),
        refused_writes("1 1 2+0x23").fires("QuotaExceeded", 2, "key=a", "A hard quota in /a refused a write"),
        large_reply("-1 838859 838860"),
        runs_of("zk-apply", None, 86_400, false).fires("ApplyLate", 60, "", "The daily apply has not succeeded"),
        late(backups(None, 86_400, false), 60),
        late(backups(Some(-86_400), 86_400, false), 60),
        // The next run has been due for an hour at minute 0, and never starts.
        late(backups(Some(2), -3600, false), 61),
    ]
}

fn short_limit(scenario: Scenario) -> Scenario {
    let summary = "A snapshot takes about 60 % of initLimit, so an election can time out; apply these alert rules again after you raise it";
    scenario.fires("InitLimitShort", 5, "", summary)
}

/// The third size reaches the threshold.
fn large_reply(sizes: &str) -> Scenario {
    healthy().with("max_client_response_size", sizes).fires(
        "ReplyNearLimit",
        2,
        FIRST_POD,
        "Server 1 sent a value or child list of 80 % of jute.maxbuffer",
    )
}

#[tokio::test(start_paused = true)]
async fn every_alert_fires_although_other_ensembles_are_healthy() {
    let (file, faults) = (
        rule_file("").await,
        [outages(), reached_thresholds()].concat(),
    );
    let rules = rules(&file);
    let all: BTreeSet<&str> = rules
        .iter()
        .map(|it| it["alert"].as_str().unwrap())
        .collect();
    assert_eq!(all, faults.iter().flat_map(Scenario::alerts).collect());
    assert_scenarios(
        &file,
        faults
            .iter()
            .map(|it| it.clone().beside(&it.healthy_twin())),
    );
}

#[tokio::test(start_paused = true)]
async fn faults_of_other_ensembles_fire_nothing() {
    let faults = [outages(), reached_thresholds()].concat();
    assert_scenarios(
        &rule_file("").await,
        faults.iter().map(|it| it.healthy_twin().beside(it)),
    );
}

#[tokio::test(start_paused = true)]
async fn healthy_ensembles_and_planned_changes_fire_nothing() {
    let scenarios = [
        Scenario::of("1", &["L"]),
        Scenario::of("2", &["L", "F"]),
        Scenario::of("5", &["L", "F", "F", "F", "F", "O", "O-"]),
        // An election, and an old leader that has not noticed the new one yet.
        Scenario::of("3", &["LEF", "FEL", "FEF"]),
        Scenario::of("3", &["LLLF", "FL", "F"]),
        // Rolling restarts, in which each server takes up to four minutes and one is always missing.
        Scenario::of("1", &["L-UL"]),
        Scenario::of("3", &["FU-UEF", "FFFFFU-UEL", "LLLLLLLLLU-UEF"]),
        Scenario::of(
            "5",
            &[
                "F-UEF",
                "FFFF-UEF",
                "FFFFFFF-UEF",
                "FFFFFFFFFF-UEL",
                "LLLLLLLLLLLLL-UEF",
            ],
        ),
        // Scaling from three voters to five and back.
        Scenario::of(
            "333344445555543",
            &["L", "F", "F", "-UENFFFFFFFFFFNU-", "-----UENFFFFFNU-"],
        ),
    ];
    assert_scenarios(&rule_file("").await, scenarios);
}

#[tokio::test(start_paused = true)]
async fn bursts_and_values_below_the_thresholds_fire_nothing() {
    let scenarios = [
        healthy()
            .with("election_time_count", "1+0x15 2 3 4 5+0x6")
            .with("process_start_time_seconds", "0 1 2+0x23")
            .with(MEDIAN_FSYNC, "99+0x25")
            .with(P99_WRITE, "999+0x25")
            .with("outstanding_requests", "499+0x25"),
        // A burst stays in a quantile for ten minutes, after which an idle server reports NaN.
        healthy()
            .with(MEDIAN_FSYNC, "900+0x10 NaN")
            .with(P99_WRITE, "9000+0x10 NaN")
            .with("outstanding_requests", "900+0x4 0")
            .with("connection_rejected", "0 50+0x24"),
        // Prometheus extrapolates the increase of a new series.
        healthy().with("election_time_count", "_ _ _ _ _ 1 4 _ 4+0x17"),
        mismatch("0+60000x25"),
        used_heap("79 99+0x9 79 99+0x13", "0+1x25"),
        used_heap("90+0x25", "1+0x25"),
        // The only write of an idle ensemble is in flight during a scrape.
        writes("0+0x5 1+0x19", "0+0x6 1+0x18"),
        volume("21+0x25"),
        heap("80000+0x25"),
        snapshots("2222000", "15", "30"),
        snapshots("4000000", "6600", "90000"),
        snapshots("100", "NaN", "24000"),
        top_level_names("264001+0x25"),
        quota(["count", "bytes"], "79+0x25"),
        refused_writes("3+0x25"),
        open_files("79+0x25"),
        backups(Some(2), 86_400, false),
        runs_of("zk-apply", Some(2), 86_400, false),
        backups(None, -86_400, true),
    ];
    assert_scenarios(&rule_file("").await, scenarios);
}

#[tokio::test(start_paused = true)]
async fn the_reply_limit_follows_the_ensembles_max_buffer() {
    let file = rule_file("--jvm-flags=-Djute.maxbuffer=5000000").await;
    assert_scenarios(&file, [large_reply("1000000 3999999 4000000")]);
}

/// The clock of `promtool` starts in 1970.
#[tokio::test(start_paused = true)]
async fn the_earliest_certificate_fires_thirty_days_before_it_expires() {
    assert_scenarios(&rule_file("--tls").await, [healthy()]);
    for secret in [
        "zk-client-tls",
        "zk-client-ca",
        "zk-quorum-tls",
        "zk-quorum-ca",
    ] {
        let world = created("--tls").await;
        set_expiry(&world, secret, 30 * 86_400 + 600);
        let summary = "A certificate expires at 1970-01-31 00:10:00 +0000 UTC; after its rotation, print and apply these rules again";
        assert_scenarios(
            &printed(&world, "prometheus-rules").await,
            [healthy().fires("CertificateExpiring", 11, "", summary)],
        );
    }
}

/// The names are those of `JvmMemoryMetrics` and `PrometheusTextFormatWriter` in version 1.3.10 of the Java client.
#[tokio::test(start_paused = true)]
async fn alerts_fire_with_the_names_of_the_newer_prometheus_client() {
    let rename = |name: &str| match name {
        "commit_count"
        | "proposal_count"
        | "connection_rejected"
        | "digest_mismatches_count"
        | "quota_exceeded_error_per_namespace" => format!("{name}_total"),
        _ => name
            .replace("bytes_used", "used_bytes")
            .replace("bytes_max", "max_bytes"),
    };
    let faults = outages().into_iter().chain(reached_thresholds());
    assert_scenarios(&rule_file("").await, faults.map(|it| it.renamed(rename)));
}
