//! `backup` under write load: it has everything acknowledged before it began, and matches the
//! leader's data.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;

use flate2::read::GzDecoder;
use kubectl_zk::testing::Part;
use kubectl_zk::testing::Reader;
use kubectl_zk::testing::StoredZnode;
use serde_json::Value;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Written;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::namespace::PATIENT;
use crate::transcripts::lines_below;

/// The number of backups to take under load.
const BACKUPS: usize = 200;

/// Returns the manifest, and all znodes by path.
pub(crate) fn read(path: &Path) -> (Value, BTreeMap<String, StoredZnode>) {
    let _data = DataCheck;
    let mut archive = tar::Archive::new(GzDecoder::new(File::open(path).unwrap()));
    let mut files = archive.entries().unwrap();
    let manifest = serde_json::from_reader(files.next().unwrap().unwrap()).unwrap();
    let mut reader = Reader::new(files.next().unwrap().unwrap()).unwrap();
    let mut nodes = BTreeMap::new();
    loop {
        match reader.part().unwrap() {
            Part::Node(node) => drop(nodes.insert(node.path.clone(), node)),
            Part::End => break,
            _ => {}
        }
    }
    assert!(reader.digest().unwrap().unwrap().holds);
    (manifest, nodes)
}

/// The paths of the znodes acknowledged so far.
pub(crate) fn acknowledged(written: &Written) -> BTreeSet<String> {
    let journal = written.journal();
    let lines = journal
        .lines()
        .filter_map(|line| serde_json::from_str(line).ok());
    let path = |line: Value| Some(format!("{}/{}", written.path, line["node"].as_str()?));
    lines.filter_map(path).collect()
}

/// Asserts that the backup has the leader's digest, so no partial transaction, and all these
/// znodes. Returns its znodes.
#[track_caller]
pub(crate) fn assert_exact(
    backup: &Path,
    acknowledged: &BTreeSet<String>,
) -> BTreeMap<String, StoredZnode> {
    let (manifest, nodes) = read(backup);
    let _data = DataCheck;
    assert_eq!(manifest["verified"], true, "{manifest}");
    let lost = acknowledged.iter().filter(|it| !nodes.contains_key(*it));
    let lost: Vec<&String> = lost.collect();
    assert!(lost.is_empty(), "acknowledged, and not in it: {lost:?}");
    nodes
}

/// Each `multi` changes a znode under each of eight parents, and adds a sequential one. Returns the
/// number of multis.
#[track_caller]
pub(crate) fn has_no_torn_multi(nodes: &BTreeMap<String, StoredZnode>, writer: &str) -> i32 {
    let _data = DataCheck;
    let node = |number| &nodes[&format!("{writer}-multis/{number}/value")];
    let versions = [0, 1, 2, 3, 4, 5, 6, 7].map(|number| node(number).stat.version);
    let queue = format!("{writer}-multis/queue/");
    let queued = nodes.keys().filter(|it| it.starts_with(&queue));
    assert_eq!(versions, [i32::try_from(queued.count()).unwrap(); 8]);
    versions[0]
}

/// Asserts that an ensemble restored from the file has exactly its znodes.
#[track_caller]
pub(crate) fn assert_restores(namespace: &Namespace, backup: &Path, flags: &[&str]) {
    let file = backup.to_str().unwrap();
    namespace
        .zk(&[&["create", "copy", "--from", file], flags].concat())
        .ok();
    let _data = DataCheck;
    assert_eq!(namespace.zk(&["backup", "diff", file, "copy"]).ok(), "");
}

