//! Reads credentials, region and endpoint in the order of the AWS tools: the environment, then the
//! profile. If neither has keys, `credential_provider` selects their source. Sends no requests.
//! Lists the supported AWS variables and the unsupported credential sources of a profile.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

use http::Uri;
use object_store::aws::AmazonS3Builder;
use object_store::aws::AmazonS3ConfigKey;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::local_config_files;
use crate::cluster::bucket::credential_provider::Provider;
use crate::cluster::bucket::credential_provider::is_true;

/// The credential settings of a profile. The environment variables have the same names in upper
/// case.
const KEYS: [&str; 3] = [
    "aws_access_key_id",
    "aws_secret_access_key",
    "aws_session_token",
];

/// Profile settings for credential sources that only the AWS tools support.
const UNSUPPORTED_SOURCES: [&str; 5] = [
    "role_arn",
    "sso_session",
    "sso_start_url",
    "credential_process",
    "login_session",
];

/// Other AWS variables that `object_store` supports, in lower case.
const FORWARDED_VARIABLES: [&str; 7] = [
    "aws_role_arn",
    "aws_role_session_name",
    "aws_web_identity_token_file",
    "aws_endpoint_url_sts",
    "aws_container_credentials_relative_uri",
    "aws_container_credentials_full_uri",
    "aws_container_authorization_token_file",
];

/// `object_store` queries a container endpoint only if it has a token file. It gets an empty one,
/// and the transport sends the token.
const EMPTY_FILE: &str = if cfg!(windows) { "NUL" } else { "/dev/null" };

const CHECKSUMS: &str = "AWS_REQUEST_CHECKSUM_CALCULATION";

type Profile = BTreeMap<String, String>;

/// The S3 connection settings.
pub(super) struct Settings {
    pub(super) builder: AmazonS3Builder,
    /// The path of the CA bundle, or `None` to use the system's certificates.
    pub(super) authority: Option<String>,
    pub(super) provider: Provider,
    /// Whether an upload is tried with checksums first.
    pub(super) prefers_checksums: bool,
}

impl Settings {
    /// Fails if a setting is invalid, the selected profile does not exist, or its credential source
    /// is unsupported.
    pub(super) fn read(env: &Env, bucket: &str, endpoint: Option<&Uri>) -> Result<Self, String> {
        let profile = profile(env)?;
        let either = |variables: &[&str], key: &str| {
            let value = env.any(variables).map(str::to_owned);
            value.or_else(|| profile.get(key).cloned())
        };
        let is_on =
            |key: &str| is_true(either(&[&format!("AWS_{}", key.to_uppercase())], key).as_deref());
        let url = either(&["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"], "endpoint_url");
        let url = url.filter(|_| !is_on("ignore_configured_endpoint_urls"));
        let url = endpoint.map(Uri::to_string).or(url);
        let region = either(&["AWS_REGION", "AWS_DEFAULT_REGION"], "region");
        let aws = Aws {
            region: region.as_deref().map_or("us-east-1", str::trim),
            fips: is_on("use_fips_endpoint"),
            dual_stack: is_on("use_dualstack_endpoint"),
        };
        let names_bucket_in_host = url.is_none() && aws.fips;
        let keys = keys(env, &profile)?;
        let provider = match &keys {
            [(_, None), (_, None), _] => Provider::without_keys(env, either)?,
            _ => Provider::Library,
        };
        // A later value replaces an earlier one. The region is checked before the hosts that contain it.
        let all = [
            ("region", Some(aws.region.to_owned())),
            ("aws_endpoint_url_sts", Some(aws.sts())),
            ("endpoint", url.or_else(|| Some(aws.s3(bucket)))),
        ];
        let all = all
            .into_iter()
            .chain(FORWARDED_VARIABLES.map(|key| (key, variable(env, key))));
        let all = all.chain(keys).chain(provider_setting(&provider));
        let set = all.filter_map(|(key, it)| Some((key.parse::<AmazonS3ConfigKey>().ok()?, it?)));
        let set = set.map(|(key, value)| validate_setting(key, &value));
        let set = set.collect::<Result<Vec<_>, _>>()?.into_iter();
        // Not every server can delete several files with one request.
        let usual = AmazonS3Builder::new().with_disable_bulk_delete(true);
        let usual = usual.with_bucket_name(bucket);
        let usual = usual.with_virtual_hosted_style_request(names_bucket_in_host);
        let checksums = either(&[CHECKSUMS], "request_checksum_calculation");
        Ok(Self {
            builder: set.fold(usual, |all, (key, value)| all.with_config(key, value)),
            authority: either(&["AWS_CA_BUNDLE"], "ca_bundle"),
            provider,
            prefers_checksums: prefers_checksums(checksums.as_deref())?,
        })
    }
}

/// The settings that select an AWS endpoint.
struct Aws<'a> {
    region: &'a str,
    fips: bool,
    dual_stack: bool,
}

impl Aws<'_> {
    /// FIPS endpoints take the bucket only as a part of the host.
    fn s3(&self, bucket: &str) -> String {
        let service = if self.fips {
            format!("{bucket}.s3-fips")
        } else {
            "s3".to_owned()
        };
        let stack = if self.dual_stack { ".dualstack" } else { "" };
        format!("https://{service}{stack}.{}", self.domain())
    }

    fn sts(&self) -> String {
        format!("https://sts.{}", self.domain())
    }

    fn domain(&self) -> String {
        let china = if self.region.starts_with("cn-") {
            ".cn"
        } else {
            ""
        };
        format!("{}.amazonaws.com{china}", self.region)
    }
}

