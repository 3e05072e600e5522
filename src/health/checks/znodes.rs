//! Rules for oversized and world-writable znodes. Only `check` runs them.

use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::inspection::Unseen;
use crate::ensemble::observed::inspection::Znode;
use crate::ensemble::observed::inspection::Znodes;
use crate::ensemble::suggestion::command;
use crate::health::danger::high_usage_percent;
use crate::health::finding::Severity;
use crate::health::max_buffer::MaxBuffer;
use crate::health::max_buffer::list_size;
use crate::health::max_buffer::raise_buffer_command;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

/// The maximum number of paths in a message.
const MAX_LISTED_PATHS: usize = 3;

pub(crate) const LARGE_ZNODE: Rule = Rule {
    id: "large-znode",
    severity: Severity::Warning,
    fine: "no znode near the root is too large for its clients",
    sees: &[Source::Znodes],
    check: large_znode,
};

/// Reports znodes whose data or child list approaches `jute.maxbuffer`.
fn large_znode(seen: &Observed) -> Vec<Case> {
    let limit = MaxBuffer::of(seen);
    let list = |znode: &Znode| {
        let (path, children, bytes) = (&znode.path, znode.children, list_size(znode));
        if znode.list_size.is_none() {
            return (u64::from(limit.bytes) <= bytes).then(|| {
                format!(
                    "znode {path} has {children} children: once their names take more than {} \
                     bytes (jute.maxbuffer), clients can no longer list them",
                    limit.bytes
                )
            });
        }
        let part = high_usage_percent(bytes.into(), limit.bytes.into())?;
        Some(format!(
            "the names of the {children} children of znode {path} take {bytes} bytes, {part} % of {limit}: a client cannot list more than its own jute.maxbuffer, so raise it there, too"
        ))
    };
    let data = |znode: &Znode| {
        let part = high_usage_percent(znode.size.into(), limit.bytes.into())?;
        Some(format!(
            "znode {} has {part} % of the data that servers and clients accept ({} bytes, jute.maxbuffer)",
            znode.path, limit.bytes
        ))
    };
    let found = znodes(seen).iter().flat_map(|it| [list(it), data(it)]);
    let case = |what| Case::new(what).with_fix(raise_buffer_command(seen));
    found.flatten().map(case).collect()
}

pub(super) const OPEN_ZNODES: Rule = Rule {
    id: "open-znodes",
    severity: Severity::Info,
    fine: "the top-level znodes are not world-writable",
    sees: &[Source::Znodes],
    check: open_znodes,
};

pub(super) const OPEN_USER_ZNODES: Rule = Rule {
    id: "open-user-znodes",
    severity: Severity::Warning,
    fine: "no znode below a user's path admits everyone",
    sees: &[],
    check: open_user_znodes,
};

pub(super) const USER_PRECONDITIONS: Preconditions = Preconditions {
    // Only the identity tells whether there are users.
    applies: |_, seen| {
        seen.inspection.open_user_znodes.is_some()
            || seen.is_managed() && seen.inspection.identity == Fact::Unknown
    },
    unknown_reason: |_, seen| match &seen.inspection.open_user_znodes {
        Some(found) if found.is_complete => None,
        Some(_) => Some("not all of them were read; `znode acl audit` reads all".to_owned()),
        None => Source::Identity.unread_object(seen),
    },
};

/// A parent's ACL does not protect its children from a client that knows their names.
fn open_user_znodes(seen: &Observed) -> Vec<Case> {
    let tops = seen
        .inspection
        .open_user_znodes
        .iter()
        .flat_map(|it| &it.tops);
    let case = |(path, user): &(String, String)| {
        let what = format!(
            "anyone who can reach a server may read or change {path}, below a path of user {user}"
        );
        let fix = command!(
            "kubectl zk znode acl set {} {} auth::cdrwa -r --login {}",
            seen.name,
            path,
            user
        );
        Case::new(what).with_fix(fix)
    };
    tops.take(MAX_LISTED_PATHS).map(case).collect()
}

/// Reports znodes that any client may modify.
fn open_znodes(seen: &Observed) -> Vec<Case> {
    let open = znodes(seen).iter().filter(|znode| znode.is_open);
    let open: Vec<&str> = open.map(|znode| znode.path.as_str()).collect();
    if open.is_empty() {
        return Vec::new();
    }
    let named = open[..open.len().min(MAX_LISTED_PATHS)].join(", ");
    let more = match open.len().saturating_sub(MAX_LISTED_PATHS) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let what = format!("anyone who can reach a server may change or delete {named}{more}");
    vec![Case::new(what)]
}

