//! Tests how the environment and the AWS configuration files resolve. Opens no connections.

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
    let builder = match Settings::read(&env, "b", None) {
        Ok(settings) => settings.builder,
        Err(why) => return why,
    };
    let value = |key: &str| builder.get_config_value(&key.parse().unwrap());
    let values = ["access_key_id", "token", "region", "endpoint"].map(value);
    values.map(|it| it.unwrap_or("-".to_owned())).join(" ")
}

#[test]
fn as_the_aws_tools_find_them() {
    assert_eq!(
        read(("X", "")),
        "A T eu-west-1 https://s3.eu-west-1.amazonaws.com"
    );
    assert_eq!(
        read(("AWS_REGION", "r")),
        "A T r https://s3.r.amazonaws.com"
    );
    assert_eq!(
        read(("AWS_ACCESS_KEY_ID", "E")),
        "E - eu-west-1 https://s3.eu-west-1.amazonaws.com"
    );
    assert_eq!(read(("AWS_PROFILE", "own")), "B - us-east-1 http://own");
    assert_eq!(
        read(("AWS_ACCESS_KEY_ID", "E\n")),
        "E - eu-west-1 https://s3.eu-west-1.amazonaws.com"
    );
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

fn value<const N: usize>(key: &str, variables: [(&str, &str); N]) -> String {
    let builder = Settings::read(&Env::of(variables), "b", None)
        .unwrap()
        .builder;
    builder.get_config_value(&key.parse().unwrap()).unwrap()
}

#[test]
fn the_endpoints_of_aws() {
    let china = ("AWS_REGION", "cn-north-1");
    let (fips, dual) = (
        ("AWS_USE_FIPS_ENDPOINT", "true"),
        ("AWS_USE_DUALSTACK_ENDPOINT", "true"),
    );
    let own = ("AWS_ENDPOINT_URL", "http://own");
    let ignored = ("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true");
    assert_eq!(
        value("endpoint", [china]),
        "https://s3.cn-north-1.amazonaws.com.cn"
    );
    assert_eq!(
        value("endpoint_url_sts", [china]),
        "https://sts.cn-north-1.amazonaws.com.cn"
    );
    assert_eq!(
        value(
            "endpoint_url_sts",
            [("AWS_ENDPOINT_URL_STS", "https://own")]
        ),
        "https://own"
    );
    assert_eq!(
        value("endpoint", [dual]),
        "https://s3.dualstack.us-east-1.amazonaws.com"
    );
    assert_eq!(
        value("endpoint", [fips]),
        "https://b.s3-fips.us-east-1.amazonaws.com"
    );
    assert_eq!(value("virtual_hosted_style_request", [fips]), "true");
    assert_eq!(value("virtual_hosted_style_request", [fips, own]), "false");
    assert_eq!(
        value("endpoint", [own, ignored]),
        "https://s3.us-east-1.amazonaws.com"
    );
}

#[test]
fn metadata_endpoints_are_passed_to_the_library() {
    let moved = ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9/");
    assert_eq!(value("metadata_endpoint", [moved]), "http://127.0.0.1:9");
    let full = ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:9/c");
    assert_eq!(value("container_credentials_full_uri", [full]), full.1);
    assert_eq!(
        value("container_authorization_token_file", [full]),
        EMPTY_FILE
    );
}

#[test]
fn only_keys_take_the_place_of_a_provider() {
    let provider = |variable| {
        let env = Env::of([("AWS_EC2_METADATA_DISABLED", "true"), (variable, "x")]);
        Settings::read(&env, "b", None).unwrap().provider
    };
    assert_eq!(provider("AWS_ACCESS_KEY_ID"), Provider::Library);
    for half in [
        "AWS_SECRET_ACCESS_KEY",
        "AWS_SESSION_TOKEN",
        "AWS_WEB_IDENTITY_TOKEN_FILE",
    ] {
        assert_eq!(provider(half), Provider::Disabled, "{half}");
    }
}
