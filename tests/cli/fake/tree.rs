//! The znode tree that all fake servers share, and the session operations on it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::fake::members::Members;
use crate::fake::session::CREATE;
use crate::fake::session::DELETE;
use crate::fake::session::SET_DATA;
use crate::fake::session::reply;
use crate::fake::session::text;

const NO_NODE: i32 = -101;
const NO_AUTH: i32 = -102;
const NODE_EXISTS: i32 = -110;

/// The znodes, and the restrictions on them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tree {
    pub(crate) nodes: BTreeSet<String>,
    /// The data of znodes that a `multi` created.
    pub(crate) data: BTreeMap<String, String>,
    /// The ACLs other than `world:anyone`, as `SCHEME:ID…` with all permissions. They are not enforced.
    pub(crate) acls: BTreeMap<String, String>,
    /// A znode that may not be read.
    pub(crate) hidden: Option<&'static str>,
    /// An ephemeral znode.
    pub(crate) ephemeral: Option<&'static str>,
    /// Creating znodes is forbidden.
    pub(crate) closed: bool,
    /// Created znodes vanish at once.
    pub(crate) leaks: bool,
}

/// Executes a request, and returns the part of the response after the xid.
pub(crate) fn answer(tree: &mut Tree, request: &str) -> Vec<u8> {
    let (kind, path) = request.split_once(' ').unwrap_or((request, ""));
    let there = tree.nodes.contains(path);
    let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
    match kind {
        _ if tree.hidden == Some(path) => reply(NO_AUTH, &[]),
        "create" if there => reply(NODE_EXISTS, &[]),
        "create" if tree.closed => reply(NO_AUTH, &[]),
        // The barrier znode is not stored.
        "create" if parent == "/zookeeper" => reply(0, &text(&format!("{path}0000000001"))),
        "create" if !parent.is_empty() && !tree.nodes.contains(parent) => reply(NO_NODE, &[]),
        "create" => {
            if !tree.leaks {
                tree.nodes.insert(path.to_owned());
            }
            reply(0, &text(path))
        }
        "multi" => multi(tree, path),
        "children" if there || path == "/" => {
            let names = children(tree, path);
            let count = i32::try_from(names.len()).unwrap().to_be_bytes();
            let names: Vec<Vec<u8>> = names.into_iter().map(text).collect();
            reply(0, &[&count[..], &names.concat(), &[0; 68]].concat())
        }
        "descendants" => {
            let below = tree
                .nodes
                .iter()
                .filter(|it| it.starts_with(&format!("{path}/")));
            reply(0, &i32::try_from(below.count()).unwrap().to_be_bytes())
        }
        "acl" if there => reply(0, &acl_and_stat(tree, path)),
        "setacl" => {
            let (path, acl) = path.split_once(' ').unwrap();
            tree.acls.insert(path.to_owned(), acl.to_owned());
            reply(0, &[0; 68])
        }
        "get" if there => {
            let data = tree.data.get(path).map_or("", String::as_str);
            let owner = i64::from(tree.ephemeral == Some(path)).to_be_bytes();
            reply(0, &[&text(data)[..], &[0; 44], &owner, &[0; 16]].concat())
        }
        "exists" if there || path == "/" => {
            let count = i32::try_from(children(tree, path).len()).unwrap();
            reply(0, &[&[0; 56], &count.to_be_bytes()[..], &[0; 8]].concat())
        }
        "get" | "acl" | "children" | "exists" => reply(NO_NODE, &[]),
        "whoami" => reply(0, &[vec![0, 0, 0, 1], text("super"), text("")].concat()),
        "sync" => reply(0, &text(path)),
        _ => reply(0, &[]),
    }
}

fn acl_and_stat(tree: &Tree, path: &str) -> Vec<u8> {
    let acl = tree.acls.get(path).map_or("world:anyone", String::as_str);
    let entry = |(scheme, id)| [vec![0, 0, 0, 31], text(scheme), text(id)].concat();
    let entries: Vec<Vec<u8>> = acl
        .split(' ')
        .filter_map(|it| it.split_once(':'))
        .map(entry)
        .collect();
    let [count, below] = [entries.len(), children(tree, path).len()]
        .map(|it| i32::try_from(it).unwrap().to_be_bytes());
    [&count[..], &entries.concat(), &[0; 56], &below, &[0; 8]].concat()
}

fn children<'a>(tree: &'a Tree, path: &str) -> Vec<&'a str> {
    let below = format!("{}/", path.trim_end_matches('/'));
    let names = tree.nodes.iter().filter_map(|it| it.strip_prefix(&below));
    names.filter(|it| !it.contains('/')).collect()
}

/// Executes the operations, one per line, atomically.
fn multi(tree: &mut Tree, all: &str) -> Vec<u8> {
    let header = |kind: i32, error: i32| {
        let end = [u8::from(kind == 0)];
        [&kind.to_be_bytes()[..], &end, &error.to_be_bytes()].concat()
    };
    let mut next = tree.clone();
    let done: Result<Vec<Vec<u8>>, i32> = all
        .lines()
        .map(|line| {
            let (kind, rest) = line.split_once(' ').unwrap();
            let (path, data) = rest.split_once('=').unwrap_or((rest, ""));
            match kind {
                "create" => {
                    let answer = answer(&mut next, &format!("create {path}"));
                    match i32::from_be_bytes(answer[8..12].try_into().unwrap()) {
                        0 => next.data.insert(path.to_owned(), data.to_owned()),
                        error => return Err(error),
                    };
                    Ok([header(CREATE, 0), text(path)].concat())
                }
                "set" => {
                    next.data.insert(path.to_owned(), data.to_owned());
                    Ok([header(SET_DATA, 0), vec![0; 68]].concat())
                }
                _ => {
                    next.nodes.remove(path);
                    Ok(header(DELETE, 0))
                }
            }
        })
        .collect();
    let answers = match done {
        Ok(answers) => {
            *tree = next;
            answers.concat()
        }
        Err(error) => [header(-1, error), error.to_be_bytes().to_vec()].concat(),
    };
    reply(0, &[answers, header(0, -1)].concat())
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
