//! The syntax of `--jvm-flags`. `zkServer.sh` splits the flags at white space and does not interpret quotes.

use crate::ensemble::redact;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::text::Text;
use crate::text::text;

/// The options of the `java` launcher that take their value from the next word.
const TAKE_NEXT_WORD: [&str; 14] = [
    "--add-exports",
    "--add-modules",
    "--add-opens",
    "--add-reads",
    "--class-path",
    "--enable-native-access",
    "--limit-modules",
    "--module-path",
    "--patch-module",
    "--source",
    "--upgrade-module-path",
    "-classpath",
    "-cp",
    "-p",
];

/// Checks that Java will take every word as an option.
///
/// # Errors
/// The first word that would keep a server from starting, or that Java would misread.
pub(crate) fn check(flags: &str) -> Result<(), Text> {
    let mut words = flags.split([' ', '\t', '\n']).filter(|it| !it.is_empty());
    while let Some(word) = words.next() {
        let problem = if TAKE_NEXT_WORD.contains(&word) {
            let value = words.next().filter(|it| !it.starts_with('-'));
            value
                .is_none()
                .then(|| "this option needs a value after it".into())
        } else {
            problem(word)
        };
        if let Some(problem) = problem {
            return Err(text!("{} {}: {}", JVM_FLAGS, redact::flags(word), problem));
        }
    }
    Ok(())
}

fn problem(word: &str) -> Option<Text> {
    if let Some(c) = word.chars().find(|c| c.is_whitespace() || c.is_control()) {
        return Some(
            format!(
                "it contains the invisible character U+{:04X}; separate flags with plain spaces",
                u32::from(c)
            )
            .into(),
        );
    }
    let value = word.split_once('=').map_or("", |(_, value)| value);
    let is_unclosed = |quote| value.starts_with(quote) && value.matches(quote).count() == 1;
    if is_unclosed('"') || is_unclosed('\'') {
        return Some(text!(
            "flags are split at every space, even between quotes; put this flag into a Java argument file, mount it with {}, and pass @FILE",
            POD_TEMPLATE
        ));
    }
    if !word.starts_with(['-', '@']) {
        let bare = word
            .trim_matches(['"', '\''])
            .trim_start_matches(['-', '–', '—', '−', '‑']);
        return Some(if bare.starts_with(['D', 'X']) {
            text!(
                "a flag must begin with a plain hyphen; did you mean -{}?",
                redact::flags(bare)
            )
        } else {
            "Java would take this word for the class to run; begin every flag with a hyphen, and \
             use no space within a flag"
                .into()
        });
    }
    let size = word.strip_prefix("-Djute.maxbuffer=")?;
    let bytes = match ["0x", "0X", "#"]
        .iter()
        .find_map(|it| size.strip_prefix(it))
    {
        Some(hex) => i32::from_str_radix(hex, 16),
        None => size.parse(),
    };
    (!bytes.is_ok_and(i32::is_positive))
        .then(|| {
            "ZooKeeper needs a number of bytes below 2 GiB, without a unit; for 4 MiB, use \
         -Djute.maxbuffer=4194304"
                .to_owned()
        })
        .map(Text::from)
}

/// Joins two lists of flags, without the inherited system properties that `given` sets too.
pub(crate) fn inherit(inherited: &str, given: &str) -> String {
    fn property(flag: &str) -> Option<&str> {
        flag.strip_prefix("-D")?.split('=').next()
    }
    let is_given = |name| {
        given
            .split_whitespace()
            .any(|it| property(it) == Some(name))
    };
    let kept = inherited
        .split_whitespace()
        .filter(|it| !property(it).is_some_and(is_given));
    kept.chain([given])
        .collect::<Vec<_>>()
        .join(" ")
        .trim()
        .to_owned()
}

/// Whether Java reads further flags from a file that this flag names.
pub(crate) fn is_options_file(flag: &str) -> bool {
    flag.starts_with('@') || flag.starts_with("-XX:VMOptionsFile=")
}

/// Whether the name of an environment variable suggests that it holds JVM flags.
pub(crate) fn is_for_java(variable: &str) -> bool {
    variable.contains("JAVA") || variable.contains("JVM")
}

/// Whether a flag may set system properties that it does not name, as a file or an agent can.
pub(crate) fn may_hide_properties(flag: &str) -> bool {
    let plain = ["-D", "-Xm", "-Xss", "-Xlog", "-XX:", "-verbose", "-server"];
    is_options_file(flag) || !plain.iter().any(|prefix| flag.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_given_property_replaces_the_inherited_one() {
        assert_eq!(inherit("-Da=1 -Db=1 -Xss1m", "-Da=2"), "-Db=1 -Xss1m -Da=2");
    }

    #[test]
    fn valid_flags_are_accepted() {
        for flags in [
            "",
            " -Da=$(B)\t-Db=it's\n-Xlog:gc*:file=\"/logs/gc\":time",
            "--add-opens java.base/java.lang=ALL-UNNAMED @/more/flags",
            "-Djute.maxbuffer=0x9fffff",
        ] {
            assert_eq!(check(flags), Ok(()), "{flags}");
        }
    }
}
