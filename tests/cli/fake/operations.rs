//! Executes session requests on the tree, with the version and ACL checks of ZooKeeper 3.9.

use base64::prelude::*;
use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Encoder;
use sha1::Digest as _;
use sha1::Sha1;

use crate::fake::members::Members;
use crate::fake::request::Request;
use crate::fake::session::reply;
use crate::fake::session::text;
use crate::fake::tree::Tree;
use crate::fake::tree::Znode;
use crate::fake::tree::split;

const ROLLED_BACK: i32 = -2;
const NO_NODE: i32 = -101;
const NO_AUTH: i32 = -102;
const BAD_VERSION: i32 = -103;
const EPHEMERAL_PARENT: i32 = -108;
const NODE_EXISTS: i32 = -110;
const NOT_EMPTY: i32 = -111;
const INVALID_ACL: i32 = -114;

const WRITE: i32 = 2;
const ADMIN: i32 = 16;

/// The identities of one session.
#[derive(Default)]
pub(crate) struct Client {
    /// Each login as `USER:HASH`.
    digests: Vec<String>,
    pub(crate) sasl: Option<String>,
    is_superuser: bool,
}

impl Client {
    pub(crate) fn superuser() -> Self {
        Self {
            is_superuser: true,
            ..Self::default()
        }
    }

    /// Executes a request, and returns the part of the response after the xid.
    pub(crate) fn answer(&mut self, tree: &mut Tree, request: &Request) -> Vec<u8> {
        let mut out = Encoder::default();
        match self.execute(tree, request, &mut out) {
            Ok(()) => reply(0, out.bytes()),
            Err(error) => reply(error, &[]),
        }
    }

    fn execute(
        &mut self,
        tree: &mut Tree,
        request: &Request,
        out: &mut Encoder,
    ) -> Result<(), i32> {
        let path = request.path.as_str();
        let at_version = |version| require([-1, version].contains(&request.version), BAD_VERSION);
        require(tree.hidden != Some(path), NO_AUTH)?;
        match request.kind {
            "exists" | "get" | "children" | "descendants" | "acl" => {
                self.read(tree, request, out)?;
            }
            "create" => self.create(tree, request, out)?,
            "multi" => self.multi(tree, &request.parts, out),
            "delete" if !is_barrier(tree, path) => {
                self.access(tree, split(path).0, Acl::DELETE)?;
                let znode = tree.nodes.get(path).ok_or(NO_NODE)?;
                at_version(znode.version)?;
                require(znode.children.is_empty(), NOT_EMPTY)?;
                tree.remove(path);
            }
            "set" => {
                at_version(self.access(tree, path, WRITE)?.version)?;
                tree.set(path, request.data.as_deref());
                stat(&tree.nodes[path], out);
            }
            "setacl" => {
                at_version(self.access(tree, path, ADMIN)?.acl_version)?;
                let znode = tree.znode(path);
                znode.acl = self.expand(&request.acl)?;
                znode.acl_version += 1;
                stat(znode, out);
            }
            "auth" => {
                let login = request.text();
                let is_right = |given| tree.password.as_ref().is_none_or(|it| it == given);
                self.is_superuser |= login.strip_prefix("super:").is_some_and(is_right);
                self.digests.push(digest(&login));
            }
            "whoami" => {
                let mut all = vec![("ip", "127.0.0.1")];
                all.extend(self.digests.iter().map(|it| ("digest", user(it))));
                all.extend(self.sasl.as_deref().map(|it| ("sasl", it)));
                all.extend(self.is_superuser.then_some(("super", "")));
                out.int(int(all.len()));
                for (scheme, id) in all {
                    out.ustring(Some(scheme)).ustring(Some(id));
                }
            }
            "sync" => _ = out.ustring(Some(path)),
            "watch" => _ = out.int(0),
            _ => {}
        }
        Ok(())
    }

    fn read(&self, tree: &Tree, request: &Request, out: &mut Encoder) -> Result<(), i32> {
        let path = &request.path;
        let alternative = if request.kind == "acl" { ADMIN } else { 0 };
        let znode = self.access(tree, path, Acl::READ | alternative)?;
        match request.kind {
            "get" => _ = out.buffer(znode.data.as_deref()),
            "children" => {
                out.int(int(znode.children.len()));
                // ZooKeeper does not sort them.
                for name in znode.children.iter().rev() {
                    out.ustring(Some(name));
                }
            }
            "descendants" => {
                let below = format!("{}/", path.trim_end_matches('/'));
                out.int(int(tree
                    .nodes
                    .keys()
                    .filter(|it| it.starts_with(&below) && *it != path)
                    .count()));
                return Ok(());
            }
            "acl" => {
                out.int(int(znode.acl.len()));
                for Acl { perms, scheme, id } in &znode.acl {
                    let is_masked = scheme == "digest" && self.access(tree, path, ADMIN).is_err();
                    let masked = format!("{}:x", user(id));
                    out.int(*perms)
                        .ustring(Some(scheme))
                        .ustring(Some(if is_masked { &masked } else { id }));
                }
            }
            _ => {}
        }
        stat(znode, out);
        Ok(())
    }

