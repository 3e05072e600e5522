//! Finds the `kubectl zk` commands in a text, and checks them against the plugin's definition
//! without running them.

use std::sync::LazyLock;
use std::sync::Mutex;

use clap::Arg;
use clap::Command;
use clap::error::ContextKind;
use clap::error::ErrorKind;
use kubectl_zk::testing::command;
use regex::Regex;

/// The words after `kubectl zk` that make it the subject of a sentence.
pub(super) const PROSE: [&str; 7] = ["cannot", "created", "does", "has", "is", "manages", "reads"];

static PLACEHOLDER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"[{$…]|\b[A-Z][A-Z_]*\b").unwrap());
static FLAG: LazyLock<Regex> = LazyLock::new(|| Regex::new("[ `(]--([a-z][a-z0-9-]*)").unwrap());
static PROGRAM: LazyLock<Command> = LazyLock::new(command);
static PARSER: LazyLock<Mutex<Command>> =
    LazyLock::new(|| Mutex::new(with_placeholders(command().no_binary_name(true))));

/// Returns the commands below `parent` that need no further subcommand, each with its path.
pub(crate) fn runnable_commands(parent: &Command) -> Vec<(String, &Command)> {
    let mut found = Vec::new();
    for child in parent.get_subcommands() {
        let name = child.get_name();
        if !child.is_subcommand_required_set() {
            found.push((name.to_owned(), child));
        }
        let below = runnable_commands(child).into_iter();
        found.extend(below.map(|(path, it)| (format!("{name} {path}"), it)));
    }
    found
}

/// Returns the innermost command that these words name.
pub(crate) fn command_of<'a>(words: impl IntoIterator<Item = &'a str>) -> &'static Command {
    words.into_iter().fold(program(), |parent, word| {
        parent.find_subcommand(word).unwrap_or(parent)
    })
}

pub(crate) fn program() -> &'static Command {
    &PROGRAM
}

pub(crate) fn has_flag(command: &Command, long: &str) -> bool {
    command
        .get_arguments()
        .any(|it| it.get_long() == Some(long))
}

/// Gives a value to the parser of one flag or argument.
pub(crate) fn parse_value(flag: &Arg, value: &str) -> Result<(), clap::Error> {
    let alone = Arg::new("value")
        .value_parser(flag.get_value_parser().clone())
        .ignore_case(flag.is_ignore_case_set());
    Command::new("flag")
        .arg(alone)
        .try_get_matches_from(["flag", "--", value])
        .map(drop)
}

/// Makes every value parser accept placeholders, and keeps it from reading files.
fn with_placeholders(command: Command) -> Command {
    command.mut_subcommands(with_placeholders).mut_args(|flag| {
        if !flag.get_action().takes_values() {
            return flag;
        }
        let names = flag.get_value_names().unwrap_or_default();
        let is_file = names.iter().any(|it| it == "FILE")
            && flag.get_value_parser().possible_values().is_none();
        let strict = flag.clone();
        flag.value_parser(move |value: &str| {
            if is_file || value.contains("-file=") || PLACEHOLDER.is_match(value) {
                return Ok(());
            }
            parse_value(&strict, value)
        })
    })
}

/// Returns each command in the text that does not parse, with the reason.
pub(crate) fn invalid_commands(text: &str) -> Vec<String> {
    let text = text.replace("\\\n", "");
    let problems = text
        .match_indices("kubectl zk ")
        .filter_map(|(at, program)| {
            let quote = text[..at]
                .chars()
                .next_back()
                .filter(|it| "`\"'".contains(*it));
            let line = up_to_end(&text[at + program.len()..], quote);
            // A quoted command only mentions a verb and its flags, and a template may get more words.
            let may_be_partial = quote.is_some() || line.ends_with(['}', '$', '…']);
            let why = match shlex::split(line) {
                Some(words) => problem(words, may_be_partial)?,
                None => "a quote is not closed".to_owned(),
            };
            Some(format!("kubectl zk {line}: {why}"))
        });
    problems.collect()
}

