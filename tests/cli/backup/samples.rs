//! Real backups and disks in every form that the reader accepts, packed by the real programs; and synthetic snapshots.

use std::collections::BTreeMap;
use std::path::Path;
use std::path::PathBuf;
use std::process::Command;

use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Error;
use kubectl_zk::testing::Head;
use kubectl_zk::testing::Part;
use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use kubectl_zk::testing::Ui;
use kubectl_zk::testing::Writer;
use kubectl_zk::testing::read_tree;
use tempfile::NamedTempFile;
use tempfile::TempDir;

pub(crate) const BACKUP: &str = "tests/releases/2efd1db/backup.tgz";
pub(crate) const DISK: &str = "tests/wire/3.9.5/disk.tgz";
pub(crate) const OLD_DISK: &str = "tests/wire/3.4.14/disk.tgz";
const SNAPPY_DISK: &str = "tests/wire/3.9.5/disk-snappy.tgz";
const GZ_DISK: &str = "tests/wire/3.9.5/disk-gz.tgz";

/// Each script makes `out` from the file `original`, or from its content in the folder `in`.
const PACKINGS: [&str; 23] = [
    "(tar -c in; echo 'pod deleted') >out",
    "find in | tar -czf out -T -",
    "cp original out",
    "mv in out",
    "gzip <original >out",
    "zcat <original >t; (head -c 700 t | gzip; tail -c +701 t | gzip) >out",
    "(cat original; echo 'pod deleted') >out",
    "tar -cf out in",
    "tar -czf out -C in .",
    "tar -cf out --format=v7 in",
    "tar -cf out --format=posix --zstd in",
    "tar -cJf out in",
    "tar -cjf out in",
    "bsdtar -czf - in | cat >out",
    "find in -type f | sort -r | tar -cf out -T -",
    "find in -type f -printf '%h/._%f\\n' >list; xargs touch <list; tar -czf out in",
    "d=$(printf 'long%.0s' {1..40}); mv in $d; tar -cf out --format=posix $d",
    "zip -qr out.zip in; mv out.zip out",
    "zip -qr0 -fz out.zip in; mv out.zip out",
    "zip -qr - in | cat >out",
    "python3 -m zipfile -c out in",
    "bsdtar -cf out --format zip in",
    "python3 -m zipfile -c out original",
];

const APART: &str = "mkdir -p x/y/data{,log}/version-2; mv in/*/log.* x/y/datalog/version-2; mv in/*/* x/y/data/version-2";
const SPARSE: &str = "truncate -s 300000 in/*/log.*; tar -cSf out in";

/// Returns each original with a script that repacks it without changing its tree.
pub(crate) fn forms() -> Vec<(&'static str, String)> {
    let mut all = Vec::new();
    let mut add = |original, scripts: &[&str]| {
        all.extend(scripts.iter().map(|it| (original, (*it).to_owned())));
    };
    add(BACKUP, &PACKINGS);
    add(
        BACKUP,
        &[
            "mv in/snapshot.* out",
            "zstd -q <in/snapshot.* >out",
            "sed -i 's/$/\\r/' in/manifest.json; mv in out",
        ],
    );
    add(DISK, &PACKINGS);
    add(
        DISK,
        &[
            "mv in/version-2 out",
            &format!("{APART}; mv x out"),
            &format!("{APART}; zip -qr - x >out"),
            &format!("{APART}; ln -sr x/y/datalog/*/* x/y/data/version-2; tar -czf out x"),
            "mkdir in/txlog; mv in/*/log.* in/txlog; mv in out",
            "cp -al in/version-2 in/copy; tar -czf out in/copy in/version-2",
            "mkdir out; ln -sr in/*/* out",
            "gzip in/*/log.*; zstd -q --rm in/*/snapshot.*; mv in out",
            &format!(
                "{APART}; cp -r x/y/datalog/version-2{{,.bak}}; echo text >x/log.202612290300; mv x out"
            ),
            &format!("{APART}; ln -s y/datalog x/datalog; tar -czf out x"),
            SPARSE,
            &format!("{SPARSE} --format=posix"),
            &format!("{SPARSE} --format=posix --sparse-version=0.0"),
            &format!("{SPARSE} --format=posix --sparse-version=0.1"),
            "truncate -s 300000 in/*/log.*; bsdtar -cf out in",
        ],
    );
    for disk in [SNAPPY_DISK, GZ_DISK] {
        add(
            disk,
            &["rm in/*/log.100000001; mv in out", "tar -cf out in"],
        );
    }
    add(OLD_DISK, &["mv in out", "tar -cf out in"]);
    for disk in [DISK, OLD_DISK, SNAPPY_DISK, GZ_DISK] {
        add(disk, &["rm in/*/snapshot.*; mv in out"]);
    }
    all
}

