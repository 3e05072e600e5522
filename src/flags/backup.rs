//! The flags of the verbs that read or write a backup, such as `--s3-endpoint`, `--decrypt-with`,
//! `--allow-inexact` and `--confirm`, and the parser of a moment in the past.

use std::path::PathBuf;

use clap::Args;
use http::Uri;
use jiff::civil::DateTime;

use crate::ensemble::duration::duration;
use crate::ensemble::moment::Moment;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::zxid::parse_hex;

/// Where `s3://` leads.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub(crate) struct S3EndpointFlags {
    /// Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]
    #[arg(long = "s3-endpoint", id = "s3_endpoint", value_name = "URL", value_parser = parse_endpoint_url)]
    pub(crate) url: Option<Uri>,
}

/// The keys of an encrypted backup.
#[derive(Args, Clone, Debug, Default)]
pub(crate) struct DecryptFlags {
    /// File with the private age key of an encrypted backup, or - for standard input (can be repeated)
    #[arg(long = "decrypt-with", id = "decrypt_with", value_name = "FILE", value_hint = clap::ValueHint::FilePath)]
    pub(crate) files: Vec<PathBuf>,
}

/// How the backup of --from is read.
#[derive(Args, Debug, Default)]
#[command(group(clap::ArgGroup::new("decryption").arg("decrypt_with").requires("from")))]
pub(crate) struct BackupReadFlags {
    #[command(flatten)]
    pub(crate) endpoint: S3EndpointFlags,
    #[command(flatten)]
    pub(crate) keys: DecryptFlags,
    /// Accept an inexact backup, which mixes older and newer znodes or may lack data
    #[arg(long, requires = "from")]
    pub(crate) allow_inexact: bool,
}

/// How the data of an existing ensemble is replaced.
#[derive(Args, Debug)]
pub(crate) struct ReplaceDataFlags {
    /// Name of the ensemble, to replace its data without a prompt
    #[arg(long, value_name = "NAME")]
    pub(crate) confirm: Option<String>,
    /// Directory for a copy of the data, taken before it is replaced
    #[arg(long, default_value = ".", value_name = "FOLDER", value_hint = clap::ValueHint::DirPath)]
    pub(crate) save_to: PathBuf,
}

/// Rejects a URL with credentials, which would leak into a CronJob and into error messages.
pub(crate) fn parse_endpoint_url(text: &str) -> Result<Uri, &'static str> {
    let is_plain = |it: &Uri| {
        matches!(it.scheme_str(), Some("http" | "https")) && !text.contains(['@', '?', '#'])
    };
    let url = text.parse().ok().filter(is_plain);
    url.ok_or("expected a URL such as https://s3.example.com:9000")
}

/// Parses a time with its offset, an age, or a transaction id. A bare number could be any of them.
pub(crate) fn parse_moment(text: &str) -> Result<RequestedMoment, &'static str> {
    let zxid = text
        .to_ascii_lowercase()
        .strip_prefix("0x")
        .and_then(parse_hex);
    if let Some(zxid) = zxid.and_then(|it| it.try_into().ok()) {
        return Ok(RequestedMoment::Absolute(Moment::Transaction(zxid)));
    }
    if let Ok(time) = text.parse() {
        return Ok(RequestedMoment::Absolute(Moment::Time(time)));
    }
    if text.parse::<DateTime>().is_ok() {
        return Err(
            "a time needs its zone, as in 2027-03-01T14:05:00Z or 2027-03-01T15:05:00+01:00",
        );
    }
    let age = duration(text)
        .ok()
        .filter(|_| text.ends_with(char::is_alphabetic));
    age.map(RequestedMoment::Age).ok_or(
        "expected a time such as 2027-03-01T14:05:00Z, an age such as 10m, or a transaction id \
         such as 0x100000004",
    )
}
