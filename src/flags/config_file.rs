//! Reads `zoo.cfg` settings from `--config-file`, and reports all problems at once with their line
//! numbers, up to a limit on their number and length.

use std::collections::BTreeMap;
use std::path::Path;

use crate::ensemble::intent::setting;
use crate::ensemble::java_properties;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::text::Text;
use crate::text::ToText as _;
use crate::text::text;

/// After this many problems, the file is probably not a `zoo.cfg`, and the rest is not checked.
const MAX_PROBLEMS: usize = 30;

/// The maximum number of characters shown per problem.
const MAX_MESSAGE: usize = 400;

/// Reads settings from a file, or from standard input for `-`.
///
/// # Errors
/// Fails if the file cannot be read or has invalid lines.
pub(crate) fn read(path: &Path) -> Result<BTreeMap<String, String>, Error> {
    parse_settings(&file_argument::read_text(path)?)
        .map_err(|wrong| invalid_lines_error(&file_argument::display_name(path), &wrong))
}

/// Parses a Java properties file, or returns a message for each line that cannot be used.
fn parse_settings(text: &str) -> Result<BTreeMap<String, String>, Vec<String>> {
    let (mut found, mut wrong) = (BTreeMap::<String, (String, usize)>::new(), Vec::new());
    for (number, line) in java_properties::logical_lines(text) {
        if line.trim().is_empty() {
            continue;
        }
        let mut problem = match parse_line(&line) {
            Ok((key, value)) => {
                let (before, first) = found.entry(key.clone()).or_insert((value.clone(), number));
                if *before == value {
                    continue;
                }
                format!("{key} is {value:?}, and {before:?} in line {first}")
            }
            Err(problem) => problem.unscoped(),
        };
        if let Some((end, _)) = problem.char_indices().nth(MAX_MESSAGE) {
            problem.replace_range(end.., "...");
        }
        wrong.push(format!("line {number}: {problem}"));
        if wrong.len() == MAX_PROBLEMS {
            break;
        }
    }
    if wrong.is_empty() {
        Ok(found
            .into_iter()
            .map(|(key, (value, _))| (key, value))
            .collect())
    } else {
        Err(wrong)
    }
}

fn parse_line(line: &str) -> Result<(String, String), Text> {
    let (key, value) = java_properties::entry(line)?;
    // ZooKeeper trims both.
    let (key, value) = (key.trim(), value.as_deref().map(str::trim));
    setting::check_characters(key, value.unwrap_or_default())?;
    let Some(value) = value else {
        return Err(text!(
            r"{key:?} has no value; write KEY=VALUE, or end the line before it with \ to continue that line"
        ));
    };
    if let Some(c) = value.chars().find(|c| c.is_control() && *c != '\t') {
        return Err(text!(
            r"the value of {key} contains the control character {c:?}; remove it, or write \\ if you meant a backslash"
        ));
    }
    setting::parse([format!("{key}={value}").as_str()]).map_err(|error| error.to_text())?;
    Ok((key.to_owned(), value.to_owned()))
}

fn invalid_lines_error(name: &str, wrong: &[String]) -> Error {
    if let [one] = wrong {
        return Error::new(Kind::Usage, format!("{name}, {one}"));
    }
    let count = wrong.len();
    let at_least = if count == MAX_PROBLEMS {
        "at least "
    } else {
        ""
    };
    let error = Error::new(
        Kind::Usage,
        format!("{at_least}{count} lines of {name} cannot be used"),
    );
    wrong.iter().fold(error, Error::hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_identical_duplicates_are_accepted() {
        let text = "# theirs\ntickTime = 500\n\n! more\nsyncLimit=3\r\nsyncLimit=3\n";
        let settings = parse_settings(text).unwrap();
        let settings: Vec<(&str, &str)> = settings
            .iter()
            .map(|(key, value)| (&**key, &**value))
            .collect();
        assert_eq!(settings, [("syncLimit", "3"), ("tickTime", "500")]);
    }

    #[test]
    fn every_error_names_its_line() {
        let text =
            "tickTime=2000\ndataDir=/x\nserver.1=a:1:2\n\ntickTime=500\nmaxClientCnxns=abc\n";
        let wrong = parse_settings(text).unwrap_err();
        let error = invalid_lines_error("zoo.cfg", &wrong);
        assert_eq!(error.message, "4 lines of zoo.cfg cannot be used");
        assert_eq!(
            error.hints,
            [
                "line 2: dataDir cannot be set: the data is always on the server's own disk; --storage sets its size",
                "line 3: server.1 cannot be set: the members are changed by reconfiguration; see --replicas",
                "line 5: tickTime is \"500\", and \"2000\" in line 1",
                "line 6: maxClientCnxns must be a number, 0 or more, not \"abc\"",
            ]
        );
        let one = invalid_lines_error("zoo.cfg", &parse_settings("\nx").unwrap_err());
        assert_eq!(
            one.message,
            "zoo.cfg, line 2: \"x\" has no value; write KEY=VALUE, or end the line before it with \\ to continue that line"
        );
    }
}
