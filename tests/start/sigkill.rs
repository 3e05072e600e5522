//! The script recovers from a kill at any command of a bootstrap, a join or a restart.

use std::collections::HashSet;
use std::fs;

use crate::defaults::plain;
use crate::pod::Pod;
use crate::standalone::standalone;

/// Sourced by bash before the script: copies the disk before every command, subshells included. A kill runs no trap, so that is
/// all that it would leave. A copy counts once it has its mark. `HOOKED` selects a script that the start script runs.
/// Unless `CASES` is `all`, it skips the commands that cannot write.
const HOOK: &str = r#"
[[ $0 == "${HOOKED:-$0}" ]] || return 0
unset BASH_ENV
copies=0
step() {
  case $CASES:$BASH_COMMAND in
    all:* | *'>'*) ;;
    :'[['* | :'(('* | :'local '* | :'read '* | :return* | :continue) return 0 ;;
    *) [[ ${BASH_COMMAND%% *} != *=* || $BASH_COMMAND == *' '* ]] || return 0 ;;
  esac
  local copy=$COPIES/line-${BASH_LINENO[0]}-$BASHPID-$((++copies))
  cp --archive "$ZK_DATA" "$copy" && : >"$copy.whole" || : >"$COPIES/failed"
}
set -o functrace
trap step DEBUG
"#;

/// Runs the script, then calls `check` with each intermediate disk state and its label.
pub(crate) fn with_each_disk(mut pod: Pod, check: impl Fn(&Pod, &str)) {
    let copies = pod.root().join("copies");
    fs::create_dir(&copies).unwrap();
    pod.mount("hook", HOOK);
    let hook = pod.root().join("hook");
    pod.set("BASH_ENV", hook.to_str().unwrap());
    pod.set("CASES", &std::env::var("CASES").unwrap_or_default());
    pod.set("COPIES", copies.to_str().unwrap());
    pod.starts();
    pod.unset("BASH_ENV");
    assert!(!copies.join("failed").exists(), "a copy failed");
    let names = fs::read_dir(&copies).unwrap();
    let names = names.map(|it| it.unwrap().file_name().into_string().unwrap());
    let names: Vec<String> = names.collect();
    let (mut seen, mut commands) = (HashSet::new(), 0);
    for moment in names.iter().filter_map(|it| it.strip_suffix(".whole")) {
        fs::remove_dir_all(pod.path("")).unwrap();
        fs::rename(copies.join(moment), pod.path("")).unwrap();
        if seen.insert(pod.disk()) {
            check(&pod, moment);
        }
        commands += 1;
    }
    let disks = seen.len();
    // With `HOOKED`, the hook follows only the shorter script that runs behind the start script.
    let least = if pod.env.contains_key("HOOKED") {
        (20, 3)
    } else {
        (60, 4)
    };
    assert!(
        least.0 < commands && least.1 < disks,
        "{commands} commands, {disks} disks: is the hook alive?"
    );
}

/// Asserts that a rerun after any kill leaves the same disk as an uninterrupted run.
pub(crate) fn survives_every_kill(pod: fn() -> Pod) {
    let uninterrupted = pod();
    uninterrupted.starts();
    with_each_disk(pod(), |victim, moment| {
        victim.starts();
        assert_eq!(victim.disk(), uninterrupted.disk(), "killed at {moment}");
    });
}

/// Asserts that a server killed during bootstrap only joins once the ensemble is sealed.
fn never_founds_after_the_seal(pod: fn() -> Pod) {
    with_each_disk(pod(), |victim, moment| {
        victim.seal();
        victim.starts();
        assert!(!victim.has("initialize"), "killed at {moment}");
        let observer = "server.1=10.96.0.1:2888:3888:observer\n";
        assert!(victim.list().contains(observer), "killed at {moment}");
    });
}

/// A member of three whose Services were all recreated, and which went down with a proposed member
/// list.
pub(crate) fn member() -> Pod {
    let mut pod = Pod::new();
    pod.claims();
    let list = (1..=3).map(|number| {
        format!("server.{number}=10.96.0.{number}:2888:3888:participant;0.0.0.0:2181\n")
    });
    let list = list.collect::<String>();
    pod.activates("100000000", &list);
    pod.activates("200000003", &list);
    pod.write("conf/zoo.cfg.dynamic.next", &list);
    for number in 1..=3 {
        pod.service(number, &format!("10.96.7.{number}"));
    }
    pod
}

/// A member that was removed and comes back, with what an attack would leave it.
fn removed() -> Pod {
    let pod = Pod::new();
    pod.claims();
    pod.activates("100000005", "server.2=10.96.0.2:2888:3888:participant;2181\nserver.3=10.96.0.3:2888:3888:participant;2181");
    pod.write("initialize", "");
    pod
}

#[test]
fn at_every_command_of_founding() {
    survives_every_kill(Pod::new);
}

#[test]
fn at_every_command_of_founding_by_the_environment_alone() {
    survives_every_kill(plain);
}

#[test]
fn at_every_command_of_a_standalone_start() {
    survives_every_kill(standalone);
}

#[test]
fn at_every_command_of_joining() {
    survives_every_kill(removed);
}

#[test]
fn at_every_command_of_a_restart() {
    survives_every_kill(member);
}

#[test]
fn while_founding_and_sealed_by_the_others() {
    never_founds_after_the_seal(Pod::new);
    never_founds_after_the_seal(plain);
}

#[test]
fn partially_written_files_are_replaced() {
    let pod = member();
    for name in [
        "conf/zoo.cfg.new",
        "conf/zoo.cfg.dynamic.200000003.new",
        "conf/zoo.cfg.dynamic.next.new",
        "conf/spare",
    ] {
        pod.write(name, "half");
    }
    pod.starts();
    let whole = member();
    whole.starts();
    assert_eq!(pod.disk(), whole.disk());
    assert_eq!(fs::metadata(pod.path("conf/spare")).unwrap().len(), 16384);
}
