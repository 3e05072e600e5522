//! A file with settings of `zoo.cfg` (`--config-file`): all that is wrong with it at once, each with its line. Must not know
//! which settings there are.

use std::collections::BTreeMap;
use std::path::Path;

use crate::ensemble::intent::setting;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file;

/// The settings of a file; of standard input for `-`.
///
/// # Errors
/// It cannot be read; the lines that cannot be used.
pub(crate) fn read(path: &Path) -> Result<BTreeMap<String, String>, Error> {
    settings(&file::text(path)?).map_err(|wrong| unusable(&file::name(path), &wrong))
}

/// A file of Java properties, as far as it is one line for each: or what is wrong, a line for each.
fn settings(text: &str) -> Result<BTreeMap<String, String>, Vec<String>> {
    let lines = text.lines().map(str::trim).zip(1..);
    let lines = lines.filter(|(line, _)| !line.is_empty() && !line.starts_with(['#', '!']));
    let (mut found, mut wrong) = (BTreeMap::<String, (String, i32)>::new(), Vec::new());
    for (line, number) in lines {
        match setting::parse([line]) {
            Ok(one) => one.into_iter().for_each(|(key, value)| {
                match found.get(&key).filter(|(before, _)| *before != value) {
                    Some((before, first)) => wrong.push(format!(
                        "line {number}: {key} is {value:?}, and {before:?} in line {first}"
                    )),
                    None => drop(found.insert(key, (value, number))),
                }
            }),
            Err(error) => wrong.push(format!("line {number}: {error}")),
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

fn unusable(name: &str, wrong: &[String]) -> Error {
    if let [one] = wrong {
        return Error::new(Kind::Usage, format!("{name}, {one}"));
    }
    let count = wrong.len();
    let error = Error::new(
        Kind::Usage,
        format!("{count} lines of {name} cannot be used"),
    );
    wrong.iter().fold(error, Error::hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_of_somebody() {
        let text = "# theirs\ntickTime = 500\n\n! more\nsyncLimit=3\r\nsyncLimit=3\n";
        let settings = settings(text).unwrap();
        let settings: Vec<(&str, &str)> = settings
            .iter()
            .map(|(key, value)| (&**key, &**value))
            .collect();
        assert_eq!(settings, [("syncLimit", "3"), ("tickTime", "500")]);
    }

    #[test]
    fn all_that_is_wrong_with_its_line() {
        let text =
            "tickTime=2000\ndataDir=/x\nserver.1=a:1:2\n\ntickTime=500\nmaxClientCnxns=abc\n";
        let wrong = settings(text).unwrap_err();
        let error = unusable("zoo.cfg", &wrong);
        assert_eq!(error.to_string(), "4 lines of zoo.cfg cannot be used");
        assert_eq!(
            error.hints,
            [
                "line 2: dataDir cannot be set: the data is always on the server's own disk; --storage sets its size",
                "line 3: server.1 cannot be set: the members are changed by reconfiguration; see --replicas",
                "line 5: tickTime is \"500\", and \"2000\" in line 1",
                "line 6: maxClientCnxns must be a number, 0 or more, not \"abc\"",
            ]
        );
        let one = unusable("zoo.cfg", &settings("\nx").unwrap_err());
        assert_eq!(
            one.to_string(),
            "zoo.cfg, line 2: \"x\" is not a setting: KEY=VALUE, on one line"
        );
    }
}
