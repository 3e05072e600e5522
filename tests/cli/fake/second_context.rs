//! Every command in memory runs with `--context second`, which each command that it suggests must
//! repeat. The flag is then removed from the output, so that other tests need not expect it.

use std::sync::LazyLock;

use regex::Regex;

use crate::fake::command_lines::PROSE;

pub(crate) const FLAG: &str = "--context=second";

/// The start of a command, unlike a program's name in a sentence.
static COMMAND: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"(^ *|[:|&?] |[("`])(kubectl zk|kubectl|helm|flux|oc) ([a-z-]+)"#).unwrap()
});

/// What marks a command that contacts no cluster, or a sentence about one.
const LOCAL: [&str; 7] = [
    "rotate issues one",
    "--help",
    "--dry-run=client",
    "kubectl krew",
    "zk backup show",
    "kubectl does",
    "kubectl finds",
];

/// A command line may choose its own context. On a terminal, the flag would move the line breaks.
/// `rbac` and `backup schedule` look the context up in the real kubeconfig.
pub(crate) fn applies_to(words: &[&str]) -> bool {
    let own = ["--context", "--to-context", "--color", "rbac", "schedule"];
    !words
        .iter()
        .any(|word| own.iter().any(|flag| word.starts_with(flag)))
}

/// Returns the suggested commands that would act on the current context.
pub(crate) fn unscoped_commands(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    for line in text.lines() {
        for start in COMMAND.captures_iter(line) {
            let whole = start.get(0).unwrap();
            let end = COMMAND
                .find_at(line, whole.end())
                .map_or(line.len(), |next| next.start());
            let command = &line[whole.start()..end];
            let only_names_a_verb = &start[1] == "`" && !command.contains(" -n ");
            let is_exempt = only_names_a_verb
                || PROSE.contains(&&start[3])
                || LOCAL.iter().any(|it| command.contains(it));
            let flag = if &start[2] == "helm" {
                " --kube-context second"
            } else {
                " --context second"
            };
            if !is_exempt && !command.split(" -- ").next().unwrap().contains(flag) {
                found.push(command);
            }
        }
    }
    found
}

pub(crate) fn without_flag(text: &str) -> String {
    text.replace(" --context second", "")
        .replace(" --kube-context second", "")
}
