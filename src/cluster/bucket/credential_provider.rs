//! Selects the credential provider when no keys are configured, in the order of the AWS tools: a
//! web identity, the container endpoint, then the instance metadata service. Sends no requests.
//! Holds the default addresses and timeout of the metadata service.

use std::net::IpAddr;
use std::time::Duration;

use http::HeaderValue;
use http::Uri;

use crate::cluster::api_client::env::Env;

/// The instance metadata service, by IPv4 and by IPv6.
const METADATA: [&str; 2] = ["http://169.254.169.254", "http://[fd00:ec2::254]"];

/// The default timeout is short, because nothing responds outside AWS.
const METADATA_TIMEOUT: Duration = Duration::from_secs(1);

/// The hosts of the ECS and EKS agents, which give credentials without TLS.
const AGENTS: [&str; 3] = ["169.254.170.2", "169.254.170.23", "[fd00:ec2::23]"];

const RELATIVE_URI: &str = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
const FULL_URI: &str = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
const TOKEN: &str = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
const TOKEN_FILE: &str = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";

/// The source of the credentials.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Provider {
    /// A source that `object_store` handles by itself: keys, a web identity, or a container
    /// endpoint in a form that it supports.
    Library,
    /// A container's endpoint whose token is not in a file, as in AWS `CloudShell`.
    Container {
        url: Uri,
        token: Option<HeaderValue>,
    },
    /// The instance metadata service.
    Metadata { url: Uri, timeout: Duration },
    /// No source: `AWS_EC2_METADATA_DISABLED` rules out the last fallback.
    Disabled,
}

impl Provider {
    /// Selects the provider when no keys are configured. `setting` looks up a variable, and then a
    /// profile key. Errors do not quote the invalid value.
    pub(super) fn without_keys(
        env: &Env,
        setting: impl Fn(&[&str], &str) -> Option<String>,
    ) -> Result<Self, String> {
        let has = |name| env.any(&[name]).is_some();
        if has("AWS_WEB_IDENTITY_TOKEN_FILE") && has("AWS_ROLE_ARN") {
            return Ok(Self::Library);
        }
        if let Some(path) = env.any(&[RELATIVE_URI]).map(str::trim) {
            let is_path = path.starts_with('/') && path.parse::<Uri>().is_ok();
            let wrong = || format!("{RELATIVE_URI} must be a path that begins with /");
            return is_path.then_some(Self::Library).ok_or_else(wrong);
        }
        if let Some(full) = env.any(&[FULL_URI]) {
            let url = url(FULL_URI, full)?;
            return if has(TOKEN_FILE) {
                container(url, None).map(|_| Self::Library)
            } else {
                container(url, env.any(&[TOKEN]))
            };
        }
        if is_true(env.any(&["AWS_EC2_METADATA_DISABLED"])) {
            return Ok(Self::Disabled);
        }
        metadata(setting)
    }
}

/// Parses a boolean AWS setting.
pub(super) fn is_true(value: Option<&str>) -> bool {
    value.is_some_and(|it| it.trim().eq_ignore_ascii_case("true"))
}

/// As in the AWS tools, the token and the credentials cross no network in plain text.
fn container(url: Uri, token: Option<&str>) -> Result<Provider, String> {
    let host = url.host().unwrap_or_default();
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let is_local = host == "localhost" || address.is_ok_and(|it| it.is_loopback());
    if url.scheme_str() != Some("https") && !is_local && !AGENTS.contains(&host) {
        return Err(format!(
            "{FULL_URI} must use https://, or name this machine or the agent of ECS or EKS"
        ));
    }
    let token = token.map(|it| HeaderValue::from_str(it.trim())).transpose();
    let mut token = token.map_err(|_| format!("{TOKEN} must be one line"))?;
    if let Some(token) = &mut token {
        token.set_sensitive(true);
    }
    Ok(Provider::Container { url, token })
}