/// A folder in which shell scripts run, with `zk` as the plugin.
pub(crate) struct Scratch(TempDir);

impl Scratch {
    #[track_caller]
    pub(crate) fn new(original: &str, script: &str) -> Self {
        let scratch = Self(tempfile::tempdir().unwrap());
        std::fs::copy(original, scratch.path("original")).unwrap();
        let (code, output) = scratch.run(&format!("mkdir in; tar -xf original -C in; {script}"));
        assert_eq!(code, 0, "{script}: {output}");
        scratch
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Returns the exit code, and both output streams.
    pub(crate) fn run(&self, script: &str) -> (i32, String) {
        let output = Command::new("bash")
            .args([
                "-ec",
                &format!("exec 2>&1; zk() {{ timeout 120 \"$0\" \"$@\"; }}; {script}"),
                env!("CARGO_BIN_EXE_kubectl-zk"),
            ])
            .current_dir(&self.0)
            .output()
            .unwrap();
        (
            output.status.code().unwrap(),
            String::from_utf8_lossy(&output.stdout).into_owned(),
        )
    }
}

/// Every znode with its ACL. The member list is left out, as a server sets it without a transaction.
pub(crate) fn tree(
    path: impl AsRef<Path>,
) -> Result<BTreeMap<String, (StoredZnode, Vec<Acl>)>, Error> {
    let mut acls = BTreeMap::new();
    let mut nodes = BTreeMap::new();
    read_tree(&Ui::capture().0, path.as_ref(), &mut |part| match part {
        Part::Acl(id, acl) => drop(acls.insert(id, acl)),
        Part::Node(node) if node.path != "/zookeeper/config" => {
            let acl = acls.get(&node.acl).cloned().unwrap_or_default();
            nodes.insert(node.path.clone(), (StoredZnode { acl: 0, ..node }, acl));
        }
        _ => {}
    })?;
    Ok(nodes)
}

/// Writes a snapshot of znodes with the given data sizes. Only `sasl:kafka` may change those named
/// `locked`.
pub(crate) fn snapshot(
    znodes: impl IntoIterator<Item = (impl Into<String>, usize)>,
) -> NamedTempFile {
    let kafka = Acl {
        perms: Acl::ALL,
        scheme: "sasl".into(),
        id: "kafka".into(),
    };
    let head = Head {
        sessions: Vec::new(),
        acls: vec![(1, vec![kafka, Acl::world(Acl::READ)])],
    };
    let mut writer = Writer::new(NamedTempFile::new().unwrap(), &head).unwrap();
    let znodes = znodes.into_iter().map(|(path, size)| (path.into(), size));
    for (path, size) in [(String::new(), 0)].into_iter().chain(znodes) {
        let acl = if path.ends_with("/locked") { 1 } else { -1 };
        writer
            .node(&StoredZnode {
                path,
                data: Some(vec![b'x'; size]),
                acl,
                stat: StatPersisted::default(),
            })
            .unwrap();
    }
    writer.end_at(7).unwrap().0
}
