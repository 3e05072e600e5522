//! Random sequences of commands, compared with a model of `docs/znodes.md`. `ZNODE_SEED` and
//! `ZNODE_CASES` select other and more sequences.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use fastrand::Rng;

use crate::znode::Fixture;

/// `a b` sorts between `a` and `a/a` as text, but not as a path.
const NAMES: [&str; 3] = ["a", "a b", "zknode.data"];
const DATA: [Option<&[u8]>; 4] = [None, Some(b""), Some(b"text\n"), Some(b"\xff\0x")];
const VERBS: [&str; 12] = [
    "create",
    "create -p",
    "set",
    "rm",
    "rm -r",
    "cp",
    "get",
    "ls",
    "ls -R",
    "find",
    "du",
    "round trip",
];

type Names = Vec<&'static str>;

/// The data and version of each znode but the root, in the order of a walk.
type Znodes = BTreeMap<Names, (Option<&'static [u8]>, usize)>;

struct Model {
    zk: Fixture,
    random: Rng,
    znodes: Znodes,
    history: Vec<String>,
}

fn text(path: &[&str]) -> String {
    format!("/{}", path.join("/"))
}

impl Model {
    fn path(&mut self) -> Names {
        // Half of the paths exist.
        let index = self.random.usize(..=2 * self.znodes.len());
        let existing = self.znodes.keys().nth(index).cloned();
        existing.unwrap_or_else(|| {
            (0..=self.random.usize(..3))
                .map(|_| NAMES[self.random.usize(..3)])
                .collect()
        })
    }

    /// Runs a command and checks its exit code. Returns its output if it succeeds.
    fn run(&mut self, line: &str, succeeds: bool) -> Option<Vec<u8>> {
        self.history.push(line.to_owned());
        let outcome = self.zk.run(&format!("{line} --yes"));
        assert_eq!(
            outcome.exit.code() == 0,
            succeeds,
            "{:#?}\n{outcome}",
            self.history
        );
        succeeds.then_some(outcome.bytes)
    }

    fn subtree(&self, root: &Names) -> Znodes {
        let mut subtree = self.znodes.clone();
        subtree.retain(|path, _| path.starts_with(root));
        subtree
    }

    fn store(&mut self, path: &[&'static str], data: Option<&'static [u8]>) {
        for end in 1..path.len() {
            self.znodes.entry(path[..end].to_vec()).or_default();
        }
        let version = self.znodes.get(path).map_or(0, |it| it.1 + 1);
        self.znodes.insert(path.to_vec(), (data, version));
    }

    fn write(&mut self, verb: &str, path: &Names) -> Option<()> {
        let (data, version) = (DATA[self.random.usize(..4)], self.random.usize(..3));
        self.zk.write_file("data", data.unwrap_or_default());
        let (old, parent) = (self.znodes.get(path), &path[..path.len() - 1]);
        let (flags, succeeds) = match verb {
            "set" if version == 2 => (String::new(), old.is_some()),
            "set" => (
                format!("--version {version}"),
                old.is_some_and(|it| it.1 == version),
            ),
            _ => (
                String::new(),
                old.is_none()
                    && (verb == "create -p"
                        || parent.is_empty()
                        || self.znodes.contains_key(parent)),
            ),
        };
        let source = data.map_or(if verb == "set" { "--null" } else { "" }, |_| "-f DIR/data");
        self.run(
            &format!("{verb} zk '{}' {source} {flags}", text(path)),
            succeeds,
        )?;
        self.store(path, data);
        Some(())
    }

    fn remove(&mut self, verb: &str, root: &Names) -> Option<()> {
        let size = self.subtree(root).len();
        self.run(
            &format!("{verb} zk '{}'", text(root)),
            size == 1 || 1 < size && verb == "rm -r",
        )?;
        self.znodes.retain(|path, _| !path.starts_with(root));
        Some(())
    }

    fn copy(&mut self, from: &Names, uses_files: bool) -> Option<()> {
        let (to, subtree) = (self.path(), self.subtree(from));
        let mut source = format!("'zk:{}'", text(from));
        if uses_files {
            let directory = format!("DIR/{}", self.history.len());
            self.run(
                &format!("cp zk -r {source} {directory}"),
                !subtree.is_empty(),
            )?;
            source = directory;
        }
        let overlaps = !uses_files && (to.starts_with(from) || from.starts_with(&to));
        self.run(
            &format!("cp zk -r {source} 'zk:{}'", text(&to)),
            !subtree.is_empty() && !overlaps,
        )?;
        for (path, (data, _)) in subtree {
            let path = [&to, &path[from.len()..]].concat();
            // A directory without a data file leaves existing data as it is.
            if self
                .znodes
                .get(&path)
                .is_none_or(|it| it.0 != data && (data.is_some() || !uses_files))
            {
                self.store(&path, data);
            }
        }
        Some(())
    }

    fn read(&mut self, verb: &str, root: &Names) -> Option<()> {
        let subtree = self.subtree(root);
        let flags = match verb {
            "find" => "--name a* --data x --depth 2",
            "du" => "-o jsonpath={.nodes},{.bytes}",
            _ => "",
        };
        let output = self.run(
            &format!("{verb} zk '{}' {flags}", text(root)),
            !subtree.is_empty(),
        )?;
        let lines = subtree.iter().filter_map(|(path, (data, _))| {
            let (name, depth) = (path[path.len() - 1], path.len() - root.len());
            match verb {
                "ls" => (depth == 1).then(|| format!("{name}\n")),
                "ls -R" => (0 < depth).then(|| text(path) + "\n"),
                _ => (depth <= 2 && name.starts_with('a') && (*data)?.contains(&b'x'))
                    .then(|| text(path) + "\n"),
            }
        });
        let bytes = subtree.values().filter_map(|it| it.0).flatten().count();
        let expected: Vec<u8> = match verb {
            "get" => subtree[root].0.unwrap_or_default().into(),
            "du" => format!("{},{bytes}", subtree.len()).into(),
            _ => lines.collect::<String>().into(),
        };
        let [output, expected] = [output, expected].map(|it| it.escape_ascii().to_string());
        assert_eq!(output, expected, "{:#?}", self.history);
        Some(())
    }

    fn assert_same_tree(&self) {
        let actual = self.zk.tree(|tree| tree.nodes.clone());
        assert_eq!(
            self.zk.paths().len(),
            self.znodes.len(),
            "{:#?}",
            self.history
        );
        for (path, expected) in &self.znodes {
            let znode = actual
                .get(&text(path))
                .map(|it| (it.data.as_deref(), it.version.try_into().unwrap()));
            assert_eq!(znode, Some(*expected), "{path:?} after {:#?}", self.history);
        }
    }
}

#[test]
fn random_commands_agree_with_the_model() {
    let number = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    let first: u64 = number("ZNODE_SEED", 1);
    println!("ZNODE_SEED={first}");
    let mut outcomes = BTreeSet::new();
    for seed in first..first + number("ZNODE_CASES", 10) {
        let mut model = Model {
            zk: Fixture::new(&[]),
            random: Rng::with_seed(seed),
            znodes: Znodes::new(),
            history: vec![format!("ZNODE_SEED={seed}")],
        };
        for _ in 0..80 {
            let (verb, path) = (VERBS[model.random.usize(..VERBS.len())], model.path());
            let outcome = match verb {
                "create" | "create -p" | "set" => model.write(verb, &path),
                "rm" | "rm -r" => model.remove(verb, &path),
                "cp" | "round trip" => model.copy(&path, verb != "cp"),
                _ => model.read(verb, &path),
            };
            outcomes.insert((verb, outcome.is_some()));
            model.assert_same_tree();
        }
    }
    assert_eq!(
        outcomes.len(),
        2 * VERBS.len(),
        "too few cases for each verb to succeed and to fail: {outcomes:?}"
    );
}