fn metadata(setting: impl Fn(&[&str], &str) -> Option<String>) -> Result<Provider, String> {
    const ENDPOINT: &str = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
    const MODE: &str = "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE";
    const TIMEOUT: &str = "AWS_METADATA_SERVICE_TIMEOUT";
    let mode = setting(&[MODE], "ec2_metadata_service_endpoint_mode");
    let usual = match mode.map(|it| it.trim().to_lowercase()).as_deref() {
        None | Some("ipv4") => METADATA[0],
        Some("ipv6") => METADATA[1],
        Some(_) => return Err(format!("{MODE} must be IPv4 or IPv6")),
    };
    let timeout = match setting(&[TIMEOUT], "metadata_service_timeout") {
        None => METADATA_TIMEOUT,
        Some(seconds) => {
            let seconds = seconds.trim().parse::<u16>().ok().filter(|it| 0 < *it);
            let wrong = || format!("{TIMEOUT} must be a number of seconds, 1 or more");
            Duration::from_secs(seconds.ok_or_else(wrong)?.into())
        }
    };
    let endpoint = setting(&[ENDPOINT], "ec2_metadata_service_endpoint");
    let url = url(ENDPOINT, endpoint.as_deref().unwrap_or(usual))?;
    Ok(Provider::Metadata { url, timeout })
}

fn url(variable: &str, text: &str) -> Result<Uri, String> {
    let is_http = |it: &Uri| matches!(it.scheme_str(), Some("http" | "https"));
    let url = text.trim().parse().ok().filter(is_http);
    url.ok_or_else(|| format!("{variable} must be a URL that begins with http:// or https://"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DISABLED: (&str, &str) = ("AWS_EC2_METADATA_DISABLED", "True");

    fn chosen<const N: usize>(variables: [(&str, &str); N]) -> Result<Provider, String> {
        let env = Env::of(variables);
        Provider::without_keys(&env, |names, _| env.any(names).map(str::to_owned))
    }

    fn service(url: &str, seconds: u64) -> Provider {
        let (url, timeout) = (url.parse().unwrap(), Duration::from_secs(seconds));
        Provider::Metadata { url, timeout }
    }

    #[test]
    fn instance_metadata_is_the_last_resort_and_can_be_moved_or_disabled() {
        let moved = ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9/");
        let ipv6 = ("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv6");
        let slow = ("AWS_METADATA_SERVICE_TIMEOUT", "5");
        assert_eq!(chosen([]), Ok(service(METADATA[0], 1)));
        assert_eq!(chosen([(DISABLED.0, "false")]), chosen([]));
        assert_eq!(chosen([ipv6]), Ok(service(METADATA[1], 1)));
        assert_eq!(chosen([moved, ipv6, slow]), Ok(service(moved.1, 5)));
        assert_eq!(chosen([moved, DISABLED]), Ok(Provider::Disabled));
    }

    /// With incomplete provider settings, `object_store` would fall back to the instance metadata
    /// service.
    #[test]
    fn incomplete_settings_do_not_get_past_the_switch() {
        for half in [
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_ROLE_ARN",
            TOKEN,
            TOKEN_FILE,
        ] {
            assert_eq!(chosen([(half, "x"), DISABLED]), Ok(Provider::Disabled));
        }
    }

    #[test]
    fn a_containers_endpoint_does_not_depend_on_the_switch() {
        let full = (FULL_URI, "http://localhost:1338/credentials");
        let container = |token| Provider::Container {
            url: full.1.parse().unwrap(),
            token,
        };
        let with_token = chosen([full, (TOKEN, "s3cret\n"), DISABLED]);
        assert!(!format!("{with_token:?}").contains("s3cret"));
        assert_eq!(with_token, Ok(container("s3cret".parse().ok())));
        assert_eq!(chosen([full, DISABLED]), Ok(container(None)));
        assert_eq!(chosen([full, (TOKEN_FILE, "f")]), Ok(Provider::Library));
        assert_eq!(chosen([(RELATIVE_URI, "/v2"), full]), Ok(Provider::Library));
    }

    #[test]
    fn a_bad_setting_is_named_and_not_repeated() {
        for (variable, value) in [
            (FULL_URI, "http://example.com/s3cret"),
            (FULL_URI, "s3cret"),
            (RELATIVE_URI, "s3cret"),
            ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "s3cret"),
            ("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "s3cret"),
            ("AWS_METADATA_SERVICE_TIMEOUT", "0"),
        ] {
            let why = chosen([(variable, value)]).unwrap_err();
            assert!(
                why.starts_with(variable) && !why.contains("s3cret"),
                "{why}"
            );
        }
        assert!(chosen([(FULL_URI, "http://example.com/"), (TOKEN_FILE, "f")]).is_err());
        let two_lines = chosen([(FULL_URI, "http://[::1]/"), (TOKEN, "a\nb")]);
        assert_eq!(two_lines, Err(format!("{TOKEN} must be one line")));
    }
}
