//! Words the warnings about valid but risky settings in an intent, and about likely typos.

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::Version;
use crate::ensemble::advisories;
use crate::ensemble::intent::image;
use crate::ensemble::intent::ineffective_settings;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::pod_template::SERVER;
use crate::ensemble::intent::setting;
use crate::ensemble::log_lines::OWN_FILE;
use crate::ensemble::redact;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::EXTERNAL_TRAFFIC_POLICY;
use crate::ensemble::settings::access::NODE_PORTS;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::settings::servers::CPU_LIMIT;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::ensemble::settings::servers::EPHEMERAL;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::LOG_LEVEL;
use crate::ensemble::znode_path::is_below;
use crate::text::Text;
use crate::text::text;

/// Says so if the servers' settings require a login of a scheme that refuses nobody.
pub(crate) fn ineffective_login<'a>(property: impl Fn(&str) -> Option<&'a str>) -> Option<String> {
    let is_true = |key: &str| property(key).is_some_and(|it| it.eq_ignore_ascii_case("true"));
    // ZooKeeper ignores the list if the second setting is on.
    if !is_true("enforce.auth.enabled") || is_true("sessionRequireClientSASLAuth") {
        return None;
    }
    let mut schemes = property("enforce.auth.schemes")?.split(',').map(str::trim);
    let (scheme, why) = schemes.find_map(|it| match it {
        "digest" => Some((it, "ZooKeeper accepts any name and password in that scheme")),
        "ip" => Some((it, "each has an address")),
        _ => None,
    })?;
    Some(format!(
        "enforce.auth.schemes includes {scheme}, so every client can pass, because \
         {why}: require only sasl or x509"
    ))
}

impl Ensemble {
    pub(crate) fn warnings(&self) -> Vec<Text> {
        let size = self.replicas.even_size_warning().into_iter();
        let certificates = self.security.requires_own_sasl().then(|| {
            "besides a login of your JAAS file, a client certificate of `tls client` \
             also admits a client, because the plugin logs in with one"
                .into()
        });
        size.map(Text::from)
            .chain(self.setting_warnings())
            .chain(certificates)
            .chain(self.vulnerabilities().map(Text::from))
            .collect()
    }

    pub(crate) fn vulnerabilities(&self) -> Option<String> {
        advisories::describe(Version::of_image(&self.image)?)
    }

    /// Returns the warnings for which `check` has no rule of their own.
    pub(crate) fn setting_warnings(&self) -> Vec<Text> {
        let mut advice = Vec::new();
        if self.is_ephemeral() {
            advice.push(text!(
                "{} keeps the data in the pods: if all of them are lost at once, the \
                 data is gone, and only a new ensemble can take its place",
                EPHEMERAL
            ));
        }
        let restricts_clients = self.admitted_clients().is_some_and(|it| !it.is_empty());
        if self.is_external()
            && restricts_clients
            && !(self.names_address_ranges() && self.keeps_client_addresses())
        {
            let kind = &self.service.kind;
            advice.push(text!(
                "the NetworkPolicy may keep out the clients of the {kind:?} Service: it needs \
                 their address ranges in {}, and {}",
                ALLOW_FROM,
                EXTERNAL_TRAFFIC_POLICY.set("Local")
            ));
        }
        if image::is_incompatible(&self.image) {
            advice.push(text!(
                "{} is not configured in the way of the official image, and its servers may not \
                 start: use {DEFAULT_IMAGE}",
                self.image
            ));
        }
        if image::is_unpinned(&self.image) {
            advice.push(text!(
                "the image {} can be another release tomorrow, and a server that restarts would \
                 run it: name a release, as in {DEFAULT_IMAGE}",
                self.image
            ));
        }
        if let Some(version) = Version::of_image(&self.image)
            && version < Version(3, 8, 5)
            && self.security.tls.is_on()
        {
            advice.push(text!(
                "ZooKeeper {version} lacks client.certReload, so a new certificate or CA of the \
                 client port may take effect only after a restart: use {}",
                advisories::first_fixed(version)
            ));
        }
        advice.extend(ineffective_settings::find(self));
        for key in self.config.keys().filter(|key| !setting::is_known(key)) {
            advice.push(text!(
                "ZooKeeper 3.9 documents no setting {key}: it will be set as the system property \
                 zookeeper.{key}"
            ));
        }
        if self.log_level.as_deref() == Some("debug") {
            advice.push(text!(
                "with {}, the servers log the hashes of their clients' passwords",
                LOG_LEVEL.set("debug")
            ));
        }
        advice.extend(self.ineffective_values());
        advice.extend(self.likely_typos());
        advice
    }

