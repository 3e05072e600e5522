//! Builds the ConfigMaps of the desired state (intent), the servers' configuration and the seal. It
//! renders `zoo.cfg`, embeds the start scripts and `logback.xml`, and names the configuration's
//! ConfigMap after their hash.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use ring::digest;
use ring::digest::SHA256;

use crate::ensemble::Ensemble;
use crate::ensemble::formatting::hex;
use crate::ensemble::intent::labels;
use crate::ensemble::java_properties;
use crate::ensemble::ownership::HASH_DIGITS;
use crate::ensemble::store::BEFORE;
use crate::ensemble::store::INTENT;

/// The servers' start script.
pub(crate) const START_SCRIPT: &str = include_str!("files/start.sh");

/// The script that the start script runs for a server with TLS or SASL.
pub(crate) const SECURE_SCRIPT: &str = include_str!("files/secure.sh");

/// The functions that the secure script sources for a server with TLS.
const TLS_SCRIPTS: [(&str, &str); 2] = [
    ("pem", include_str!("files/pem.sh")),
    ("handshake", include_str!("files/handshake.sh")),
];

/// The logging configuration, which suppresses probe requests.
const LOGBACK: &str = include_str!("files/logback.xml");

/// Builds the ConfigMap with the current intent and, if given, the previous one.
pub(crate) fn intent(ensemble: &Ensemble, before: Option<&Ensemble>) -> ConfigMap {
    let text = |ensemble| serde_json::to_string_pretty(ensemble).unwrap_or_default() + "\n";
    let before = before.map(|before| (BEFORE.to_owned(), text(before)));
    let now = (INTENT.to_owned(), text(ensemble));
    config_map(
        labels::tracked_metadata(
            ensemble,
            ensemble.name.intent(),
            labels::versioned(ensemble),
        ),
        [now].into_iter().chain(before).collect(),
    )
}

/// Sets the [`CHANGE`](labels::CHANGE) annotation of the intent to the serialised announcement.
pub(crate) fn with_announcement(mut intent: ConfigMap, change: &str) -> ConfigMap {
    let annotations = intent.metadata.annotations.get_or_insert_default();
    annotations.insert(labels::CHANGE.to_owned(), change.to_owned());
    intent
}

/// Builds the immutable ConfigMap with the servers' configuration. Different content gets a
/// different name, so it reaches a server only when that server is switched to it.
pub(crate) fn config(ensemble: &Ensemble) -> ConfigMap {
    let data = match ensemble.kept_config() {
        Some(kept) => kept.files.clone(),
        None => files(ensemble),
    };
    let name = ensemble.name.config_prefix() + &hash(&data);
    ConfigMap {
        immutable: Some(true),
        ..config_map(
            labels::applied_metadata(ensemble, name, labels::common(&ensemble.name)),
            data,
        )
    }
}

fn files(ensemble: &Ensemble) -> BTreeMap<String, String> {
    let mut scripts = vec![("start", START_SCRIPT)];
    if ensemble.security.needs_secrets() {
        scripts.push(("secure", SECURE_SCRIPT));
    }
    if ensemble.security.stage().is_on() {
        scripts.extend(TLS_SCRIPTS);
    }
    let mut files = embed(&scripts);
    files.insert("zoo.cfg".to_owned(), zoo_cfg(ensemble));
    files.insert("logback.xml".to_owned(), LOGBACK.to_owned());
    files
}

/// Leaves out the comments and empty lines of each script, so that correcting one restarts nothing.
pub(crate) fn embed(scripts: &[(&str, &str)]) -> BTreeMap<String, String> {
    let is_code =
        |line: &&str| line.starts_with("#!") || line.trim_start().starts_with(|it| it != '#');
    let code = |text: &str| text.split_inclusive('\n').filter(is_code).collect();
    scripts
        .iter()
        .map(|(name, text)| ((*name).to_owned(), code(text)))
        .collect()
}

/// Builds the seal. Once it exists, servers only join the ensemble and never bootstrap it.
pub(crate) fn seal(ensemble: &Ensemble) -> ConfigMap {
    let name = &ensemble.name;
    let text = "This ensemble has had a quorum. Never delete this: without it a server that lost its disk would vote with an empty memory.\n";
    config_map(
        labels::tracked_metadata(ensemble, name.seal(), labels::common(name)),
        [("founded".to_owned(), text.to_owned())].into(),
    )
}