#[live_test(tier = gate, area = backup, minutes = 4)]
fn exact_while_clients_write() {
    let namespace = Namespace::new("backup");
    let zk = namespace.create("zk", &[]);
    let writing = zk.start_writing(&["--pause", "20", "--multis"]);
    writing.await_more(200);
    let file = tempfile::NamedTempFile::new().unwrap();
    let backup = ["backup", "zk", "-o", file.path().to_str().unwrap()];
    let mut moments = BTreeSet::new();
    for _ in 0..BACKUPS {
        let before = acknowledged(&writing.written);
        namespace.zk(&backup).ok();
        moments.insert(has_no_torn_multi(
            &assert_exact(file.path(), &before),
            "/writer",
        ));
    }
    assert!(
        BACKUPS / 2 < moments.len(),
        "it wrote meanwhile: {moments:?}"
    );
    let written = writing.stop();
    without_room(&namespace, file.path());
    assert_restores(&namespace, file.path(), &["--replicas=1"]);
    namespace
        .zk(&["delete", "copy", "--delete-data", "--yes"])
        .ok();
    the_drill(&namespace);
    assert_eq!(zk.status()["voters"], 3);
    for id in 1..=3 {
        zk.verify_at(id, &written);
    }
    from_the_last_server(&namespace, &written);
}

/// A write that fails midway leaves the earlier backup and no other file.
#[track_caller]
fn without_room(namespace: &Namespace, earlier: &Path) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("zk.tgz");
    std::fs::copy(earlier, &file).unwrap();
    let backup = format!(
        "kubectl-zk backup zk {PATIENT} -o {} -n {}",
        file.display(),
        namespace.name
    );
    run_hint(&format!("trap '' XFSZ; ulimit -f 8; ! {backup}")).stderr_contains("File too large");
    assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    assert_eq!(read(&file).0, read(earlier).0);
}

/// Runs the commands from docs/recovery.md for the case that only the backup file is left.
#[track_caller]
fn the_drill(namespace: &Namespace) {
    let folder = tempfile::tempdir().unwrap();
    let lines = lines_below("docs/recovery.md", "## Everything is lost");
    assert_eq!(lines.len(), 6, "{lines:?}");
    for line in lines {
        let line = line.replace("-n drill", &format!("-n {}", namespace.name));
        run_hint(&format!("cd {} && {line}", folder.path().display()));
        assert!(!line.contains("--delete-data") || namespace.objects().is_empty());
    }
}

/// All other servers and their disks are lost. The last disk seeds a new ensemble.
#[track_caller]
fn from_the_last_server(namespace: &Namespace, written: &Written) {
    let zk = namespace.ensemble("zk");
    let leader = zk.leader();
    for id in (1..=3).filter(|id| *id != leader) {
        zk.scale(id, 0);
    }
    zk.await_state(leader, "looking");
    let refused = namespace.zk(&["backup", "zk", "-o", "/dev/null"]);
    let refused = refused.exits_with(1);
    let hinted = refused.hinted();
    let copied = run_hint(hinted.last().unwrap());
    let file = copied.stderr.split(['\n', ' ', ':']);
    let file = file.skip_while(|word| *word != "wrote").nth(1).unwrap();
    let restore = ["restore", "zk2", "--from", file, "--replicas", "1"];
    let restored = namespace.zk(&restore).exits_with(0);
    std::fs::remove_file(file).unwrap();
    run_hint(&restored.hinted()[0]);
    namespace.ensemble("zk2").verify_at(1, written);
    a_part_comes_back(namespace);
}

/// Restores a subtree into a serving ensemble. The data matches, and sequence numbers continue.
#[track_caller]
fn a_part_comes_back(namespace: &Namespace) {
    namespace.create("other", &["--replicas", "1"]);
    let folder = tempfile::tempdir().unwrap();
    let part = |name: &str| {
        let file = folder.path().join(name);
        let to = file.to_str().unwrap();
        namespace.zk(&["backup", name, "-o", to]).ok();
        let nodes = read(&file)
            .1
            .into_values()
            .filter(|it| it.is_within("/writer"));
        let nodes = nodes.map(|it| (it.path, it.data.unwrap_or_default(), it.stat.cversion));
        (nodes.collect::<Vec<_>>(), to.to_owned())
    };
    let (was, from) = part("zk2");
    let restore = ["restore", "other", "--from", &from, "--path", "/writer"];
    let whole = "overwritten: 0, unchanged: 0";
    namespace.zk(&restore).exits_with(0).stderr_contains(whole);
    let _data = DataCheck;
    assert!(200 < was.len());
    assert_eq!(part("other").0, was);
    let nothing = "znodes created: 0, overwritten: 0";
    namespace
        .zk(&restore)
        .exits_with(0)
        .stderr_contains(nothing);
}
