//! The simulated user's shell: fills in placeholders, runs one command and answers its prompts.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

use crate::search::actor::Actor;
use crate::search::actor::Ended;
use crate::search::incidents::changes::Scene;
use crate::search::incidents::changes::copy;
use crate::search::incidents::kubectl;
use crate::search::platform::demands;
use crate::search::world::Shared;
use crate::search::world::World;

pub(super) static PROMPT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\(y/N\): |type the ensemble's name: ").unwrap());
static ESCAPE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\x1b\[[0-9;?]*[A-Za-z]|\r").unwrap());

/// Runs a command as if `folder` were the working directory.
pub(super) fn run(scene: &mut Scene, folder: &Path, command: &str) -> Ended {
    let words = shlex::split(command).unwrap_or_default();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let result = match &words[..] {
        ["kubectl", "zk", rest @ ..] => match with_files(scene, folder, rest) {
            Some(words) => return plugin(&mut scene.world, &words),
            None => Err("the user has no such file".to_owned()),
        },
        ["kubectl", rest @ ..] => kubectl::run(&mut scene.world.store, rest),
        _ => Err("this is no kubectl command".to_owned()),
    };
    scene.world.prepare(|_| ());
    Ended {
        code: Some(result.is_err().into()),
        said: result
            .err()
            .map(|it| format!("error: {it}\n"))
            .or(words
                .contains(&"--interactive")
                .then(|| "Do you want to continue? (y/N): \n".to_owned()))
            .unwrap_or_default(),
    }
}

fn with_files(scene: &mut Scene, folder: &Path, words: &[&str]) -> Option<Vec<String>> {
    let has = |flags: &[&str]| flags.iter().any(|it| words.contains(it));
    let more: &[&str] = match words[0] {
        "backup" if !has(&["-o", "--file", ".", "FOLDER", "verify"]) => &["-o", "FILE"],
        "restore" | "repair"
            if has(&["--from", "--quorum", "--data"]) && !has(&["--save-to", "--no-backup"]) =>
        {
            &["--save-to", "."]
        }
        _ => &[],
    };
    let mut filled = vec![words[0].to_owned()];
    for pair in [words, more].concat().windows(2) {
        let word = match (pair[0], pair[1]) {
            ("-f", _) => scene.file.clone()?,
            ("--from" | "verify", "FILE") => scene.backup.clone()?,
            ("--pod-template", "FILE") => {
                let file = folder.join("template.json");
                fs::write(&file, r#"{"spec": {"serviceAccountName": "keeper"}}"#).unwrap();
                file
            }
            (_, "IMAGE") => "localhost/zookeeper:3.9.7".into(),
            // The ensemble was created with the default flags.
            (_, "FLAGS") => continue,
            (_, "CPU") => "2".into(),
            ("--storage", "SIZE") => "4Gi".into(),
            ("--memory", "SIZE") => "768Mi".into(),
            ("--storage-class", "NAME") => "fast".into(),
            ("--image-pull-secret", "NAME") => demands::SECRET.into(),
            ("--pod-label" | "--pod-annotation", "KEY=VALUE") => "team=a".into(),
            (_, "." | "FOLDER") => folder.to_owned(),
            ("--from" | "--save-to", name) => folder.join(name),
            ("-o" | "--file", name) if words[0] == "backup" => {
                let fresh = format!("{}.tgz", scene.world.disks.acknowledged);
                scene
                    .backup
                    .insert(folder.join(name.replace("FILE", &fresh)))
                    .clone()
            }
            (_, word) => word.into(),
        };
        filled.push(word.display().to_string());
    }
    Some(filled)
}

/// What remains visible of output that redraws its progress.
fn screen(output: &str) -> String {
    let (mut screen, mut start) = (String::new(), 0);
    for escape in ESCAPE.find_iter(output) {
        screen += &output[start..escape.start()];
        start = escape.end();
        if let Some(up) = escape.as_str().strip_suffix('A') {
            let kept = screen.rmatch_indices('\n').nth(up[2..].parse().unwrap());
            screen.truncate(kept.map_or(0, |(at, _)| at + 1));
        }
    }
    screen + &output[start..]
}

/// Answers must be queued before their questions are known, so a wrong guess is tried again on
/// another copy of the world.
fn plugin(world: &mut World, words: &[String]) -> Ended {
    let mut answers = vec!["y"; 9];
    loop {
        let shared = Shared::new(copy(world));
        let mut actor = Actor::on_terminal(&shared, words, &answers);
        actor.go(usize::MAX);
        let Ended { code, said } = actor.ended.take().unwrap();
        let said = screen(&said);
        let mut questions = PROMPT.find_iter(&said).zip(&answers);
        let Some(wrong) =
            questions.position(|(it, answer)| it.as_str().contains("name") && *answer == "y")
        else {
            *world = copy(&shared.lock());
            let said = PROMPT.replace_all(&said, "$0\n").into_owned();
            return Ended { code, said };
        };
        answers[wrong] = "zk";
    }
}
