//! Runs random subcommands on the server and on a model. After each, the outcomes must agree, and
//! the Java client must read the model's tree. `LIVE_SEED` repeats a sequence.

use std::collections::BTreeMap;
use std::fs;

use crate::harness::failure_log::DataCheck;
use crate::harness::random::Rng;
use crate::znode::fixture::Fixture;
use crate::znode::fixture::in_walk_order;
use crate::znode::fixture::is_within;
use crate::znode::java_client::OPEN;

const ROOT: &str = "/random";

/// There are few names, so that commands often meet existing znodes.
const NAMES: [&str; 4] = ["a", "a b", "é", "zknode.json"];
const DATA: [Option<&[u8]>; 4] = [None, Some(b""), Some(b"text\n"), Some(b"\0\xff\x1b")];
const ACLS: [&str; 2] = [OPEN, "world:anyone:cdrwa,ip:10.0.0.1:r"];

/// Copies double the tree, so larger subtrees are deleted instead.
const LARGEST_COPY: usize = 12;

#[derive(Clone, Debug, PartialEq, Eq)]
struct Znode {
    data: Option<Vec<u8>>,
    acl: String,
    version: u64,
}

impl Znode {
    fn new(data: Option<Vec<u8>>, acl: &str) -> Self {
        Self {
            data,
            acl: acl.to_owned(),
            version: 0,
        }
    }
}

struct Sequence<'a> {
    test: &'a Fixture<'a>,
    rng: Rng,
    model: BTreeMap<String, Znode>,
    history: Vec<String>,
}

pub(super) fn verify(test: &Fixture<'_>, steps: usize) {
    test.run_with("create zk", &[ROOT]).ok();
    let model = [(ROOT.to_owned(), Znode::new(None, OPEN))].into();
    let mut sequence = Sequence {
        test,
        rng: Rng::new(),
        model,
        history: Vec::new(),
    };
    for _ in 0..steps {
        sequence.step();
        let actual = test.java.tree(ROOT).into_iter();
        let actual = actual.map(|(path, it)| {
            (
                path,
                Znode {
                    data: it.bytes(),
                    acl: it.acl,
                    version: it.version,
                },
            )
        });
        let _data = DataCheck;
        assert_eq!(
            actual.collect::<BTreeMap<_, _>>(),
            sequence.model,
            "after {:#?}",
            sequence.history
        );
    }
    println!("{steps} random steps left {} znodes", sequence.model.len());
}

fn parent(path: &str) -> &str {
    path.rsplit_once('/').unwrap().0
}