/// Returns the setting that makes `object_store` use this provider.
fn provider_setting(provider: &Provider) -> Option<(&'static str, Option<String>)> {
    let (key, value) = match provider {
        Provider::Container { .. } => ("container_authorization_token_file", EMPTY_FILE.to_owned()),
        Provider::Metadata { url, .. } => (
            "metadata_endpoint",
            url.to_string().trim_end_matches('/').to_owned(),
        ),
        Provider::Library | Provider::Disabled => return None,
    };
    Some((key, Some(value)))
}

fn prefers_checksums(setting: Option<&str>) -> Result<bool, String> {
    match setting.map(|it| it.trim().to_lowercase()).as_deref() {
        None | Some("when_supported") => Ok(true),
        Some("when_required") => Ok(false),
        Some(_) => Err(format!(
            "{CHECKSUMS} must be when_supported or when_required"
        )),
    }
}

/// Validates a value, and trims the newline that `echo` leaves in a Secret. `object_store` panics
/// on values that are invalid in a request. Errors do not quote the value, which may be secret.
fn validate_setting(
    key: AmazonS3ConfigKey,
    value: &str,
) -> Result<(AmazonS3ConfigKey, String), String> {
    let value = value.trim();
    let is_url = |it: Uri| {
        matches!(it.scheme_str(), Some("http" | "https")) && !value.contains(['?', '#', '@'])
    };
    let (is_valid, wanted) = match key {
        AmazonS3ConfigKey::Endpoint | AmazonS3ConfigKey::StsEndpoint => (
            value.parse().is_ok_and(is_url),
            "a URL such as https://s3.example.com:9000",
        ),
        AmazonS3ConfigKey::Region => (
            value
                .chars()
                .all(|it| it.is_ascii_alphanumeric() || "-_.".contains(it)),
            "a name such as eu-west-1",
        ),
        _ => (!value.contains(char::is_control), "one line"),
    };
    let wrong = || format!("the AWS setting {} must be {wanted}", key.as_ref());
    is_valid.then(|| (key, value.to_owned())).ok_or_else(wrong)
}

fn variable(env: &Env, key: &str) -> Option<String> {
    env.any(&[&key.to_uppercase()]).map(str::to_owned)
}

/// Takes all keys from one source. A profile with an unsupported credential source is an error,
/// because falling back to the machine's role would change the identity.
fn keys(env: &Env, profile: &Profile) -> Result<[(&'static str, Option<String>); 3], String> {
    let has = |key| variable(env, key).is_some();
    if has(KEYS[0]) || has("aws_web_identity_token_file") {
        return Ok(KEYS.map(|key| (key, variable(env, key))));
    }
    match UNSUPPORTED_SOURCES
        .into_iter()
        .find(|key| profile.contains_key(*key))
    {
        None => Ok(KEYS.map(|key| (key, profile.get(key).cloned()))),
        Some(key) => Err(format!(
            "the AWS profile has {key}, so only the AWS tools can get its keys; run this first: eval \"$(aws configure export-credentials --format env)\""
        )),
    }
}

/// Merges the selected profile from both files. `credentials` overrides `config`.
fn profile(env: &Env) -> Result<Profile, String> {
    let chosen = env.any(&["AWS_PROFILE", "AWS_DEFAULT_PROFILE"]);
    let name = chosen.unwrap_or("default");
    let text = |variable, file| {
        let home = env.any(&["HOME", "USERPROFILE"]).map(PathBuf::from);
        let usual = home.map(|home| home.join(".aws").join(file));
        let Some(path) = env.os(variable).map(PathBuf::from).or(usual) else {
            return Ok(None);
        };
        match local_config_files::text(&path) {
            Err(why) if why.kind() == ErrorKind::FileTooLarge => {
                Err(format!("cannot read {}: {why}", path.display()))
            }
            text => Ok(text.ok()),
        }
    };
    let config = text("AWS_CONFIG_FILE", "config")?;
    let texts = [config, text("AWS_SHARED_CREDENTIALS_FILE", "credentials")?];
    let parts = texts.iter().flatten().filter_map(|it| section(it, name));
    match parts.reduce(|first, last| first.into_iter().chain(last).collect()) {
        None if chosen.is_some() => Err(format!("there is no AWS profile {name:?}")),
        profile => Ok(profile.unwrap_or_default()),
    }
}

/// The lines `key = value` below `[NAME]` or `[profile NAME]`. Indented ones belong to the key above them.
fn section(text: &str, name: &str) -> Option<Profile> {
    let head = |line: &str| {
        let (inner, _) = line.trim().strip_prefix('[')?.split_once(']')?;
        Some(inner.trim_start_matches("profile ").trim() == name)
    };
    let mut lines = text.lines();
    lines.find(|line| head(line) == Some(true))?;
    let lines = lines.take_while(|line| head(line).is_none());
    let pairs = lines.filter_map(|line| line.split_once('='));
    let pairs = pairs.map(|(key, value)| (key.trim_end().to_lowercase(), value.trim().to_owned()));
    Some(pairs.collect())
}

#[cfg(test)]
mod tests;
