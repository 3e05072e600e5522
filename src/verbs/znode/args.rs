//! The arguments and flags of the subcommands of `znode`.

use std::ffi::OsString;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use clap::ValueEnum;

use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::znode_path::ZnodePath;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::ui::Format;
use crate::verbs::znode::exclusion::Exclusion;

#[derive(Args, Debug)]
pub(super) struct SessionFlags {
    /// Name of the ensemble
    #[arg(value_parser = ensemble_name)]
    pub(super) name: EnsembleName,
    /// Log in as this user [default: anonymous]
    #[arg(long, value_name = "USER", value_parser = login_name, group = "identity", help_heading = "Session")]
    pub(super) login: Option<String>,
    /// Log in as the superuser, to whom no ACL applies
    #[arg(long, group = "identity", help_heading = "Session")]
    pub(super) superuser: bool,
    /// Read the password from this file instead of the ensemble's Secret
    #[arg(
        long,
        value_name = "FILE",
        requires = "identity",
        help_heading = "Session"
    )]
    pub(super) password_file: Option<PathBuf>,
    /// Log in with this scheme only [default: digest, and SASL if the servers are known to have it]
    #[arg(
        long,
        value_name = "SCHEME",
        value_enum,
        requires = "login",
        help_heading = "Session"
    )]
    pub(super) auth_scheme: Option<PasswordScheme>,
    /// Connect to this server
    #[arg(long, value_name = "N", help_heading = "Session")]
    pub(super) id: Option<ServerId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum PasswordScheme {
    Digest,
    Sasl,
}

#[derive(Args, Debug)]
pub(super) struct DryRunFlags {
    /// Only show what would change
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
}

impl DryRunFlags {
    pub(super) fn is_dry_run(&self) -> bool {
        self.dry_run != DryRun::None
    }

    /// ZooKeeper has no dry run, so both modes only read.
    pub(super) fn suffix(&self) -> &'static str {
        if self.is_dry_run() {
            DryRun::Client.suffix()
        } else {
            ""
        }
    }
}

#[derive(Args, Debug)]
pub(super) struct PathArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
}

#[derive(Args, Debug)]
pub(super) struct ReadArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Output format: json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct SubtreeArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path, default_value = "/")]
    pub(super) path: ZnodePath,
    /// Output format: json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct TreeArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path, default_value = "/")]
    pub(super) path: ZnodePath,
    /// Descend at most this many levels
    #[arg(long, value_name = "N", value_parser = value_parsers::at_least_one)]
    pub(super) depth: Option<NonZeroU32>,
    /// Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct ListArgs {
    #[command(flatten)]
    pub(super) tree: TreeArgs,
    /// List all descendants
    #[arg(short = 'R', short_alias = 'r', long)]
    pub(super) recursive: bool,
}

#[derive(Args, Debug)]
pub(super) struct DataArgs {
    /// The data, or - to read it from standard input
    #[arg(allow_negative_numbers = true, group = "content")]
    pub(super) data: Option<OsString>,
    /// Read the data from this file
    #[arg(
        long,
        value_name = "FILE",
        short = 'f',
        alias = "file",
        group = "content"
    )]
    pub(super) filename: Option<PathBuf>,
}

