//! Prints a minimal command line that the parser accepts for each subcommand, positional argument,
//! flag spelling and enumerated value, hidden ones included. `main.py` compiles and runs it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::VecDeque;

use clap::Arg;
use clap::ArgAction;
use clap::Command;
use clap::FromArgMatches as _;
use clap::error::ErrorKind;
use kubectl_zk::testing::Cli;

/// An argument gets the first of these that its parser accepts.
const PLACEHOLDERS: &str = "zk 512Mi 5s 3 /app a=b 10.0.0.0/8 http://localhost @daily pvc/zk \
    ruok json memory=1Gi age10pjfxy8t4w0fwegpwzv68k3pl40zj0wfa2wumynq8lepyhggh9csme3gdv";

/// Values that a parser may accept although neither clap nor the help text lists them.
const KEYWORDS: &str = "table wide json yaml name jsonpath={.a} custom-columns=A:.a true false";

fn main() {
    let mut parser = kubectl_zk::testing::command();
    parser.build();
    let root = parser.clone();
    let globals = root.get_arguments().filter(|it| it.is_global_set());
    let globals: Vec<_> = globals.flat_map(spellings).collect();
    println!("GLOBAL: {}", globals.join(" | "));
    record(&mut parser, &root, "zk", &globals);
}

fn record(parser: &mut Command, command: &Command, path: &str, globals: &[String]) {
    let mut bases = vec![path.to_owned()];
    for argument in command.get_positionals() {
        let count = argument.get_num_args().map_or(1, |it| it.max_values());
        for _ in 0..count.min(2) {
            bases.push(format!(
                "{} {}",
                bases[bases.len() - 1],
                values(argument)[0]
            ));
        }
    }
    let is_own = |it: &&Arg| !it.is_positional() && !it.is_global_set();
    let flags: Vec<_> = command
        .get_arguments()
        .filter(is_own)
        .map(spellings)
        .collect();
    let others = flags.iter().map(|it| it[0].as_str());
    let others: Vec<_> = others
        .filter(|it| parse(parser, &format!("{path} {it}")) != Parsed::Help)
        .collect();

    let mut lines = BTreeMap::<String, Vec<&str>>::new();
    for base in &bases {
        if let Some(line) = complete(parser, base, &others, "") {
            let mut variants = vec![""];
            if lines.is_empty() {
                let accepted = globals
                    .iter()
                    .filter(|it| parse(parser, &format!("{line} {it}")) == Parsed::Valid);
                let accepted: Vec<_> = accepted.map(String::as_str).collect();
                variants.extend(if accepted.len() == globals.len() {
                    vec!["GLOBAL"]
                } else {
                    accepted
                });
            }
            lines.insert(line, variants);
        }
    }
    // A flag can replace a positional argument, as in `diff -f`, and errors then name only the latter.
    bases.extend(others.iter().map(|it| format!("{path} {it}")));
    for flag in flags.iter().flatten() {
        let line = bases
            .iter()
            .find_map(|it| complete(parser, it, &others, flag));
        let line = line.unwrap_or_else(|| panic!("no valid line has `{path} {flag}`"));
        lines.entry(line).or_default().push(flag);
    }
    for (line, variants) in lines {
        let variants = variants.join(" | ");
        println!(
            "{line}: {}",
            if variants.is_empty() {
                "|"
            } else {
                variants.trim()
            }
        );
    }
    for subcommand in command
        .get_subcommands()
        .filter(|it| it.get_name() != "help")
    {
        for name in [subcommand.get_name()]
            .into_iter()
            .chain(subcommand.get_all_aliases())
        {
            record(parser, subcommand, &format!("{path} {name}"), globals);
        }
    }
}

