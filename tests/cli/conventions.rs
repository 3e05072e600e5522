//! Holds every verb and subcommand to the same rules. A new one fails here until it has a line in
//! `conventions/commands.txt` and follows the rules for its kind.

mod fixture;
mod hints;
mod output;
mod round_trips;
mod spellings;

use kubectl_zk::testing::Cli;
use kubectl_zk::testing::Exit;
use serde_json::Value;

use crate::conventions::fixture::Effect;
use crate::conventions::fixture::cases;
use crate::conventions::fixture::run_cases;
use crate::fake::World;
use crate::fake::command_lines::has_flag;
use crate::fake::command_lines::program;
use crate::fake::command_lines::runnable_commands;
use crate::fake::second_context::unscoped_commands;

const POD: &str = "pod/zk-server-2-0";

#[track_caller]
fn assert_none(problems: &[String]) {
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn every_command_is_classified() {
    let cases = cases();
    for (path, command) in runnable_commands(program()) {
        let is_listed = cases.iter().any(|it| std::ptr::eq(it.command, command));
        assert!(is_listed, "add `{path}` to conventions/commands.txt");
    }
    for case in cases {
        let only_reads = case.effect != Effect::Changes;
        let has_name = case
            .command
            .get_positionals()
            .any(|it| it.get_id() == "name");
        if only_reads && has_name && !case.command.is_hide_set() {
            assert!(case.line.contains("NAME"), "{}", case.line);
        }
        let line = case
            .line
            .replace("NAME", if only_reads { POD } else { "zk" });
        let line = format!("kubectl-zk {}", line.replace("PATH", "/app"));
        Cli::read(line.split(' ')).expect(&line);
    }
}

#[test]
fn reads_and_dry_runs_write_nothing() {
    run_cases(|zk, case| {
        let mut lines = vec![format!("{} --yes", case.line)];
        if case.effect != Effect::Reads {
            lines.push(format!("{}=server --yes", case.line));
        }
        for line in lines {
            let before = zk.contents();
            zk.ok(&line)?;
            let requests = zk.world.api.applied_changes();
            if !requests.is_empty() || zk.contents() != before {
                return Err(format!("`{line}` wrote something\n{requests}"));
            }
        }
        Ok(())
    });
}

/// Each command fails without its ensemble, with a flag of another verb, and without its rights.
#[test]
fn failures_suggest_commands_for_the_chosen_context() {
    let mut silent = Vec::new();
    run_cases(|zk, case| {
        let line = format!("{} --context second", case.line);
        let mut output = String::new();
        for wrong in [
            line.replace("NAME", "absent"),
            format!("{line} --observers"),
        ] {
            output += &zk.run(&wrong).stderr;
        }
        output += &zk.run_without_rights(&line).stderr;
        if !output.contains(" --context second") {
            silent.push(case.line.clone());
        }
        match &unscoped_commands(&output)[..] {
            [] => Ok(()),
            found => Err(format!("no --context: {found:?}")),
        }
    });
    assert_none(&silent);
}

#[test]
fn a_pod_stands_for_the_ensemble_that_is_read() {
    run_cases(|zk, case| match case.effect {
        Effect::Changes => Ok(()),
        _ => zk.same_output(&case.line, "NAME", POD),
    });
}

/// Other arguments follow the name of `exec` and `znode`, a shell can write, and `status` lists
/// all ensembles without a name.
#[test]
fn the_only_ensemble_is_read_if_the_name_is_omitted() {
    run_cases(|zk, case| {
        let needs_name = ["status", "exec", "znode", "shell", "backup"];
        if case.effect != Effect::Reads || needs_name.iter().any(|it| case.line.starts_with(it)) {
            return Ok(());
        }
        zk.same_output(&case.line, " NAME", "")
    });
}

#[test]
fn a_final_slash_names_the_same_znode() {
    run_cases(|zk, case| zk.same_output(&case.line, "PATH", "PATH/"));
}

fn is_header(line: &str) -> bool {
    let is_title =
        |word: &str| word.starts_with(char::is_uppercase) && !word.contains(char::is_lowercase);
    line.starts_with(char::is_uppercase)
        && line.contains("   ")
        && line.split_whitespace().all(is_title)
}

/// Whether a command prints a table is decided by its output, so none can be overlooked.
#[test]
fn tables_have_no_headers_and_other_formats() {
    let mut tables = 0;
    run_cases(|zk, case| {
        let has_formats = case.command.get_arguments().any(|flag| {
            flag.get_short() == Some('o')
                && flag.get_value_names().is_some_and(|it| it[0] == "FORMAT")
        });
        let formats = ["", "-o wide", "-o custom-columns=ONE:.kind,TWO:.name"];
        let before = tables;
        for format in formats.iter().filter(|it| has_formats || it.is_empty()) {
            let line = format!("{} {format}", case.line);
            let full = zk.run(&line);
            if full.exit != Exit::Success || !full.stdout.lines().any(is_header) {
                continue;
            }
            tables += 1;
            let bare = zk.ok(&format!("{line} --no-headers"))?;
            let row = full.stdout.lines().skip_while(|it| !is_header(it)).nth(1);
            let key = row
                .and_then(|it| it.split_whitespace().next())
                .unwrap_or_default();
            if bare.lines().any(is_header) || !bare.contains(key) {
                return Err(format!("`{line} --no-headers` printed\n{bare}"));
            }
        }
        if before < tables {
            let json = zk.ok(&format!("{} -o json", case.line))?;
            serde_json::from_str::<Value>(&json).map_err(|it| it.to_string())?;
        } else if case.effect == Effect::Reads && has_flag(case.command, "no-headers") {
            return Err("it has --no-headers, but prints no table".to_owned());
        }
        Ok(())
    });
    assert!(30 < tables, "found only {tables} tables");
}

#[tokio::test(start_paused = true)]
async fn the_status_after_a_change_honours_no_headers() {
    let world = World::default();
    for line in ["create zk --no-headers", "restart zk --id 1 --no-headers"] {
        let outcome = world.zk(line).await;
        assert!(outcome.succeeded().stdout.contains("follower"), "{outcome}");
        assert!(!outcome.stdout.lines().any(is_header), "{outcome}");
    }
}

#[tokio::test]
async fn adopt_shows_only_its_own_defaults() {
    let help = World::default().zk("adopt --help").await.stdout;
    assert!(
        !help.contains("8Gi") && help.contains("SOURCE-zk"),
        "{help}"
    );
}
