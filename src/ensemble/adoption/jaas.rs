//! Reads and writes sections of a JAAS configuration file (`javax.security.auth.login.Configuration`).
//! An adoption takes the source's SASL users and passwords from it.

use std::collections::BTreeMap;

use regex::Regex;

/// Matches a comment, a quoted string, a word or a punctuation mark.
const TOKEN: &str = r#"(?s)//[^\n]*|/\*.*?\*/|"(?:[^"\\]|\\.)*"|[^\s{};="]+|[{};=]"#;

/// The login modules of one section, and their options, which include passwords.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct JaasSection {
    pub(crate) modules: Vec<String>,
    pub(crate) options: BTreeMap<String, String>,
}

/// Returns the sections by name, or `None` if the text is malformed.
pub(crate) fn parse_jaas(text: &str) -> Option<BTreeMap<String, JaasSection>> {
    let pattern = Regex::new(TOKEN).ok()?;
    let tokens: Vec<&str> = pattern
        .find_iter(text)
        .map(|it| it.as_str())
        .filter(|it| !it.starts_with("//") && !it.starts_with("/*"))
        .collect();
    let mut sections: BTreeMap<String, JaasSection> = BTreeMap::new();
    let mut rest = &tokens[..];
    while let [name, "{", body @ ..] = rest {
        let (body, after) = body.split_at(body.iter().position(|it| *it == "}")?);
        let section = sections.entry(unquote(name)).or_default();
        for entry in body.split(|it| *it == ";").filter(|it| !it.is_empty()) {
            let [module, _control_flag, options @ ..] = entry else {
                return None;
            };
            section.modules.push(unquote(module));
            for option in options.chunks(3) {
                let [key, "=", value] = option else {
                    return None;
                };
                section.options.insert(unquote(key), unquote(value));
            }
        }
        rest = after.strip_prefix(&["}", ";"])?;
    }
    rest.is_empty().then_some(sections)
}

fn unquote(token: &str) -> String {
    let mut characters = token
        .strip_prefix('"')
        .and_then(|it| it.strip_suffix('"'))
        .unwrap_or(token)
        .chars();
    std::iter::from_fn(|| match characters.next()? {
        '\\' => characters.next().map(|escaped| match escaped {
            'a' => '\u{7}',
            'b' => '\u{8}',
            'f' => '\u{c}',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\u{b}',
            other => other,
        }),
        other => Some(other),
    })
    .collect()
}

impl JaasSection {
    pub(crate) fn uses_kerberos(&self) -> bool {
        self.modules.iter().any(|it| it.contains("Krb5"))
    }

    /// Returns the passwords by user name.
    pub(crate) fn users(&self) -> BTreeMap<String, String> {
        self.options
            .iter()
            .filter_map(|(key, password)| {
                Some((key.strip_prefix("user_")?.to_owned(), password.clone()))
            })
            .collect()
    }

    /// Formats the options as a section for DIGEST-MD5.
    pub(crate) fn to_digest_section(&self, name: &str) -> String {
        let quote = |text: &str| {
            text.replace('\\', r"\\")
                .replace('"', "\\\"")
                .replace('\n', r"\n")
                .replace('\r', r"\r")
        };
        let options: Vec<String> = self
            .options
            .iter()
            .map(|(key, value)| format!("\"{}\"=\"{}\"", quote(key), quote(value)))
            .collect();
        format!(
            "{name} {{\n  org.apache.zookeeper.server.auth.DigestLoginModule required {};\n}};\n",
            options.join(" ")
        )
    }
}