#[derive(Args, Debug)]
pub(super) struct CreateArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode; with --sequential, the text before the number
    #[arg(id = "znode", value_name = "PATH", value_parser = |it: &str| znode_path(it).map(|_| it.to_owned()))]
    pub(super) path: String,
    #[command(flatten)]
    pub(super) data: DataArgs,
    /// Create missing parents
    #[arg(long, short = 'p')]
    pub(super) parents: bool,
    /// Append a sequence number to the name
    #[arg(long)]
    pub(super) sequential: bool,
    /// Create a container, which ZooKeeper deletes after its last child
    #[arg(long, conflicts_with_all = ["sequential", "ttl"])]
    pub(super) container: bool,
    /// Let ZooKeeper delete the znode once it is childless and unchanged for this long
    #[arg(long, value_name = "DURATION", value_parser = ttl)]
    pub(super) ttl: Option<i64>,
    /// ACL of the new znodes [default: world:anyone:cdrwa]
    #[arg(long, value_name = "ACL")]
    pub(super) acl: Option<String>,
    /// Output format: json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct SetArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    #[command(flatten)]
    pub(super) data: DataArgs,
    /// Store null data
    #[arg(long, group = "content")]
    pub(super) null: bool,
    /// Write only if the data has this version
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(i32).range(0..))]
    pub(super) version: Option<i32>,
    /// Output format: json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct RemoveArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = exact_znode_path)]
    pub(super) path: ZnodePath,
    /// Delete all descendants too
    #[arg(short = 'r', short_alias = 'R', long)]
    pub(super) recursive: bool,
    /// Delete only if the data has this version
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(i32).range(0..), conflicts_with = "recursive")]
    pub(super) version: Option<i32>,
    /// Delete at most this many znodes per second
    #[arg(long, value_name = "N", value_parser = value_parsers::at_least_one)]
    pub(super) rate: Option<NonZeroU32>,
    /// Succeed if the znode does not exist
    #[arg(long)]
    pub(super) ignore_not_found: bool,
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Args, Debug)]
pub(super) struct CopyArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// A znode as `zk:/PATH`, or a local file or directory
    #[arg(value_name = "SOURCE", value_parser = copy_location)]
    pub(super) copy_from: CopyLocation,
    /// The znode, file or directory that becomes the copy
    #[arg(value_name = "DESTINATION", value_parser = copy_location)]
    pub(super) copy_to: CopyLocation,
    /// Copy a whole subtree or directory
    #[arg(short = 'r', short_alias = 'R', long)]
    pub(super) recursive: bool,
    /// Skip what matches this shell pattern by name, or by its path in the source (can be repeated)
    #[arg(long, value_name = "GLOB", requires = "recursive")]
    pub(super) exclude: Vec<Exclusion>,
    /// ACL of the new znodes [default: the source's]
    #[arg(long, value_name = "ACL")]
    pub(super) acl: Option<String>,
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Clone, Debug)]
pub(super) enum CopyLocation {
    /// A znode, and whether its path ended with a slash.
    Znode(ZnodePath, bool),
    Local(PathBuf),
}

#[derive(Args, Debug)]
pub(super) struct FindArgs {
    #[command(flatten)]
    pub(super) tree: TreeArgs,
    #[command(flatten)]
    pub(super) filters: FilterFlags,
    /// Where to read the subtree
    #[arg(long, value_enum, default_value = "auto")]
    pub(super) source: TreeSource,
}

#[derive(Args, Debug, Default)]
pub(super) struct FilterFlags {
    /// The last part of the path matches this shell pattern
    #[arg(long = "name", value_name = "GLOB")]
    pub(super) pattern: Option<glob::Pattern>,
    /// The data contains a match of this regular expression
    #[arg(long, value_name = "REGEX")]
    pub(super) data: Option<regex::bytes::Regex>,
    /// The data has at least this size, such as 100Ki
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(super) min_size: Option<u64>,
    /// The data has at most this size
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(super) max_size: Option<u64>,
    /// The data has not changed for this long
    #[arg(long, value_name = "DURATION", value_parser = value_parsers::duration)]
    pub(super) older_than: Option<Duration>,
    /// The data has changed within this time
    #[arg(long, value_name = "DURATION", value_parser = value_parsers::duration)]
    pub(super) newer_than: Option<Duration>,
    /// The znode has at least this many children
    #[arg(long, value_name = "N")]
    pub(super) min_children: Option<u64>,
    /// The znode has at most this many children
    #[arg(long, value_name = "N")]
    pub(super) max_children: Option<u64>,
    /// The znode is ephemeral
    #[arg(long)]
    pub(super) ephemeral: bool,
    /// The znode is an ephemeral of this session (0x…) or pod ([NAMESPACE/]NAME)
    #[arg(long, value_name = "SESSION|POD", value_parser = owner)]
    pub(super) owner: Option<OwnerFilter>,
}

#[derive(Clone, Debug)]
pub(super) enum OwnerFilter {
    Session(u64),
    PodName {
        namespace: Option<String>,
        name: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum TreeSource {
    /// A snapshot for a very large subtree, and otherwise a walk
    Auto,
    /// Read each znode through the client port
    Walk,
    /// Copy all data from the leader, as backup does
    Snapshot,
}

#[derive(Args, Debug)]
pub(super) struct UsageArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path, default_value = "/")]
    pub(super) path: ZnodePath,
    /// Show only this many of the largest subtrees; 0 shows all [default: 20 in a table, otherwise all]
    #[arg(long, value_name = "N")]
    pub(super) top: Option<usize>,
    /// Where to read the subtree
    #[arg(long, value_enum, default_value = "auto")]
    pub(super) source: TreeSource,
    /// Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct WatchArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Watch all descendants too
    #[arg(short = 'r', short_alias = 'R', long)]
    pub(super) recursive: bool,
    /// Output format: json, with one object on each line
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct GetAclArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Show the ACLs of all descendants too
    #[arg(short = 'R', short_alias = 'r', long)]
    pub(super) recursive: bool,
    /// Output format: json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(super) output: Format,
}

