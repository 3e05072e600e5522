//! The global flags, such as `--namespace`, `--context` and `--request-timeout`, and their
//! conversion to connection settings. The default request timeout is in
//! `cluster::api_client::request_retry`.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::cluster::Connection;
use crate::flags::value_parsers::namespace;
use crate::flags::value_parsers::probe_timeout;
use crate::ui::ColorChoice;

/// kubectl's boolean flags, which accept an optional `=true` or `=false`.
const BOOL_FLAGS: [&str; 2] = ["--insecure-skip-tls-verify", "--disable-compression"];

/// Flags of every verb: kubectl's, at any place.
#[derive(Args, Debug)]
pub(crate) struct Globals {
    /// Path to the kubeconfig file
    #[arg(long, global = true, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
    /// The kubeconfig context to use
    #[arg(long, global = true, value_name = "NAME")]
    context: Option<String>,
    /// The kubeconfig cluster to use
    #[arg(long, global = true, value_name = "NAME")]
    cluster: Option<String>,
    /// The kubeconfig user to use
    #[arg(long, global = true, value_name = "NAME")]
    user: Option<String>,
    /// Namespace to use
    #[arg(short = 'n', long, global = true, value_name = "NAME", value_parser = namespace)]
    namespace: Option<String>,
    /// Address and port of the API server
    #[arg(short = 's', long, global = true, value_name = "URL")]
    server: Option<String>,
    /// Bearer token for the API server
    #[arg(long, global = true, value_name = "TOKEN")]
    token: Option<String>,
    /// User to impersonate
    #[arg(long = "as", global = true, value_name = "USER")]
    as_user: Option<String>,
    /// Group to impersonate (can be repeated)
    #[arg(long = "as-group", global = true, value_name = "GROUP")]
    as_groups: Vec<String>,
    /// UID to impersonate
    #[arg(long, global = true, value_name = "UID")]
    as_uid: Option<String>,
    /// Extra attribute to impersonate, KEY=VALUE (can be repeated)
    #[arg(long, global = true, value_name = "KEY=VALUE", value_parser = key_value)]
    as_user_extra: Vec<(String, String)>,
    /// File with the certificate authorities for the API server
    #[arg(long, global = true, value_name = "FILE")]
    certificate_authority: Option<PathBuf>,
    /// Client certificate file
    #[arg(long, global = true, value_name = "FILE")]
    client_certificate: Option<PathBuf>,
    /// Client key file
    #[arg(long, global = true, value_name = "FILE")]
    client_key: Option<PathBuf>,
    /// Server name to expect in the API server's certificate
    #[arg(long, global = true, value_name = "NAME")]
    tls_server_name: Option<String>,
    /// Do not check the API server's certificate
    #[arg(long, global = true)]
    insecure_skip_tls_verify: bool,
    /// Timeout of a single request to the API server; 0 for no limit
    #[arg(long, global = true, value_name = "DURATION", value_parser = request_timeout)]
    request_timeout: Option<Duration>,
    /// Time to wait for each server's response [default: 3s; longer if the API server is slow]
    #[arg(long, global = true, value_name = "DURATION", value_parser = probe_timeout)]
    pub(crate) probe_timeout: Option<Duration>,
    #[arg(skip)]
    pub(crate) has_default_timeout: bool,
    /// Port of the servers' AdminServer [default: detected from their pods, or 8080]
    #[arg(long, global = true, value_name = "PORT", value_parser = port)]
    pub(crate) admin_port: Option<u16>,
    /// Do not request compressed responses
    #[arg(long, global = true)]
    disable_compression: bool,
    /// Accepted for compatibility with kubectl; nothing is cached
    #[arg(long, global = true, value_name = "DIR", hide = true)]
    cache_dir: Option<PathBuf>,
    /// Log level: 1 for every change of progress, 6 for a line per API request, 8 for details
    #[arg(
        short = 'v',
        long = "v",
        global = true,
        value_name = "LEVEL",
        default_value = "0",
        hide_default_value = true,
        value_parser = level
    )]
    pub(crate) verbosity: u8,
    /// When to use colour: auto, always or never
    #[arg(
        long,
        global = true,
        value_name = "WHEN",
        default_value = "auto",
        hide_default_value = true
    )]
    pub(crate) color: ColorChoice,
    /// Print only the requested output, warnings and errors
    #[arg(short = 'q', long, global = true)]
    pub(crate) quiet: bool,
    /// Answer yes to all prompts
    #[arg(short = 'y', long, global = true)]
    pub(crate) yes: bool,
}

impl Globals {
    /// Returns the settings for connecting to the cluster.
    pub(crate) fn connection(self) -> Connection {
        // Destructured without `..`, so that a new flag must be handled here.
        let Self {
            kubeconfig,
            context,
            cluster,
            user,
            namespace,
            server,
            token,
            as_user,
            as_groups,
            as_uid,
            as_user_extra,
            certificate_authority,
            client_certificate,
            client_key,
            tls_server_name,
            insecure_skip_tls_verify,
            request_timeout,
            disable_compression,
            probe_timeout: _,
            has_default_timeout: _,
            admin_port: _,
            cache_dir: _,
            verbosity: _,
            color: _,
            quiet: _,
            yes: _,
        } = self;
        Connection {
            kubeconfig,
            context,
            cluster,
            user,
            namespace,
            server,
            token,
            as_user,
            as_groups,
            as_uid,
            as_user_extra,
            certificate_authority,
            client_certificate,
            client_key,
            tls_server_name,
            insecure_skip_tls_verify,
            request_timeout,
            disable_compression,
        }
    }
}

fn key_value(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((key, value)) if !key.is_empty() => Ok((key.to_owned(), value.to_owned())),
        _ => Err("expected KEY=VALUE".to_owned()),
    }
}

fn port(text: &str) -> Result<u16, &'static str> {
    let port = text.parse().ok().filter(|port| *port != 0);
    port.ok_or("a port must be a number from 1 to 65535")
}

fn level(text: &str) -> Result<u8, String> {
    text.parse()
        .map_err(|_| "the level must be a number from 0 to 10".to_owned())
}

/// Rewrites `--flag=true` to `--flag` and drops `--flag=false`, for kubectl's boolean flags.
pub(crate) fn normalize_bool_flags(
    arguments: impl IntoIterator<Item = OsString>,
) -> impl Iterator<Item = OsString> {
    let mut passed_on = false;
    arguments.into_iter().filter_map(move |argument| {
        passed_on |= argument == "--";
        let text = argument.to_str().filter(|_| !passed_on);
        match text.and_then(|text| text.split_once('=')) {
            Some((name, "true")) if BOOL_FLAGS.contains(&name) => Some(name.into()),
            Some((name, "false")) if BOOL_FLAGS.contains(&name) => None,
            _ => Some(argument),
        }
    })
}

/// As in kubectl, a bare number is in seconds, and `0` means no limit.
fn request_timeout(text: &str) -> Result<Duration, String> {
    if let Ok(seconds) = text.parse() {
        return Ok(Duration::from_secs(seconds));
    }
    crate::ensemble::duration::duration(text)
}
