//! The znode tree that all fake servers share. Tests change it directly, as another client would.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use kubectl_zk::testing::Acl;
use kubectl_zk::testing::StoredZnode;

/// The types of watch events.
const CREATED: i32 = 1;
const DELETED: i32 = 2;
const DATA_CHANGED: i32 = 3;
pub(crate) const CHILDREN_CHANGED: i32 = 4;

/// The letters of the permissions, from the lowest bit.
const PERMISSIONS: &str = "rwcda";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Znode {
    pub(crate) data: Option<Vec<u8>>,
    pub(crate) acl: Vec<Acl>,
    pub(crate) children: BTreeSet<String>,
    /// The number of children ever created, which is the next sequence number.
    pub(crate) counter: i32,
    pub(crate) version: i32,
    pub(crate) acl_version: i32,
    /// The session of an ephemeral znode.
    pub(crate) owner: i64,
    pub(crate) mtime: i64,
    /// The TTL, or 0 for a container.
    pub(crate) ttl: Option<i64>,
}

/// The znodes, and the restrictions on them.
#[derive(Clone, Debug)]
pub(crate) struct Tree {
    pub(crate) nodes: BTreeMap<String, Znode>,
    /// The type and path of each change that watches have not received yet.
    pub(crate) events: Vec<(i32, String)>,
    /// The superuser's password. Without one, any password is accepted.
    pub(crate) password: Option<String>,
    /// A znode that nobody may read, whatever its ACL.
    pub(crate) hidden: Option<&'static str>,
    /// Nobody may create znodes.
    pub(crate) closed: bool,
    /// Created znodes vanish at once.
    pub(crate) leaks: bool,
    /// Further znodes in the copy that the leader sends to an observer.
    pub(crate) copied: Vec<StoredZnode>,
}

impl Default for Tree {
    fn default() -> Self {
        Self {
            nodes: [("/".to_owned(), open_znode())].into(),
            events: Vec::new(),
            password: None,
            hidden: None,
            closed: false,
            leaks: false,
            copied: Vec::new(),
        }
    }
}

impl Tree {
    /// Returns a znode. If it or its ancestors are missing, creates them open and with empty data.
    pub(crate) fn znode(&mut self, path: &str) -> &mut Znode {
        if !self.nodes.contains_key(path) {
            let (parent, name) = split(path);
            return self.add_child(parent, name);
        }
        self.nodes.get_mut(path).unwrap()
    }

    /// Adds a child with any name, even one that ZooKeeper would refuse.
    pub(crate) fn add_child(&mut self, parent: &str, name: &str) -> &mut Znode {
        let path = format!("{}/{name}", parent.trim_end_matches('/'));
        let above = self.znode(parent);
        above.children.insert(name.to_owned());
        above.counter += 1;
        self.events.extend([
            (CREATED, path.clone()),
            (CHILDREN_CHANGED, parent.to_owned()),
        ]);
        self.nodes.entry(path).or_insert_with(open_znode)
    }

    pub(crate) fn add(&mut self, paths: impl IntoIterator<Item = impl AsRef<str>>) {
        for path in paths {
            self.znode(path.as_ref());
        }
    }

    pub(crate) fn set(&mut self, path: &str, data: Option<&[u8]>) {
        let znode = self.znode(path);
        znode.data = data.map(<[u8]>::to_vec);
        znode.version += 1;
        self.events.push((DATA_CHANGED, path.to_owned()));
    }

    /// Deletes a znode and its descendants.
    pub(crate) fn remove(&mut self, path: &str) {
        for name in self.nodes[path].children.clone() {
            self.remove(&format!("{path}/{name}"));
        }
        let (parent, name) = split(path);
        self.nodes.remove(path);
        self.znode(parent).children.remove(name);
        self.events.extend([
            (DELETED, path.to_owned()),
            (CHILDREN_CHANGED, parent.to_owned()),
        ]);
    }

    /// Sets an ACL such as `world:anyone:r,sasl:app:rwcda`.
    pub(crate) fn protect(&mut self, path: &str, acl: &str) {
        let entry = |text: &str| {
            let (scheme, rest) = text.split_once(':').unwrap();
            let (id, letters) = rest.rsplit_once(':').unwrap();
            let bits = letters.chars().map(|it| 1 << PERMISSIONS.find(it).unwrap());
            Acl {
                perms: bits.sum(),
                scheme: scheme.to_owned(),
                id: id.to_owned(),
            }
        };
        self.znode(path).acl = acl.split(',').map(entry).collect();
    }

    /// Returns an ACL in the format of `protect`.
    pub(crate) fn acl(&self, path: &str) -> String {
        let entry = |it: &Acl| {
            let granted = PERMISSIONS
                .char_indices()
                .filter(|(bit, _)| it.perms >> bit & 1 == 1);
            let letters: String = granted.map(|(_, letter)| letter).collect();
            format!("{}:{}:{letters}", it.scheme, it.id)
        };
        self.nodes[path]
            .acl
            .iter()
            .map(entry)
            .collect::<Vec<_>>()
            .join(",")
    }
}

fn open_znode() -> Znode {
    Znode {
        data: Some(Vec::new()),
        acl: vec![Acl::world(Acl::ALL)],
        ..Znode::default()
    }
}

/// Returns a znode's parent and name.
pub(crate) fn split(path: &str) -> (&str, &str) {
    let (parent, name) = path.rsplit_once('/').unwrap();
    (if parent.is_empty() { "/" } else { parent }, name)
}