impl Sequence<'_> {
    fn step(&mut self) {
        let path = self.path();
        match self.rng.below(12) {
            0..=2 => self.create(&path),
            3 => self.create_sequential(&path),
            4 | 5 => self.set(&path),
            6 => self.set_acl(&path),
            7 | 8 => self.read(&path),
            9 | 10 if self.subtree(&path).len() <= LARGEST_COPY => self.copy(&path),
            _ => self.remove(&path),
        }
    }

    fn coin(&mut self) -> bool {
        self.rng.below(2) == 0
    }

    /// Returns a path below the root, which usually exists.
    fn path(&mut self) -> String {
        let all = self.subtree(ROOT);
        let path = self.rng.pick(&all).unwrap();
        if path == ROOT || self.rng.below(4) == 0 {
            self.child(path)
        } else {
            path.clone()
        }
    }

    fn child(&mut self, path: &str) -> String {
        format!("{path}/{}", self.rng.pick(&NAMES).unwrap())
    }

    /// Returns data and, unless it is null, the flag that supplies it.
    fn data(&mut self) -> (Option<Vec<u8>>, Option<String>) {
        let (data, file) = (self.rng.pick(&DATA).unwrap(), self.test.file("data"));
        fs::write(&file, data.unwrap_or_default()).unwrap();
        (
            data.map(<[u8]>::to_vec),
            data.map(|_| format!("--filename={file}")),
        )
    }

    fn subtree(&self, root: &str) -> Vec<String> {
        in_walk_order(self.model.keys().filter(|it| is_within(it, root)))
    }

    /// Adds a znode with the ACL of its parent.
    fn add(&mut self, path: String, data: Option<Vec<u8>>) {
        let znode = Znode::new(data, &self.model[parent(&path)].acl);
        self.model.insert(path, znode);
    }

    fn add_ancestors(&mut self, path: &str) {
        for (end, _) in path.match_indices('/').skip(1) {
            if !self.model.contains_key(&path[..end]) {
                self.add(path[..end].to_owned(), None);
            }
        }
    }

    fn if_missing(&self, path: &str) -> Option<&'static str> {
        (!self.model.contains_key(path)).then_some("not found")
    }

    /// Runs a command, which must fail with `error` if the model predicts one. Otherwise, returns its output.
    #[track_caller]
    fn run(&mut self, line: &str, args: &[&str], error: Option<&str>) -> Option<String> {
        self.history.push(format!("{line} {args:?}"));
        let run = self.test.run_with(line, args);
        let is_predicted = (run.code == Some(0)) == error.is_none()
            && run.error().contains(error.unwrap_or_default());
        assert!(
            is_predicted,
            "expected the error {error:?}, got {run:?} after {:#?}",
            self.history
        );
        error.is_none().then_some(run.stdout)
    }

    fn create(&mut self, parent: &str) {
        let (path, (data, flag), with_parents) = (self.child(parent), self.data(), self.coin());
        let mut args = vec![path.as_str()];
        args.extend(flag.as_deref());
        if with_parents {
            args.push("--parents");
            self.add_ancestors(&path);
        }
        let error = self.creation_error(&path);
        if self.run("create zk", &args, error).is_some() {
            self.add(path, data);
        }
    }

    fn creation_error(&self, path: &str) -> Option<&'static str> {
        let orphan = self
            .if_missing(parent(path))
            .and(Some("parent does not exist"));
        orphan.or(self.model.contains_key(path).then_some("NodeExists"))
    }

    /// The model has no sequence counters, so the Java client reads the next number.
    fn create_sequential(&mut self, sibling: &str) {
        let parent = parent(sibling);
        let prefix = format!("{parent}/n-");
        let path = format!("{prefix}{:010}", self.test.java.znode(parent).counter());
        let output = self.run("create zk --sequential -o name", &[&prefix], None);
        assert_eq!(output, Some(format!("{path}\n")));
        self.add(path, None);
    }

    fn set(&mut self, path: &str) {
        let ((data, flag), mut error) = (self.data(), self.if_missing(path));
        let version = self.rng.below(2);
        let condition = format!("--version={version}");
        let mut args = vec![path, flag.as_deref().unwrap_or("--null")];
        if self.coin() {
            args.push(&condition);
            error = error.or_else(|| (self.model[path].version != version).then_some("BadVersion"));
        }
        if self.run("set zk", &args, error).is_some() {
            let znode = self.model.get_mut(path).unwrap();
            (znode.data, znode.version) = (data, znode.version + 1);
        }
    }

    fn set_acl(&mut self, path: &str) {
        let acl = *self.rng.pick(&ACLS).unwrap();
        let (line, paths) = if self.coin() {
            ("acl set zk -R --yes", self.subtree(path))
        } else {
            ("acl set zk", vec![path.to_owned()])
        };
        if self
            .run(line, &[path, acl], self.if_missing(path))
            .is_some()
        {
            for path in paths {
                acl.clone_into(&mut self.model.get_mut(&path).unwrap().acl);
            }
        }
    }

    fn remove(&mut self, path: &str) {
        let (line, error) = if self.coin() {
            ("rm zk -r --yes", None)
        } else {
            (
                "rm zk --yes",
                (1 < self.subtree(path).len()).then_some("NotEmpty"),
            )
        };
        if self
            .run(line, &[path], self.if_missing(path).or(error))
            .is_some()
        {
            self.model.retain(|it, _| !is_within(it, path));
        }
    }

    fn copy(&mut self, from: &str) {
        let to = self.path();
        let overlap = (is_within(from, &to) || is_within(&to, from)).then_some("overlap");
        let error = overlap.or(self.if_missing(from));
        if self
            .run(
                "cp zk -r --yes",
                &[&format!("zk:{from}"), &format!("zk:{to}")],
                error,
            )
            .is_none()
        {
            return;
        }
        for path in self.subtree(from) {
            let Znode { data, acl, .. } = self.model[&path].clone();
            let copy = self
                .model
                .entry(path.replacen(from, &to, 1))
                .or_insert_with(|| Znode::new(data.clone(), &acl));
            copy.version += u64::from(copy.data != data);
            copy.data = data;
        }
    }

    fn read(&mut self, path: &str) {
        let paths = self.subtree(path);
        let data = |path: &String| self.model[path].data.as_deref().unwrap_or_default();
        let (line, expected): (&str, Vec<String>) = match self.rng.below(4) {
            0 => ("ls zk -R", paths.into_iter().skip(1).collect()),
            1 => (
                "find zk --min-size 1",
                paths
                    .into_iter()
                    .filter(|it| !data(it).is_empty())
                    .collect(),
            ),
            2 => (
                "du zk -o jsonpath={.nodes},{.bytes}",
                vec![format!(
                    "{},{}",
                    paths.len(),
                    paths.iter().flat_map(data).count()
                )],
            ),
            _ => (
                "get zk",
                String::from_utf8_lossy(paths.first().map(data).unwrap_or_default())
                    .lines()
                    .map(str::to_owned)
                    .collect(),
            ),
        };
        if let Some(output) = self.run(line, &[path], self.if_missing(path)) {
            assert_eq!(
                output.lines().collect::<Vec<_>>(),
                expected,
                "after {:#?}",
                self.history
            );
        }
    }
}
