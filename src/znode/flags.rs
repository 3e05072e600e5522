//! The flags that choose the session of a `znode` command (such as `--login` and `--superuser`),
//! the filters of `znode find`, and the values of `--source`, which chooses between a snapshot and
//! a walk of the tree.

pub(crate) mod exclusion;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use clap::ValueEnum;

use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::duration::duration;
use crate::ensemble::settings::values;
use crate::flags::value_parsers;

#[derive(Args, Clone, Debug)]
pub(crate) struct SessionFlags {
    /// Log in as this user [default: anonymous]
    #[arg(long, value_name = "USER", value_parser = login_name, group = "identity", help_heading = "Session")]
    pub(crate) login: Option<String>,
    /// Log in as the superuser, to whom no ACL applies
    #[arg(long, group = "identity", help_heading = "Session")]
    pub(crate) superuser: bool,
    /// Read the password from this file instead of the ensemble's Secret
    #[arg(
        long,
        value_name = "FILE",
        requires = "identity",
        help_heading = "Session"
    )]
    pub(crate) password_file: Option<PathBuf>,
    /// Log in with this scheme only [default: digest, and SASL if the servers are known to have it]
    #[arg(
        long,
        value_name = "SCHEME",
        value_enum,
        requires = "login",
        help_heading = "Session"
    )]
    pub(crate) auth_scheme: Option<PasswordScheme>,
    /// Connect to this server
    #[arg(long, value_name = "N", help_heading = "Session")]
    pub(crate) id: Option<ServerId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum PasswordScheme {
    Digest,
    Sasl,
}

#[derive(Args, Debug, Default)]
pub(crate) struct FilterFlags {
    /// The last part of the path matches this shell pattern
    #[arg(long = "name", value_name = "GLOB")]
    pub(crate) pattern: Option<glob::Pattern>,
    /// The data contains a match of this regular expression
    #[arg(long, value_name = "REGEX")]
    pub(crate) data: Option<regex::bytes::Regex>,
    /// The data has at least this size, such as 100Ki
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(crate) min_size: Option<u64>,
    /// The data has at most this size
    #[arg(long, value_name = "SIZE", value_parser = byte_size)]
    pub(crate) max_size: Option<u64>,
    /// The data has not changed for this long
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    pub(crate) older_than: Option<Duration>,
    /// The data has changed within this time
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    pub(crate) newer_than: Option<Duration>,
    /// The znode has at least this many children
    #[arg(long, value_name = "N")]
    pub(crate) min_children: Option<u64>,
    /// The znode has at most this many children
    #[arg(long, value_name = "N")]
    pub(crate) max_children: Option<u64>,
    /// The znode is ephemeral
    #[arg(long)]
    pub(crate) ephemeral: bool,
    /// The znode is an ephemeral of this session (0x…) or pod ([NAMESPACE/]NAME)
    #[arg(long, value_name = "SESSION|POD", value_parser = owner)]
    pub(crate) owner: Option<OwnerFilter>,
}

#[derive(Clone, Debug)]
pub(crate) enum OwnerFilter {
    Session(u64),
    PodName {
        namespace: Option<String>,
        name: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum TreeSource {
    /// A snapshot for a very large subtree, and otherwise a walk
    Auto,
    /// Read each znode through the client port
    Walk,
    /// Copy all data from the leader, as backup does
    Snapshot,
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

pub(crate) fn byte_size(text: &str) -> Result<u64, &'static str> {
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
        name: values::object_name(name)?,
    })
}
