//! The arguments and flags of the subcommands of `znode`, with their help text and defaults, and
//! the parsers of znode paths and TTLs.

use std::ffi::OsString;
use std::num::NonZeroU32;
use std::path::PathBuf;

use clap::Args;

use crate::ensemble::EnsembleName;
use crate::ensemble::duration::duration;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::znode_path::ZnodePath;
use crate::flags::backup::parse_moment;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::ui::Format;
use crate::znode::flags::FilterFlags;
use crate::znode::flags::SessionFlags;
use crate::znode::flags::TreeSource;
use crate::znode::flags::byte_size;
use crate::znode::flags::exclusion::Exclusion;

#[derive(Args, Debug)]
pub(super) struct SessionArgs {
    /// Name of the ensemble, or one of its pods as pod/NAME
    #[arg(value_parser = ensemble_name)]
    pub(super) name: EnsembleName,
    #[command(flatten)]
    pub(super) flags: SessionFlags,
}

#[derive(Args, Debug)]
pub(super) struct DryRunFlags {
    /// Only show what would change
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
}

impl DryRunFlags {
    /// ZooKeeper has no dry run, so both modes only read.
    pub(super) fn is_dry_run(&self) -> bool {
        self.dry_run != DryRun::None
    }
}

#[derive(Args, Debug)]
pub(super) struct PathArgs {
    #[command(flatten)]
    pub(super) session: SessionArgs,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Args, Debug)]
pub(super) struct ReadArgs {
    #[command(flatten)]
    pub(super) session: SessionArgs,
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
    pub(super) session: SessionArgs,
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
pub(super) struct HistoryArgs {
    /// Name of the ensemble, or one of its pods as pod/NAME
    #[arg(value_parser = ensemble_name)]
    pub(super) name: EnsembleName,
    /// Path of the znode, which need not exist any more
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path, default_value = "/")]
    pub(super) path: ZnodePath,
    /// List the changes since this time (2027-03-01T14:05:00Z), age (10m) or transaction (0x…)
    /// [default: one screen on a terminal, and otherwise all]
    #[arg(long, value_name = "MOMENT", value_parser = parse_moment)]
    pub(super) since: Option<RequestedMoment>,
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
    pub(super) session: SessionArgs,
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
    /// Sort in ascending order by this [default: the name]
    #[arg(long, value_enum, value_name = "KEY")]
    pub(super) sort_by: Option<SortKey>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum SortKey {
    /// The number that ends a sequential znode's name, as for the holder of a lock
    Sequence,
    /// The order of creation
    Created,
    /// The order of the last changes to the data
    Modified,
    /// The size of the data
    Size,
    /// The number of children
    Children,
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
    pub(super) session: SessionArgs,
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
    /// Only a shell has `--ephemeral`.
    #[arg(skip)]
    pub(super) is_ephemeral: bool,
    /// Let ZooKeeper delete the znode once it is childless and unchanged for this long
    #[arg(long, value_name = "DURATION", value_parser = ttl)]
    pub(super) ttl: Option<i64>,
    /// ACL of the new znodes [default: the parent's, or world:anyone:cdrwa at the top level]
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
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Args, Debug)]
pub(super) struct SetArgs {
    #[command(flatten)]
    pub(super) session: SessionArgs,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    #[command(flatten)]
    pub(super) data: DataArgs,
    /// Store null data
    #[arg(long, group = "content")]
    pub(super) null: bool,
    /// Create the znode and its parents if they are missing
    #[arg(long, conflicts_with = "version")]
    pub(super) create: bool,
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
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

#[derive(Args, Debug)]
pub(super) struct RemoveArgs {
    #[command(flatten)]
    pub(super) session: SessionArgs,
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
#[command(override_usage = "kubectl zk znode cp [NAME] SOURCE DESTINATION [flags]")]
pub(super) struct CopyArgs {
    /// Name of the ensemble. Omit it to write a znode as `NAME:/PATH`, as in kubectl cp
    pub(super) name: String,
    /// A local file or directory, or a znode. After NAME, a znode is always `zk:/PATH`
    #[arg(value_name = "SOURCE")]
    pub(super) copy_from: String,
    /// The znode, file or directory that becomes the copy
    #[arg(value_name = "DESTINATION")]
    pub(super) copy_to: Option<String>,
    #[command(flatten)]
    pub(super) flags: SessionFlags,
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

#[derive(Args, Debug)]
pub(super) struct UsageArgs {
    #[command(flatten)]
    pub(super) session: SessionArgs,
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
    pub(super) session: SessionArgs,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Watch all descendants too
    #[arg(short = 'r', short_alias = 'R', long)]
    pub(super) recursive: bool,
    /// Read the data after each event, which may already be that of a later change
    #[arg(long)]
    pub(super) data: bool,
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
    pub(super) session: SessionArgs,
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
    pub(super) session: SessionArgs,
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
    pub(super) session: SessionArgs,
    /// Path of the znode
    #[arg(id = "znode", value_name = "PATH", value_parser = znode_path)]
    pub(super) path: ZnodePath,
    /// Limit on the number of znodes, including this one
    #[arg(long, value_name = "N", value_parser = value_parsers::at_least_one, required_unless_present = "bytes")]
    pub(super) count: Option<NonZeroU32>,
    /// Limit on the size of their data, such as 10Mi
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(super) bytes: Option<u64>,
    /// Refuse writes beyond these limits, instead of only logging them [default: as before, or false]
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", hide_possible_values = true, value_name = "true|false")]
    pub(super) hard: Option<bool>,
    #[command(flatten)]
    pub(super) preview: DryRunFlags,
}

/// Accepts the trailing slash that completion leaves after a znode with children.
pub(super) fn znode_path(text: &str) -> Result<ZnodePath, String> {
    exact_znode_path(
        text.strip_suffix('/')
            .filter(|it| 1 < it.len())
            .unwrap_or(text),
    )
}

/// Rejects a trailing slash, so that `/app/$NAME` with an empty variable never stands for `/app`.
pub(super) fn exact_znode_path(text: &str) -> Result<ZnodePath, String> {
    text.parse()
        .map_err(|why| format!("invalid znode path {text:?}: {why}"))
}

/// Returns milliseconds, for which servers have 40 bits.
fn ttl(text: &str) -> Result<i64, String> {
    let milliseconds = i64::try_from(duration(text)?.as_millis()).ok();
    milliseconds
        .filter(|it| (1..1 << 40).contains(it))
        .ok_or_else(|| "a TTL is between 1ms and 34 years".to_owned())
}

pub(super) fn ensemble_name(text: &str) -> Result<EnsembleName, String> {
    if text.starts_with('/') {
        return Err(format!(
            "the name of the ensemble must come before the path {text:?}"
        ));
    }
    value_parsers::ensemble_or_member(text).map_err(|why| why.to_string())
}
