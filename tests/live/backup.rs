//! `backup` while clients write: everything acknowledged before it began is in it, and its data is the leader's.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use flate2::read::GzDecoder;
use kubectl_zk::zookeeper::copy::file::Reader;
use kubectl_zk::zookeeper::copy::tree::Part;
use serde_json::Value;

use crate::causes::typed;
use crate::ensemble::Written;
use crate::namespace::Namespace;

/// The manifest, and the paths of all nodes.
pub(crate) fn read(path: &Path) -> (Value, BTreeSet<String>) {
    let mut archive = tar::Archive::new(GzDecoder::new(File::open(path).unwrap()));
    let mut files = archive.entries().unwrap();
    let mut text = String::new();
    files
        .next()
        .unwrap()
        .unwrap()
        .read_to_string(&mut text)
        .unwrap();
    let mut reader = Reader::new(files.next().unwrap().unwrap()).unwrap();
    let mut paths = BTreeSet::new();
    loop {
        match reader.part().unwrap() {
            Part::Node(node) => drop(paths.insert(node.path)),
            Part::End => break,
            _ => {}
        }
    }
    assert!(reader.digest().unwrap().unwrap().holds);
    (serde_json::from_str(&text).unwrap(), paths)
}

/// The paths of the nodes that were acknowledged until now.
pub(crate) fn acknowledged(written: &Written) -> BTreeSet<String> {
    let journal = written.journal();
    let lines = journal
        .lines()
        .filter_map(|line| serde_json::from_str(line).ok());
    let path = |line: Value| Some(format!("{}/{}", written.path, line["node"].as_str()?));
    lines.filter_map(path).collect()
}

/// Its digest is the leader's, so no transaction is in it in part; and it has all of these nodes.
#[track_caller]
pub(crate) fn is_exact(backup: &Path, acknowledged: &BTreeSet<String>) {
    let (manifest, paths) = read(backup);
    assert_eq!(manifest["verified"], true, "{manifest}");
    let lost: Vec<&String> = acknowledged.difference(&paths).collect();
    assert!(lost.is_empty(), "acknowledged, and not in it: {lost:?}");
}

#[test]
fn exact_while_clients_write() {
    let namespace = Namespace::new("backup");
    let zk = namespace.create("zk", &[]);
    let writing = zk.start_writing(&["--pause", "5"]);
    writing.await_more(200);
    let folder = tempfile::tempdir().unwrap();
    // `make soak` takes 200.
    for round in 0..std::env::var("BACKUPS").map_or(6, |it| it.parse().unwrap()) {
        let before = acknowledged(&writing.written);
        let file = folder.path().join(format!("{round}.tgz"));
        namespace
            .zk(&["backup", "zk", "-o", file.to_str().unwrap()])
            .ok();
        is_exact(&file, &before);
        writing.await_more(20);
    }
    let written = writing.stop();
    zk.verify(&written);
    let file = folder.path().join("last.tgz");
    let file = file.to_str().unwrap();
    namespace.zk(&["backup", "zk", "-o", file]).ok();
    // The drill of docs/backup.md: nothing is left but the file.
    namespace
        .zk(&["delete", "zk", "--delete-data", "--yes"])
        .ok();
    namespace.zk(&["create", "zk", "--from", file]).ok();
    zk.await_healthy();
    assert_eq!(zk.status()["voters"], 3);
    (1..=3).for_each(|id| zk.verify_at(id, &written));
    from_the_last_server(&namespace, &written);
}

/// All other servers are gone for good, with their disks: what is left is a new ensemble's beginning.
#[track_caller]
fn from_the_last_server(namespace: &Namespace, written: &Written) {
    let zk = namespace.ensemble("zk");
    let leader = zk.leader();
    for id in (1..=3).filter(|id| *id != leader) {
        zk.scale(id, 0);
    }
    zk.await_state(leader, "looking");
    let refused = namespace.zk(&["backup", "zk", "-o", "/dev/null"]);
    let refused = refused.ends_with(1);
    let hinted = refused.hinted();
    let copied = typed(hinted.last().unwrap());
    let file = copied.stderr.split(['\n', ' ', ':']);
    let file = file.skip_while(|word| *word != "wrote").nth(1).unwrap();
    let restore = ["restore", "zk2", "--from", file, "--replicas", "1"];
    let restored = namespace.zk(&restore).ends_with(0);
    std::fs::remove_file(file).unwrap();
    typed(&restored.hinted()[0]);
    namespace.ensemble("zk2").verify_at(1, written);
    a_part_comes_back(namespace);
}

/// The nodes that do not end with their session, with their data, and how many children each ever had.
fn nodes(backup: &Path) -> BTreeMap<String, (Vec<u8>, i32)> {
    let mut archive = tar::Archive::new(GzDecoder::new(File::open(backup).unwrap()));
    let snapshot = archive.entries().unwrap().nth(1).unwrap().unwrap();
    let (mut reader, mut nodes) = (Reader::new(snapshot).unwrap(), BTreeMap::new());
    loop {
        match reader.part().unwrap() {
            Part::Node(node) if node.stat.session().is_none() => {
                let data = node.data.unwrap_or_default();
                nodes.insert(node.path, (data, node.stat.cversion));
            }
            Part::End => return nodes,
            _ => {}
        }
    }
}

/// A part of a backup in an ensemble that serves: the same data, and numbers of sequential nodes that go on.
#[track_caller]
fn a_part_comes_back(namespace: &Namespace) {
    namespace.create("other", &["--replicas", "1"]);
    let folder = tempfile::tempdir().unwrap();
    let backup = |name: &str| {
        let file = folder.path().join(name);
        let to = file.to_str().unwrap();
        namespace.zk(&["backup", name, "-o", to]).ok();
        (nodes(&file), to.to_owned())
    };
    let (was, from) = backup("zk2");
    let restore = ["restore", "other", "--from", &from, "--path", "/writer"];
    let whole = "left as they are: 0";
    namespace.zk(&restore).ends_with(0).says(whole);
    let (is, _) = backup("other");
    let part = |nodes: &BTreeMap<String, (Vec<u8>, i32)>| {
        let part = nodes.iter().filter(|(path, _)| path.starts_with("/writer"));
        part.map(|(path, node)| (path.clone(), node.clone()))
            .collect::<Vec<_>>()
    };
    assert!(200 < part(&was).len());
    assert_eq!(part(&is), part(&was));
    let nothing = "nodes created: 0, overwritten: 0";
    namespace.zk(&restore).ends_with(0).says(nothing);
}