/// Renders the defaults, overridden by the user's settings. The start script adds the fixed
/// settings.
fn zoo_cfg(ensemble: &Ensemble) -> String {
    let mut text = String::new();
    let mut settings = ensemble.security.default_keys();
    settings.retain(|key, _| ensemble.property(key).is_none());
    settings.extend(ensemble.effective_config());
    settings.extend(ensemble.security.fixed_keys());
    for (key, value) in settings {
        let _ = writeln!(text, "{key}={}", java_properties::escape(&value));
    }
    text
}

/// Whether the content of a configuration ConfigMap does not match the hash in its name.
pub(crate) fn has_hash_mismatch(map: &ConfigMap) -> bool {
    let name = map.metadata.name.as_deref().unwrap_or_default();
    let digits = name.rsplit_once("-config-").map(|(_, digits)| digits);
    let is_hash = |it: &str| it.len() == HASH_DIGITS && it.bytes().all(|it| it.is_ascii_hexdigit());
    let files = map.data.as_ref().filter(|it| it.contains_key("zoo.cfg"));
    digits
        .zip(files)
        .is_some_and(|(digits, files)| is_hash(digits) && digits != hash(files))
}

fn hash(data: &BTreeMap<String, String>) -> String {
    let mut hasher = digest::Context::new(&SHA256);
    for part in data.iter().flat_map(|(name, text)| [name, text]) {
        hasher.update(&part.len().to_be_bytes());
        hasher.update(part.as_bytes());
    }
    hex(hasher.finish().as_ref())[..HASH_DIGITS].to_owned()
}

fn config_map(metadata: ObjectMeta, data: BTreeMap<String, String>) -> ConfigMap {
    ConfigMap {
        metadata,
        data: Some(data),
        ..ConfigMap::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::intent::setting;
    use crate::ensemble::log_lines;
    use crate::ensemble::log_lines::Level;
    use crate::ensemble::rejection::REASONS;
    use crate::ensemble::rejection::Reason;

    fn ensemble() -> Ensemble {
        Ensemble::new("zk".parse().unwrap())
    }

    #[test]
    fn another_configuration_has_another_name() {
        let other = Ensemble {
            config: [("tickTime".to_owned(), "500".to_owned())].into(),
            ..ensemble()
        };
        assert_ne!(
            config(&ensemble()).metadata.name,
            config(&other).metadata.name
        );
        assert_eq!(
            config(&ensemble()),
            config(&Ensemble {
                memory: "2Gi".parse().unwrap(),
                ..ensemble()
            })
        );
    }

    #[test]
    fn the_intent_is_read_back() {
        let data = intent(&ensemble(), None).data.unwrap();
        assert_eq!(
            serde_json::from_str::<Ensemble>(&data[INTENT]).unwrap(),
            ensemble()
        );
    }

    #[test]
    fn the_image_has_the_same_defaults() {
        let mut ensemble = ensemble();
        ensemble.defaults.safeguards = true;
        assert_eq!(zoo_cfg(&ensemble), include_str!("../../image/zoo.cfg"));
    }

    #[test]
    fn the_base_has_no_key_that_is_fixed() {
        let text = zoo_cfg(&ensemble());
        assert!(text.contains("tickTime=2000\n"));
        let settings = setting::parse(text.lines());
        assert!(settings.is_ok(), "{settings:?}");
    }

    /// Returns the least level that a logger prints at every `--log-level`.
    fn kept_level(logger: &str) -> Level {
        let attribute = format!(r#"<logger name="org.apache.zookeeper.server.{logger}" level=""#);
        match LOGBACK.split_once(&attribute) {
            Some((_, rest)) if rest.starts_with(log_lines::KEEPS_LINES) => Level::Info,
            Some((_, rest)) if rest.starts_with("${KEEP_WARN}") || rest.starts_with("WARN") => {
                Level::Warn
            }
            _ => logger
                .rsplit_once('.')
                .map_or(Level::Error, |(package, _)| kept_level(package)),
        }
    }

    #[test]
    fn every_line_that_a_rule_reads_stays_on() {
        let of_rejections = REASONS.iter().filter_map(Reason::line);
        for line in log_lines::ALL.iter().copied().chain(of_rejections) {
            for logger in line.loggers {
                assert!(kept_level(logger) <= line.level, "{line:?}");
            }
        }
    }
}