    /// Returns warnings about values that work in other charts, and do nothing here.
    fn ineffective_values(&self) -> Vec<Text> {
        let mut advice = Vec::new();
        if self.log_level.is_some() && self.jvm_flags.contains(OWN_FILE) {
            advice.push(text!(
                "{} has no effect unless the file of {OWN_FILE} reads ZK_LOG_LEVEL",
                LOG_LEVEL
            ));
        }
        for path in self
            .pod_template
            .iter()
            .flat_map(PodTemplate::server_mounts)
        {
            let is_named = self
                .config
                .values()
                .chain([&self.jvm_flags])
                .any(|it| it.contains(path));
            if is_below(path, "/conf") && !is_named {
                advice.push(text!(
                    "the servers read nothing from {path}: use {} for zoo.cfg, and name a \
                     logging configuration with {OWN_FILE} in {}",
                    CONFIG,
                    JVM_FLAGS
                ));
            }
        }
        let own = self
            .pod_annotations
            .iter()
            .map(|(key, value)| (key, value.as_str()));
        for (key, value) in own.chain(self.pod_template.iter().flat_map(PodTemplate::annotations)) {
            if names_container(key, value) {
                advice.push(text!(
                    "the pod annotation {key} names the container {SERVER}, but each server's has \
                     its own name: remove it, or repeat the key for {SERVER}-server-1, \
                     {SERVER}-server-2 and so on"
                ));
            }
        }
        for (name, port) in &self.routing.node_ports {
            // A dry run does not check the range.
            if !(30000..=32767).contains(&port.get()) {
                advice.push(text!(
                    "most clusters refuse the node port {port}: use 30000 to 32767"
                ));
            }
            if self
                .security
                .tls
                .client_ports()
                .iter()
                .all(|it| it.0 != name)
            {
                advice.push(text!(
                    "in this TLS mode, the Service has no port {name} for {}",
                    NODE_PORTS
                ));
            }
        }
        advice
    }

    /// Returns warnings about values that are passed through unchanged but are probably mistakes.
    fn likely_typos(&self) -> Vec<Text> {
        let mut advice = Vec::new();
        for (key, value) in &self.config {
            let shown = if redact::is_harmless_property(key) {
                value
            } else {
                redact::REDACTED
            };
            if has_comment(value) {
                advice.push(text!(
                    "the value of {key} is all of {shown:?}, because zoo.cfg has no inline \
                     comments: put a comment on a line of its own"
                ));
            } else if is_quoted(value) {
                advice.push(text!(
                    "the quotes in {key}={shown} are part of the value, because zoo.cfg has no \
                     quoting: remove them unless the server needs them"
                ));
            }
        }
        for (flag, value) in self
            .jvm_flags
            .split_whitespace()
            .filter_map(|it| it.split_once('='))
        {
            if is_quoted(value) && !flag.starts_with("-Xlog") {
                advice.push(text!(
                    "the quotes in the value of {flag} are passed to Java as part of it: remove \
                     them unless the server needs them"
                ));
            }
        }
        for (flag, cpu) in [(CPU, &self.cpu), (CPU_LIMIT, &self.cpu_limit)] {
            if let Some(cores @ 100..) = cpu.as_ref().map(Quantity::units) {
                advice.push(text!(
                    "{} is {cores} whole cores for each server: did you mean {cores}m?",
                    flag
                ));
            }
        }
        advice
    }
}

/// Recognises `ad.datadoghq.com/zookeeper.checks`, `co.elastic.logs.zookeeper/enabled` and
/// `kubectl.kubernetes.io/default-container: zookeeper`.
fn names_container(key: &str, value: &str) -> bool {
    let (prefix, name) = key.split_once('/').unwrap_or_default();
    [prefix.rsplit('.').next(), name.split('.').next()].contains(&Some(SERVER))
        && prefix.contains('.')
        || name.contains("container") && value.split(',').any(|it| it == SERVER)
}

fn has_comment(value: &str) -> bool {
    value
        .split_whitespace()
        .any(|word| word.starts_with('#') || ["!", "//"].contains(&word))
}

fn is_quoted(value: &str) -> bool {
    const QUOTES: [char; 7] = ['"', '\'', '“', '”', '„', '‘', '’'];
    value
        .strip_prefix(QUOTES)
        .is_some_and(|rest| rest.ends_with(QUOTES))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_that_names_no_release() {
        let warns = |image: &str| {
            let usual = Ensemble::new("zk".parse().unwrap());
            let image = image.to_owned();
            !Ensemble { image, ..usual }.setting_warnings().is_empty()
        };
        assert!(warns("zookeeper") && warns("host:5000/zookeeper:latest"));
        assert!(!warns("zookeeper:3.9.5") && !warns("zookeeper@sha256:0a"));
    }
}
