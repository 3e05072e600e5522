//! Credentials, region and endpoint, in the order of the AWS tools: the environment, then the profile in their two files. If neither
//! has keys, the library asks for those of the pod or the machine. Contacts nobody.

use std::collections::BTreeMap;
use std::path::PathBuf;

use http::Uri;
use object_store::aws::AmazonS3Builder;
use object_store::aws::AmazonS3ConfigKey;

use crate::cluster::access::env::Env;

/// The names of keys in a profile, and in capitals in the environment.
const KEYS: [&str; 3] = [
    "aws_access_key_id",
    "aws_secret_access_key",
    "aws_session_token",
];

/// What makes a profile get its keys in ways that only the AWS tools know.
const INDIRECT: [&str; 5] = [
    "role_arn",
    "sso_session",
    "sso_start_url",
    "credential_process",
    "login_session",
];

/// The other variables of the AWS tools that the library knows, in lower case.
const PASSED_ON: [&str; 7] = [
    "aws_role_arn",
    "aws_role_session_name",
    "aws_web_identity_token_file",
    "aws_endpoint_url_sts",
    "aws_container_credentials_relative_uri",
    "aws_container_credentials_full_uri",
    "aws_container_authorization_token_file",
];

type Profile = BTreeMap<String, String>;

/// How S3 is reached.
pub(super) struct Settings {
    pub(super) builder: AmazonS3Builder,
    /// The file with the certificates that may sign the server's; none: those of the system.
    pub(super) authority: Option<String>,
}

impl Settings {
    /// Reads them.
    ///
    /// # Errors
    /// A profile is named that does not exist, or its keys cannot be had.
    pub(super) fn read(env: &Env, endpoint: Option<&Uri>) -> Result<Self, String> {
        let profile = profile(env)?;
        let either = |variables: &[&str], key: &str| {
            let value = env.any(variables).map(str::to_owned);
            value.or_else(|| profile.get(key).cloned())
        };
        let url = either(&["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"], "endpoint_url");
        let region = either(&["AWS_REGION", "AWS_DEFAULT_REGION"], "region");
        let all = PASSED_ON.map(|key| (key, variable(env, key))).into_iter();
        let all = all.chain(keys(env, &profile)?).chain([
            ("endpoint", endpoint.map(Uri::to_string).or(url)),
            ("region", region),
        ]);
        let set = all.filter_map(|(key, it)| Some((key.parse::<AmazonS3ConfigKey>().ok()?, it?)));
        let set = set.map(|(key, value)| checked(key, &value));
        let set = set.collect::<Result<Vec<_>, _>>()?.into_iter();
        // Not every server can delete several files with one request.
        let usual = AmazonS3Builder::new().with_disable_bulk_delete(true);
        Ok(Self {
            builder: set.fold(usual, |all, (key, value)| all.with_config(key, value)),
            authority: either(&["AWS_CA_BUNDLE"], "ca_bundle"),
        })
    }
}

/// Without the line's end that `echo` leaves in a Secret. The library panics at what cannot be part of a request; the value may
/// be a secret, and is not repeated.
fn checked(key: AmazonS3ConfigKey, value: &str) -> Result<(AmazonS3ConfigKey, String), String> {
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

/// All from one place. A profile whose keys cannot be had is not passed over: the machine's role is another identity.
fn keys(env: &Env, profile: &Profile) -> Result<[(&'static str, Option<String>); 3], String> {
    let has = |key| variable(env, key).is_some();
    if has(KEYS[0]) || has("aws_web_identity_token_file") {
        return Ok(KEYS.map(|key| (key, variable(env, key))));
    }
    match INDIRECT.into_iter().find(|key| profile.contains_key(*key)) {
        None => Ok(KEYS.map(|key| (key, profile.get(key).cloned()))),
        Some(key) => Err(format!(
            "the AWS profile has {key}, so only the AWS tools can get its keys; run this first: eval \"$(aws configure export-credentials --format env)\""
        )),
    }
}

/// The chosen profile of both files; `credentials` goes before `config`.
fn profile(env: &Env) -> Result<Profile, String> {
    let chosen = env.any(&["AWS_PROFILE", "AWS_DEFAULT_PROFILE"]);
    let name = chosen.unwrap_or("default");
    let text = |variable, file| {
        let home = env.any(&["HOME", "USERPROFILE"]).map(PathBuf::from);
        let usual = home.map(|home| home.join(".aws").join(file));
        let path = env.os(variable).map(PathBuf::from).or(usual);
        path.and_then(|it| std::fs::read_to_string(it).ok())
    };
    let config = text("AWS_CONFIG_FILE", "config");
    let texts = [config, text("AWS_SHARED_CREDENTIALS_FILE", "credentials")];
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
mod tests {
    use super::*;

    const CONFIG: &str = "[default]\nregion = eu-west-1\ns3 =\n  region = no\n[profile sso]\nsso_session = a\n[profile own]\r\nendpoint_url=http://own\r\n";
    const CREDENTIALS: &str = "[default]\naws_access_key_id = A\n#aws_access_key_id = no\naws_session_token = T\n[own]\naws_access_key_id = B\n";

    /// Key, token, region and endpoint, with this variable set.
    fn read(variable: (&str, &str)) -> String {
        let home = tempfile::tempdir().unwrap();
        let folder = home.path().join(".aws");
        std::fs::create_dir(&folder).unwrap();
        std::fs::write(folder.join("config"), CONFIG).unwrap();
        std::fs::write(folder.join("credentials"), CREDENTIALS).unwrap();
        let env = Env::of([("HOME", home.path().to_str().unwrap()), variable]);
        let builder = match Settings::read(&env, None) {
            Ok(settings) => settings.builder,
            Err(why) => return why,
        };
        let value = |key: &str| builder.get_config_value(&key.parse().unwrap());
        let values = ["access_key_id", "token", "region", "endpoint"].map(value);
        values.map(|it| it.unwrap_or("-".to_owned())).join(" ")
    }

    #[test]
    fn as_the_aws_tools_find_them() {
        assert_eq!(read(("X", "")), "A T eu-west-1 -");
        assert_eq!(read(("AWS_REGION", "r")), "A T r -");
        assert_eq!(read(("AWS_ACCESS_KEY_ID", "E")), "E - eu-west-1 -");
        assert_eq!(read(("AWS_PROFILE", "own")), "B - - http://own");
        assert_eq!(read(("AWS_ACCESS_KEY_ID", "E\n")), "E - eu-west-1 -");
        for wrong in [
            ("AWS_ENDPOINT_URL", "minio:9000"),
            ("AWS_REGION", "eu west"),
            ("AWS_ACCESS_KEY_ID", "a\nb"),
        ] {
            assert!(read(wrong).starts_with("the AWS setting "), "{wrong:?}");
        }
        assert!(read(("AWS_PROFILE", "sso")).contains("export-credentials"));
        assert_eq!(read(("AWS_PROFILE", "x")), "there is no AWS profile \"x\"");
    }
}