/// Extends `base` by the fewest other flags with which `flag` is accepted.
fn complete(parser: &mut Command, base: &str, others: &[&str], flag: &str) -> Option<String> {
    let mut queue = VecDeque::from([base.to_owned()]);
    while let Some(line) = queue.pop_front() {
        match parse(parser, &format!("{line} {flag}")) {
            Parsed::Valid | Parsed::Help => return Some(line),
            Parsed::Incomplete(missing) if line.matches(" --").count() < 3 => {
                for other in others {
                    if other
                        .split([' ', '='])
                        .next()
                        .is_some_and(|it| missing.contains(it))
                    {
                        queue.push_back(format!("{line} {other}"));
                    }
                }
            }
            _ => {}
        }
    }
    None
}

#[derive(PartialEq)]
enum Parsed {
    Valid,
    Help,
    /// The error message names the missing arguments.
    Incomplete(String),
    Invalid,
}

fn parse(parser: &mut Command, line: &str) -> Parsed {
    let matches = parser.try_get_matches_from_mut(line.split_whitespace());
    let Err(error) = matches.and_then(|it| Cli::from_arg_matches(&it)) else {
        return Parsed::Valid;
    };
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => Parsed::Help,
        ErrorKind::MissingRequiredArgument => Parsed::Incomplete(error.to_string()),
        _ => Parsed::Invalid,
    }
}

/// The ways to write a flag: by each name, with each value, without a value, and repeated.
fn spellings(flag: &Arg) -> Vec<String> {
    let longs = flag
        .get_long()
        .into_iter()
        .chain(flag.get_all_aliases().unwrap_or_default());
    let shorts = flag
        .get_short()
        .into_iter()
        .chain(flag.get_all_short_aliases().unwrap_or_default());
    let names: Vec<_> = longs
        .map(|it| format!("--{it}"))
        .chain(shorts.map(|it| format!("-{it}")))
        .collect();
    let Some(count) = flag.get_num_args().filter(|it| it.takes_values()) else {
        return names;
    };
    let values = values(flag);
    let (name, value) = (&names[0], &values[0]);
    let gap = if flag.is_require_equals_set() {
        '='
    } else {
        ' '
    };
    let first = format!("{name}{gap}{value}");
    let mut found: Vec<_> = values.iter().map(|it| format!("{name}{gap}{it}")).collect();
    found.extend(names[1..].iter().map(|it| format!("{it}{gap}{value}")));
    found.extend((count.min_values() == 0).then(|| name.clone()));
    found.extend((count.max_values() > 1).then(|| format!("{first} {value}")));
    found.extend(
        flag.get_value_delimiter()
            .map(|it| format!("{first}{it}{value}")),
    );
    found
        .extend(matches!(flag.get_action(), ArgAction::Append).then(|| format!("{first} {first}")));
    found
}

/// The values to record: all that clap lists, or else a placeholder and the accepted keywords.
fn values(argument: &Arg) -> Vec<String> {
    let alone = Arg::new("value").value_parser(argument.get_value_parser().clone());
    let mut parser = Command::new("zk").arg(alone);
    let mut accepts = |value: &&str| parser.try_get_matches_from_mut(["zk", "--", value]).is_ok();
    let listed = argument.get_possible_values();
    let help = argument
        .get_help()
        .map(ToString::to_string)
        .unwrap_or_default();
    let mut found: Vec<_> = listed
        .iter()
        .flat_map(|it| it.get_name_and_aliases())
        .filter(&mut accepts)
        .collect();
    if found.is_empty() {
        found.extend(PLACEHOLDERS.split(' ').find(&mut accepts));
        if !accepts(&"zk") && !accepts(&"a=b") {
            let words = help
                .split(|it: char| !it.is_ascii_alphabetic() && it != '-')
                .filter(|it| it.len() > 1);
            let mut words: BTreeSet<_> = words.chain(KEYWORDS.split(' ')).collect();
            words.retain(|it| !found.contains(it));
            found.extend(words.into_iter().filter(accepts));
        }
    }
    assert!(!found.is_empty(), "add a placeholder for {argument}");
    found.into_iter().map(str::to_owned).collect()
}
