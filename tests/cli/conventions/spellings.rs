//! Synonyms, durations, paths and suggestions are the same in every command.

use std::time::Duration;

use clap::Arg;
use kubectl_zk::testing::Exit;
use kubectl_zk::testing::duration;

use crate::fake::World;
use crate::fake::command_lines::command_of;
use crate::fake::command_lines::parse_value;
use crate::fake::command_lines::program;
use crate::fake::command_lines::runnable_commands;

/// Returns the flags and arguments whose value has this name, each with its command.
fn values_named(name: &str) -> Vec<(String, &'static Arg)> {
    let mut found = Vec::new();
    for (path, command) in runnable_commands(program())
        .into_iter()
        .chain([(String::new(), program())])
    {
        let is_named = |flag: &&Arg| flag.get_value_names().is_some_and(|it| it[0] == name);
        found.extend(
            command
                .get_arguments()
                .filter(is_named)
                .map(|it| (path.clone(), it)),
        );
    }
    assert!(10 < found.len(), "{name}");
    found
}

#[test]
fn synonyms_name_the_same_command() {
    for (path, _) in runnable_commands(program()) {
        let parent = command_of(path.rsplit_once(' ').unwrap_or_default().0.split(' '));
        let name = |word| parent.find_subcommand(word).map(clap::Command::get_name);
        assert_eq!(name("ls"), name("list"), "{path}");
        assert_eq!(name("rm"), name("delete"), "{path}");
    }
}

#[tokio::test(start_paused = true)]
async fn rm_deletes_an_ensemble_only_without_a_path() {
    let world = World::with_zk().await;
    for line in ["rm zk /a --yes", "rm /a --yes", "delete zk /a --yes"] {
        let outcome = world.zk(line).await;
        assert!(outcome.stderr.contains("kubectl zk znode rm"), "{outcome}");
    }
    assert_eq!(world.api.log(), "");
    world.zk("rm zk --yes").await.succeeded();
    assert_eq!(world.api.object("statefulsets", "zk-server-1"), None);
}

#[test]
fn durations_take_days() {
    for (path, flag) in values_named("DURATION") {
        let accepts = |value| parse_value(flag, value).is_ok();
        assert!(accepts("0d5s"), "{path} {}", flag.get_id());
        assert_eq!(accepts("2d"), accepts("48h"), "{path} {}", flag.get_id());
    }
    for (text, hours) in [("7d", 168), ("1d12h", 36)] {
        assert_eq!(duration(text), Ok(Duration::from_secs(hours * 3600)));
    }
    for text in ["-1d", "1mo", "1y", "d"] {
        assert!(duration(text).is_err(), "{text}");
    }
}

/// An empty shell variable must not turn `/app/$NAME` into `/app` where that destroys something.
#[test]
fn only_rm_and_acl_set_refuse_a_final_slash() {
    let mut paths = values_named("PATH");
    paths.retain(|(_, flag)| !matches!(flag.get_long(), Some("sort-by" | "jaas-file")));
    paths.retain(|(_, flag)| parse_value(flag, "/app/").is_err());
    let refusing: Vec<String> = paths.into_iter().map(|it| it.0).collect();
    assert_eq!(refusing, ["znode rm", "znode acl set"]);
}

async fn suggestion(line: &str) -> Option<String> {
    let outcome = World::default().zk(line).await;
    assert_eq!(outcome.exit, Exit::Usage, "{line}: {outcome}");
    let text = outcome
        .stderr
        .replace("Did you mean this?\n\t", "did you mean ");
    let (_, meant) = text.split_once("did you mean ")?;
    meant.split(['?', '\n']).next().map(str::to_owned)
}

#[tokio::test]
async fn every_command_suggests_only_close_flags() {
    for (path, _) in runnable_commands(program()) {
        for (typed, meant) in [
            ("--namspace", Some("--namespace")),
            ("--no-leaders-here", None),
            ("--password-stdin-fd", None),
            ("--cascade", None),
        ] {
            let line = format!("{path} {typed}");
            assert_eq!(suggestion(&line).await.as_deref(), meant, "{line}");
        }
    }
}

#[tokio::test]
async fn commands_and_values_are_suggested_only_if_close() {
    for (line, meant) in [
        ("user craete zk app", Some("create")),
        ("user remove zk app", Some("delete")),
        ("znode acl adit zk", Some("audit")),
        ("znode qouta get zk", Some("quota")),
        ("completion instal", Some("install")),
        ("conn zk", Some("connection-string")),
        ("restart zk --dry", Some("--dry-run")),
        ("user create zk app --password-file x", None),
        ("version --no-headers", None),
        ("tls upgrade zk", None),
        ("describe zk", None),
        ("ls", None),
        ("status -o html", None),
        ("exec zk version", None),
    ] {
        assert_eq!(suggestion(line).await.as_deref(), meant, "{line}");
    }
}

#[tokio::test]
async fn habits_from_kubectl_get_a_pointer() {
    for (line, hint) in [
        ("get", "for ensembles: kubectl zk status"),
        ("ls", "for ensembles: kubectl zk status"),
        ("list", "for ensembles: kubectl zk status"),
        ("describe zk", "for ensembles: kubectl zk status"),
        (
            "restart pod/zk-server-2-0",
            "kubectl zk restart NAME --id N",
        ),
        ("delete sts/zk-server-2", "takes the name of an ensemble"),
    ] {
        let outcome = World::default().zk(line).await;
        assert!(outcome.stderr.contains(hint), "{line}: {outcome}");
    }
}
