//! The settings that a server runs with, and those that its next pod would get. Both can differ
//! from the intent: during an update, after a sync from Git, or after a manual edit.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::log_lines;
use crate::ensemble::log_lines::Level;
use crate::ensemble::log_lines::LogLine;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::settings::servers::LOG_LEVEL;
use crate::text::Text;
use crate::text::text;

/// What a pod or a pod template passes to its server.
#[derive(Clone, Debug, Default)]
pub(crate) struct Launch {
    /// The name of the ConfigMap with `zoo.cfg`.
    pub(crate) config_map: String,
    /// The value of `--jvm-flags`.
    pub(crate) jvm_flags: String,
    /// The flags in variables that the plugin never sets, which Java reads before and after those.
    pub(crate) other_flags: [String; 2],
    /// The references to ConfigMaps and Secrets that may give Java further flags, as JSON.
    pub(crate) references: BTreeSet<String>,
    pub(crate) has_config_directory: bool,
    pub(crate) has_seal_variable: bool,
    pub(crate) log_level: Level,
    pub(crate) heap_mebibytes: Option<u32>,
    /// The Secret of `--tls-secret`.
    pub(crate) tls_secret: Option<String>,
    pub(crate) security: ServerSecurity,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Launches {
    /// The pods and the StatefulSets, by name.
    pub(crate) by_object: BTreeMap<String, Launch>,
    /// The text of `zoo.cfg`, by the name of its ConfigMap.
    pub(crate) configs: BTreeMap<String, String>,
    /// The ConfigMaps whose `logback.xml` is of a release that lets `--log-level` hide lines.
    pub(crate) with_earlier_logback: BTreeSet<String>,
}

impl Launches {
    /// Names the setting that may keep a line out of a pod's log, so that its absence proves nothing.
    pub(crate) fn setting_that_hides(&self, pod: &str, line: &LogLine) -> Option<Text> {
        let launch = self.by_object.get(pod)?;
        if launch
            .all_flags(&launch.jvm_flags)
            .contains(log_lines::OWN_FILE)
        {
            return Some(log_lines::OWN_FILE.into());
        }
        let was_kept = launch.security.has_sasl && line.loggers == log_lines::SERVER;
        let is_earlier = self.with_earlier_logback.contains(&launch.config_map);
        (is_earlier && line.level < launch.log_level && !was_kept).then(|| {
            text!(
                "{}, with the scripts of an earlier plugin version,",
                LOG_LEVEL
            )
        })
    }
}

impl Launch {
    /// Returns all flags in the order in which Java reads them, if `--jvm-flags` is `own`.
    pub(crate) fn all_flags(&self, own: &str) -> String {
        let [before, after] = &self.other_flags;
        format!("{before} {own} {after}").trim().to_owned()
    }
}