/// Cuts off what follows a command: the closing quote, a shell operator or more prose.
fn up_to_end(text: &str, closing: Option<char>) -> &str {
    let line = text.lines().next().unwrap_or_default();
    let (mut quote, mut letters) = (None, line.char_indices());
    while let Some((at, letter)) = letters.next() {
        let ends = || {
            "`()|;&<>".contains(letter)
                || [", ", " #", " 2>"]
                    .iter()
                    .any(|it| line[at..].starts_with(it))
        };
        match (quote, letter) {
            (None, _) if closing == Some(letter) || ends() => return &line[..at],
            (None | Some('"'), '\\') => _ = letters.next(),
            (None, '"' | '\'') => quote = Some(letter),
            _ => quote = quote.filter(|it| *it != letter),
        }
    }
    line
}

fn problem(mut words: Vec<String>, may_be_partial: bool) -> Option<String> {
    if PROSE.contains(&words.first()?.as_str()) {
        return None;
    }
    let error = PARSER
        .lock()
        .unwrap()
        .try_get_matches_from_mut(&words)
        .err()?;
    let context = |kind| error.get(kind).map(ToString::to_string).unwrap_or_default();
    let argument = context(ContextKind::InvalidArg);
    let is_fine = match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => true,
        ErrorKind::InvalidSubcommand => {
            PLACEHOLDER.is_match(&context(ContextKind::InvalidSubcommand))
        }
        ErrorKind::MissingRequiredArgument
        | ErrorKind::MissingSubcommand
        | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => may_be_partial,
        ErrorKind::InvalidValue => may_be_partial && context(ContextKind::InvalidValue).is_empty(),
        // Where no value fits, a placeholder stands for further flags.
        ErrorKind::UnknownArgument if argument == "FLAGS" || argument.contains(['{', '$', '…']) =>
        {
            let at = words.iter().rposition(|it| it.starts_with(&argument))?;
            words[at].truncate(argument.find(['{', '$', '…'])?);
            if words[at].trim_matches('-').is_empty() {
                words.remove(at);
            }
            return problem(words, true);
        }
        _ => false,
    };
    (!is_fine).then(|| error.to_string().split("\n\n").next().unwrap().to_owned())
}

/// Returns what cannot be typed of the advice that `ran` printed: commands that do not parse, and
/// flags that belong neither to `ran` nor to a verb that the hint names.
pub(crate) fn invalid_advice(ran: &Command, stdout: &str, stderr: &str) -> Vec<String> {
    // On a terminal, a wrapped message has each command on its own line, without any backticks.
    let stderr = stderr.replace("\n    kubectl zk ", " `kubectl zk ");
    let mut problems = invalid_commands(&stderr);
    if stdout.contains("kubectl zk ") {
        let stdout = stdout.replace("\\\n", "");
        let fixes = stdout
            .lines()
            .filter(|it| it.trim_start().starts_with("kubectl zk "));
        problems.extend(fixes.flat_map(invalid_commands));
    }
    let stderr = stderr.replace("\n  ", " ");
    let hints = stderr.lines().filter(|it| it.starts_with("hint: "));
    for hint in hints.filter(|it| !it.contains("kubectl ") && !it.contains("helm ")) {
        let words: Vec<&str> = hint.split([' ', '`', ',']).collect();
        let named = (0..words.len()).map(|at| command_of(words[at..].iter().copied()));
        let commands: Vec<&Command> = named.collect();
        for flag in FLAG.captures_iter(hint) {
            let has = |command: &Command| has_flag(command, &flag[1]);
            if !has(program()) && !has(ran) && !commands.iter().copied().any(has) {
                problems.push(format!("{} has no --{}: {hint}", ran.get_name(), &flag[1]));
            }
        }
    }
    problems
}
