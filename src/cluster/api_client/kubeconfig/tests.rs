//! Tests kubeconfig selection and merging, with the fixtures of the `resolve` tests.

use super::*;

use secrecy::ExposeSecret as _;

use crate::cluster::api_client::config_precedence::settings;
use crate::cluster::api_client::config_precedence::tests::Files;
use crate::cluster::api_client::config_precedence::tests::flags;
use crate::cluster::api_client::config_precedence::tests::line;
use crate::cluster::api_client::config_precedence::tests::some;

#[test]
fn files_merge_and_the_first_wins() {
    let files = Files::new();
    for (names, expected) in [
        (&["dev"][..], "dev team https://one:6443/"),
        (&["other"], "other elsewhere https://not-this-one/"),
        (&["dev", "other"], "dev team https://one:6443/"),
        (&["missing", "dev"], "dev team https://one:6443/"),
        (&["blank", "dev"], "dev team https://one:6443/"),
        (&["empty", "dev"], "dev team https://one:6443/"),
        (
            &["blank", "missing"],
            "no API server is configured: there is no kubeconfig, or its current-context is not set",
        ),
        (
            &["missing"],
            "no API server is configured: there is no kubeconfig, or its current-context is not set",
        ),
    ] {
        let expected = expected.replace("https://not-this-one/", "https://three/");
        assert_eq!(
            line(files.settings(names, &Connection::default())),
            expected,
            "{names:?}"
        );
    }
    let both = files
        .settings(&["dev", "other"], &Connection::default())
        .unwrap();
    assert_eq!(both.user.token.unwrap().expose_secret(), "a");
    let broken = line(files.settings(&["broken", "dev"], &Connection::default()));
    assert!(
        broken.starts_with(&format!(
            "error loading config file \"{}\": ",
            files.path("broken")
        )),
        "{broken}"
    );
}

#[test]
fn the_flag_names_one_file_that_exists() {
    let files = Files::new();
    let with = |name: &str| {
        let connection = flags(|flags| flags.kubeconfig = Some(files.path(name).into()));
        line(settings(
            &connection,
            &Env::of([("KUBECONFIG", &files.path("dev"))]),
        ))
    };
    assert_eq!(with("other"), "other elsewhere https://three/");
    assert_eq!(
        with("missing"),
        format!("stat {}: no such file or directory", files.path("missing"))
    );
}

#[test]
fn without_a_list_it_is_the_file_at_home() {
    let files = Files::new();
    std::fs::create_dir(files.path(".kube")).unwrap();
    std::fs::copy(files.path("dev"), files.path(".kube/config")).unwrap();
    let home = files.path("");
    for list in ["", ":"] {
        let env = Env::of([("KUBECONFIG", list), ("HOME", &home)]);
        let expected = if list.is_empty() {
            "dev team https://one:6443/"
        } else {
            "no API server is configured: there is no kubeconfig, or its current-context is not set"
        };
        assert_eq!(line(settings(&Connection::default(), &env)), expected);
    }
}

#[test]
fn paths_are_relative_to_their_file() {
    let files = Files::new();
    let dev = files.settings(&["dev"], &Connection::default()).unwrap();
    assert_eq!(
        dev.cluster.certificate_authority,
        Some(files.path("ca.pem"))
    );
    assert_eq!(dev.user.client_key, Some(files.path("sub/alice.key")));
    let prod = files
        .settings(&["dev"], &flags(|flags| flags.context = some("prod")))
        .unwrap();
    // Only a command that contains the system's own separator counts as a path.
    let command = if cfg!(windows) {
        "./bin/plugin".to_owned()
    } else {
        files.path("./bin/plugin")
    };
    assert_eq!(prod.user.exec.unwrap().command, Some(command));
}

#[test]
fn the_last_value_of_a_repeated_key_wins() {
    let files = Files::new();
    let joined = ["dev", "other"].map(|name| std::fs::read_to_string(files.path(name)).unwrap());
    std::fs::write(files.path("joined"), joined.join("\n")).unwrap();
    assert_eq!(
        line(files.settings(&["joined"], &Connection::default())),
        "other elsewhere https://three/"
    );
}

#[test]
fn absolute_paths_and_bare_commands_are_kept() {
    let text = "users: [{name: a, user: {tokenFile: /t, exec: {command: aws}}}]";
    let mut config = parse(text).unwrap();
    resolve_paths(&mut config, Path::new("/kube"));
    let user = user(&config, "a").unwrap();
    assert_eq!(user.token_file, some("/t"));
    assert_eq!(user.exec.unwrap().command, some("aws"));
}

#[cfg(unix)]
#[test]
fn an_inaccessible_file_is_not_skipped() {
    let folder = tempfile::tempdir().unwrap();
    let link = folder.path().join("config");
    assert!(read(&link).unwrap().is_none());
    std::os::unix::fs::symlink(&link, &link).unwrap();
    assert!(matches!(read(&link), Err(BadConfig::Unreadable { .. })));
}