/// Explains why the scan of the znodes near the root was incomplete, if it was.
pub(crate) fn incomplete_scan_reason(znodes: &Znodes) -> Option<String> {
    let why = |unseen: &Unseen| match unseen {
        Unseen::Forbidden(path) => format!("the ACL of {path} forbids reading it"),
        Unseen::Children(path, many) => {
            format!("{path} has {many} children, which were not looked at")
        }
        Unseen::Rest => format!(
            "only {} could be looked at",
            count(znodes.seen.len(), "znode")
        ),
    };
    let mut all: Vec<String> = znodes
        .unseen
        .iter()
        .take(MAX_LISTED_PATHS)
        .map(why)
        .collect();
    all.extend((MAX_LISTED_PATHS < znodes.unseen.len()).then(|| "and more".to_owned()));
    (!all.is_empty()).then(|| all.join("; "))
}

pub(super) fn znodes(seen: &Observed) -> &[Znode] {
    match &seen.inspection.znodes {
        Fact::Known(znodes) => &znodes.seen,
        Fact::Unknown => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn found(rule: &Rule, znodes: &[(&str, u64, u64, bool)]) -> Vec<String> {
        let znode = |&(path, children, size, is_open): &(&str, u64, u64, bool)| Znode {
            path: path.to_owned(),
            children,
            list_size: None,
            size,
            is_open,
        };
        let mut seen = fixture::ensemble(3, 3);
        seen.inspection.znodes = Fact::Known(Znodes {
            seen: znodes.iter().map(znode).collect(),
            unseen: Vec::new(),
        });
        finding_lines(rule, &seen)
    }

    #[test]
    fn znodes_that_grow_too_large() {
        let usual = [("/", 20_000, 0, false), ("/a", 0, 800_000, false)];
        assert!(found(&LARGE_ZNODE, &usual).is_empty());
        assert_eq!(
            found(
                &LARGE_ZNODE,
                &[("/queue", 25_000, 0, false), ("/a", 0, 900_000, false)]
            ),
            [
                "large-znode: znode /queue has 25000 children: once their names take more than 1048575 bytes (jute.maxbuffer), clients can no longer list them [kubectl zk update zk --jvm-flags=-Djute.maxbuffer=4194304 -n default]",
                "large-znode: znode /a has 85 % of the data that servers and clients accept (1048575 bytes, jute.maxbuffer) [kubectl zk update zk --jvm-flags=-Djute.maxbuffer=4194304 -n default]"
            ]
        );
    }

    #[test]
    fn a_measured_child_list_is_judged_by_its_bytes() {
        let with = |children, bytes| {
            let mut seen = fixture::ensemble(3, 3);
            let znode = Znode {
                path: "/log".to_owned(),
                children,
                list_size: Some(bytes),
                ..Znode::default()
            };
            seen.inspection.znodes = Fact::Known(Znodes {
                seen: vec![znode],
                unseen: Vec::new(),
            });
            finding_lines(&LARGE_ZNODE, &seen).concat()
        };
        assert_eq!(with(50_000, 838_859), "");
        assert_eq!(
            with(3_000, 838_860),
            "large-znode: the names of the 3000 children of znode /log take 838860 bytes, 80 % of jute.maxbuffer of 1048575 bytes: a client cannot list more than its own jute.maxbuffer, so raise it there, too [kubectl zk update zk --jvm-flags=-Djute.maxbuffer=2097152 -n default]"
        );
    }

    #[test]
    fn znodes_that_anyone_may_change() {
        assert!(found(&OPEN_ZNODES, &[("/a", 0, 0, false)]).is_empty());
        let open = ["/a", "/b", "/c", "/d"].map(|path| (path, 0, 0, true));
        assert_eq!(
            found(&OPEN_ZNODES, &open),
            [
                "open-znodes: anyone who can reach a server may change or delete /a, /b, /c and 1 more [-]"
            ]
        );
    }

    #[test]
    fn an_open_znode_below_the_path_of_a_user_is_named_with_that_user() {
        let mut seen = fixture::ensemble(3, 3);
        seen.inspection
            .open_user_znodes
            .get_or_insert_default()
            .tops = vec![("/solr/a".to_owned(), "solr".to_owned())];
        let found = OPEN_USER_ZNODES.findings(&seen);
        assert_eq!(
            format!("{}: {}", found[0].id, found[0].what.shown()),
            "open-user-znodes: anyone who can reach a server may read or change /solr/a, below a path of user solr"
        );
    }
}
