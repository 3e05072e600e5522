//! Tests with messages from real schedulers, controllers, kubelets and servers.

use super::*;

#[test]
fn the_scheduler() {
    let text =
        "0/3 nodes are available: 3 Insufficient cpu. no new claims to deallocate, preemption: 0/3";
    let first = "0/3 nodes are available: 3 Insufficient cpu";
    assert_eq!(first_sentence(text), first);
    assert_eq!(first_sentence("0/3 nodes."), "0/3 nodes");
}

#[test]
fn controllers_and_quotas() {
    let said = "persistentvolumeclaims \"d\" is forbidden: exceeded quota: tight, requested: p=1";
    for text in [
        format!("Create Claim d for Pod p in StatefulSet s failed error: {said}"),
        format!("Create Pod p in StatefulSet s failed error: failed to create PVC d: {said}"),
        said.to_owned(),
    ] {
        assert_eq!(pod_creation_cause(&text), said);
    }
    assert_eq!(quota_name(said), Some("tight"));
    assert_eq!(quota_name("failed quota: q: must specify cpu"), Some("q"));
    assert_eq!(quota_name("denied the request"), None);
}

#[test]
fn pulls() {
    let chain = "failed to pull and unpack image \"docker.io/library/z:1\": failed to resolve reference \"docker.io/library/z:1\": docker.io/library/z:1: not found";
    assert_eq!(image_pull_cause(chain), "docker.io/library/z:1: not found");
    let backs_off = format!("Back-off pulling image \"z:1\": ErrImagePull: {chain}");
    assert_eq!(
        image_pull_cause(&backs_off),
        "docker.io/library/z:1: not found"
    );
    assert_eq!(image_pull_cause("i/o timeout"), "i/o timeout");
}

#[test]
fn ends() {
    let java = "JMX disabled by user request\nUsing config: /data/conf/zoo.cfg\nUnrecognized option: -Xno\nError: Could not create the Java Virtual Machine.\nError: A fatal exception has occurred. Program will exit.\n";
    assert_eq!(termination_cause(java), "Unrecognized option: -Xno");
    assert_eq!(
        termination_cause("boom: why\n\tat a.B(C.java:1)\n\t... 3 more\n"),
        "boom: why"
    );
    assert_eq!(termination_cause(""), "");
}

#[test]
fn damaged_data() {
    let end = |message: &str| ContainerExit {
        reason: "Error".to_owned(),
        code: 1,
        message: message.to_owned(),
    };
    let said = "java.lang.RuntimeException: Unable to run quorum server\n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\nCaused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 17179869184\n\t... 4 common frames omitted\n2026-11-25 22:58:23,251 [myid:2] - INFO  [main:o.a.z.a.ZKAuditProvider@42] - ZooKeeper audit is disabled.\n2026-11-25 22:58:23,253 [myid:2] - ERROR [main:o.a.z.u.ServiceUtils@48] - Exiting JVM with code 1\n";
    let damaged = end(said);
    let why = "The current epoch, 1, is older than the last zxid, 17179869184";
    assert_eq!(damaged.load_error(), Some(DataLoadError::Damaged(why)));
    assert_eq!(damaged.why(), format!("java.io.IOException: {why}"));
    assert_eq!(end("java.io.IOException: disk full").load_error(), None);
    let absurd = said.replace(why, "Unreasonable length = 1195725856");
    let said = "Unreasonable length = 1195725856";
    assert_eq!(
        end(&absurd).load_error(),
        Some(DataLoadError::Damaged(said))
    );
}

#[test]
fn a_folder_that_may_not_be_written() {
    let message = "FileTxnSnapLog$DatadirException: Cannot write to data directory /data/version-2\nUnable to access datadir, exiting abnormally";
    let end = ContainerExit {
        code: 3,
        reason: String::new(),
        message: message.to_owned(),
    };
    assert_eq!(end.load_error(), Some(DataLoadError::Unwritable));
}

#[test]
fn data_that_is_whole_and_not_read() {
    let end = |line: &str, frame: &str| ContainerExit {
        reason: "Error".to_owned(),
        code: 1,
        message: format!(
            "{line}\n\tat org.apache.zookeeper.server.{frame}\n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1149)\n\t... 4 common frames omitted\n2026-11-29 22:51:45,888 [myid:1] - ERROR [main:o.a.z.u.ServiceUtils@48] - Exiting JVM with code 1\n"
        ),
    };
    let ends = |line: &str| end(line, "ZKDatabase.loadDataBase(ZKDatabase.java:290)");
    let said = "Unreasonable length = 3000075";
    let long = ends(&format!("Caused by: java.io.IOException: {said}"));
    let length = 3_000_075;
    assert_eq!(
        long.load_error(),
        Some(DataLoadError::TooLong { length, said })
    );
    let said = "Not able to find valid snapshots in /data/version-2";
    let snapshots = ends(&format!("Caused by: java.io.IOException: {said}"));
    assert_eq!(
        snapshots.load_error(),
        Some(DataLoadError::NoValidSnapshot(said))
    );
    for line in [
        "java.lang.OutOfMemoryError: Java heap space",
        "Exception in thread \"main\" java.lang.OutOfMemoryError: Java heap space",
        "Caused by: java.lang.NoClassDefFoundError",
        "Caused by: java.io.IOException: No space left on device",
        "Caused by: java.io.FileNotFoundException: /data/version-2/log.1 (Permission denied)",
        "Caused by: java.nio.file.AccessDeniedException: /data/version-2/currentEpoch.tmp",
        "Caused by: java.io.IOException: Unsupported Txn with type=21",
    ] {
        assert_eq!(ends(line).load_error(), None, "{line}");
    }
    let failed = "Failed to process transaction type: 1 error: KeeperErrorCode = NoNode for /a";
    let damaged = ends(&format!("Caused by: java.io.IOException: {failed}"));
    assert_eq!(damaged.load_error(), Some(DataLoadError::Damaged(failed)));
}

#[test]
fn identities() {
    let text = "CreateContainerConfigError: secret \"my-zk-identity\" not found";
    assert_eq!(ensemble_missing_identity(text), Some("my-zk"));
    assert_eq!(
        ensemble_missing_identity("secret \"other\" not found"),
        None
    );
}

#[test]
fn a_line_that_the_kubelet_has_cut_is_no_cause() {
    let log = format!("[myid:] - INFO  [main] - {}\n", "x".repeat(1500)).repeat(2);
    let end = &log[log.len() - LOG_TAIL_BYTES..];
    assert!(!end.lines().next().unwrap().contains("INFO"));
    assert_eq!(termination_cause(end), "");
}