    fn create(&self, tree: &mut Tree, request: &Request, out: &mut Encoder) -> Result<(), i32> {
        require(!tree.closed, NO_AUTH)?;
        if is_barrier(tree, &request.path) {
            out.ustring(Some(&format!("{}0000000001", request.path)));
            return Ok(());
        }
        let acl = self.expand(&request.acl)?;
        let parent = self.access(tree, split(&request.path).0, Acl::CREATE)?;
        let path = match request.mode {
            2 | 3 | 6 => format!("{}{:010}", request.path, parent.counter),
            _ => request.path.clone(),
        };
        require(!tree.nodes.contains_key(&path), NODE_EXISTS)?;
        require(parent.owner == 0, EPHEMERAL_PARENT)?;
        let znode = tree.znode(&path);
        (znode.data, znode.acl) = (request.data.clone(), acl);
        znode.ttl = (15 < request.opcode).then_some(request.ttl);
        out.ustring(Some(&path));
        if request.opcode != 1 {
            stat(znode, out);
        }
        if tree.leaks {
            tree.remove(&path);
        }
        Ok(())
    }

    fn multi(&mut self, tree: &mut Tree, parts: &[Request], out: &mut Encoder) {
        let before = tree.clone();
        for (failed, part) in parts.iter().enumerate() {
            // Containers and TTL znodes have the result of create2.
            let result = if 15 < part.opcode { 15 } else { part.opcode };
            out.int(result).bool(false).int(0);
            if let Err(error) = self.execute(tree, part, out) {
                (*tree, *out) = (before, Encoder::default());
                let mut codes = vec![0; failed];
                codes.push(error);
                codes.resize(parts.len(), ROLLED_BACK);
                for code in codes {
                    out.int(-1).bool(false).int(code).int(code);
                }
                break;
            }
        }
        out.int(-1).bool(true).int(-1);
    }

    /// Returns a znode if the session has any of these permissions on it.
    fn access<'a>(&self, tree: &'a Tree, path: &str, perms: i32) -> Result<&'a Znode, i32> {
        let znode = tree.nodes.get(path).ok_or(NO_NODE)?;
        let grants = |it: &Acl| {
            let is_sasl_user = it.scheme == "sasl" && self.sasl.as_ref() == Some(&it.id);
            it.perms & perms != 0
                && (it.scheme == "world" || is_sasl_user || self.digests.contains(&it.id))
        };
        require(self.is_superuser || znode.acl.iter().any(grants), NO_AUTH)?;
        Ok(znode)
    }

    /// Replaces the scheme `auth` with the session's logins.
    fn expand(&self, acl: &[Acl]) -> Result<Vec<Acl>, i32> {
        require(!acl.is_empty(), INVALID_ACL)?;
        let mut expanded = Vec::new();
        for entry in acl {
            if entry.scheme == "auth" {
                require(!self.digests.is_empty(), INVALID_ACL)?;
                expanded.extend(self.digests.iter().map(|id| Acl {
                    perms: entry.perms,
                    scheme: "digest".to_owned(),
                    id: id.clone(),
                }));
            } else {
                expanded.push(entry.clone());
            }
        }
        Ok(expanded)
    }
}

/// A new child of `/zookeeper` is the barrier znode, which is not stored.
fn is_barrier(tree: &Tree, path: &str) -> bool {
    split(path).0 == "/zookeeper" && !tree.nodes.contains_key(path)
}

/// Turns `USER:PASSWORD` into `USER:HASH`.
pub(crate) fn digest(login: &str) -> String {
    format!(
        "{}:{}",
        user(login),
        BASE64_STANDARD.encode(Sha1::digest(login))
    )
}

fn user(login: &str) -> &str {
    login.split(':').next().unwrap()
}

fn require(holds: bool, error: i32) -> Result<(), i32> {
    holds.then_some(()).ok_or(error)
}

fn int(count: usize) -> i32 {
    count.try_into().unwrap()
}

fn stat(znode: &Znode, out: &mut Encoder) {
    let children = int(znode.children.len());
    // Clients see the number of creations and deletions.
    let changes = znode.counter.wrapping_mul(2).wrapping_sub(children);
    out.long(0).long(0).long(0).long(znode.mtime);
    out.int(znode.version).int(changes).int(znode.acl_version);
    out.long(znode.owner)
        .int(int(znode.data.as_ref().map_or(0, Vec::len)));
    out.int(children).long(0);
}

/// Executes a reconfiguration. Returns `None` if the response is to be lost.
pub(crate) fn reconfigured(members: &mut Members, change: &str) -> Option<Vec<u8>> {
    let done = members.reconfigure(change);
    if std::mem::take(&mut members.drops_answer) {
        return None;
    }
    Some(match done {
        Ok(list) => reply(0, &[text(&list), vec![0; 68]].concat()),
        Err(error) => reply(error, &[]),
    })
}