#[derive(Args, Debug)]
pub(super) struct SetAclArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = exact_znode_path)]
    pub(super) path: ZnodePath,
    /// Entries such as world:anyone:r,digest:USER:x:cdrwa
    pub(super) acl: String,
    /// Replace the ACLs of all descendants too
    #[arg(short = 'R', short_alias = 'r', long)]
    pub(super) recursive: bool,
    /// Write only if the ACL has this version
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(i32).range(0..), conflicts_with = "recursive")]
    pub(super) version: Option<i32>,
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Args, Debug)]
pub(super) struct SetQuotaArgs {
    #[command(flatten)]
    pub(super) session: SessionFlags,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Limit on the number of znodes, including this one
    #[arg(long, value_name = "N", value_parser = value_parsers::at_least_one, required_unless_present = "bytes")]
    pub(super) count: Option<NonZeroU32>,
    /// Limit on the size of their data, such as 10Mi
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(super) bytes: Option<u64>,
    /// Refuse writes beyond these limits, instead of only logging them
    #[arg(long)]
    pub(super) hard: bool,
}

/// Accepts the trailing slash that completion leaves after a znode with children.
fn znode_path(text: &str) -> Result<ZnodePath, String> {
    exact_znode_path(
        text.strip_suffix('/')
            .filter(|it| 1 < it.len())
            .unwrap_or(text),
    )
}

/// Rejects a trailing slash, so that `/app/$NAME` with an empty variable never stands for `/app`.
fn exact_znode_path(text: &str) -> Result<ZnodePath, String> {
    text.parse()
        .map_err(|why| format!("invalid znode path {text:?}: {why}"))
}

fn ensemble_name(text: &str) -> Result<EnsembleName, String> {
    if text.starts_with('/') {
        return Err(format!(
            "the name of the ensemble must come before the path {text:?}"
        ));
    }
    value_parsers::any_ensemble(text).map_err(|why| why.to_string())
}

fn copy_location(text: &str) -> Result<CopyLocation, String> {
    match text.strip_prefix("zk:") {
        Some(path) => znode_path(path).map(|it| CopyLocation::Znode(it, path.ends_with('/'))),
        // A single letter is a drive on Windows.
        None if text
            .split_once(":/")
            .is_some_and(|(prefix, _)| 1 < prefix.len() && !prefix.contains('/')) =>
        {
            Err(format!(
                "a znode is zk:/PATH whatever the ensemble's name, and cp stays within one ensemble; for a local path, write ./{text}"
            ))
        }
        None if matches!(text, "" | "-") => {
            Err("cp needs a file name; get and set use the standard streams".to_owned())
        }
        None => Ok(CopyLocation::Local(text.into())),
    }
}

fn login_name(text: &str) -> Result<String, &'static str> {
    let is_valid = !text.is_empty()
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "-_.@".contains(c));
    is_valid
        .then(|| text.to_owned())
        .ok_or("a user name consists of letters, digits and -_.@")
}

/// Returns milliseconds, for which servers have 40 bits.
fn ttl(text: &str) -> Result<i64, String> {
    let milliseconds = i64::try_from(value_parsers::duration(text)?.as_millis()).ok();
    milliseconds
        .filter(|it| (1..1 << 40).contains(it))
        .ok_or_else(|| "a TTL is between 1ms and 34 years".to_owned())
}

fn byte_size(text: &str) -> Result<u64, &'static str> {
    // The suffix m means thousandths.
    let quantity = || {
        i64::try_from(
            text.parse::<Quantity>()
                .ok()
                .filter(|_| !text.ends_with('m'))?
                .units(),
        )
        .ok()
    };
    text.parse()
        .ok()
        .or_else(quantity)
        .and_then(|it: i64| it.try_into().ok())
        .ok_or("a size is a number of bytes, such as 512, 100Ki or 1Mi")
}

fn owner(text: &str) -> Result<OwnerFilter, String> {
    if let Some(digits) = text.strip_prefix("0x") {
        return u64::from_str_radix(digits, 16)
            .map(OwnerFilter::Session)
            .map_err(|_| "a session has up to 16 hexadecimal digits".to_owned());
    }
    let text = text.strip_prefix("pod/").unwrap_or(text);
    let (namespace, name) = text
        .split_once('/')
        .map_or((None, text), |(namespace, name)| (Some(namespace), name));
    Ok(OwnerFilter::PodName {
        namespace: namespace.map(value_parsers::namespace).transpose()?,
        name: value_parsers::object_name(name)?,
    })
}
