//! The defaults of new ensembles that earlier releases did not have. An ensemble records them when
//! it is created, so upgrading the plugin never changes its servers.
//! They cover `syncLimit`, the commit processor, the CPU request and the provider of `--metrics`.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::intent::protection;
use crate::ensemble::intent::recorded_defaults::RecordedDefaults;
use crate::ensemble::intent::setting;
use crate::ensemble::settings::servers::default_cpu;

const SYNC_LIMIT: &str = "syncLimit";

const READ_THREADS: &str = "commitProcessor.numWorkerThreads";

const SETTINGS: [(&str, &str); 3] = [
    // Sessions with a timeout of 10 seconds survive the loss of the leader's node.
    (SYNC_LIMIT, "2"),
    // One thread applies up to 100 committed writes and then answers reads. This saves thread
    // switches, and does not change when a write reaches the disk.
    (READ_THREADS, "0"),
    ("commitProcessor.maxCommitBatchSize", "100"),
];

/// The shortest tick, in milliseconds, at which two ticks outlast a pause of two seconds.
const MIN_TICK_TIME: u64 = 2000;

/// From this CPU request, a server keeps ZooKeeper's thread pool and serves reads on many cores.
const MANY_CORES: i128 = 4;

pub(crate) const METRICS_PROVIDER: &str = "metricsProvider.className";

/// ZooKeeper's built-in provider, which serves `mntr` but opens no port.
const BUILT_IN_PROVIDER: &str = "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider";

/// Returns the settings that the ensemble would have if it were created now, except for those whose
/// value the user chose.
pub(crate) fn missing_settings(ensemble: &Ensemble) -> Vec<(&'static str, &'static str)> {
    let recorded = &ensemble.defaults.config;
    SETTINGS
        .into_iter()
        .filter(|(key, _)| applies(key, ensemble) && !recorded.contains_key(*key))
        .collect()
}

/// Whether the default for this key suits the user's own settings.
fn applies(key: &str, ensemble: &Ensemble) -> bool {
    let suits = match key {
        SYNC_LIMIT => {
            let tick_time = ensemble.config.get("tickTime");
            tick_time.is_none_or(|it| it.parse().is_ok_and(|it: u64| MIN_TICK_TIME <= it))
        }
        READ_THREADS => {
            let request = ensemble.cpu.as_ref().or(ensemble.cpu_limit.as_ref());
            request.is_none_or(|it| it.units() < MANY_CORES)
        }
        _ => true,
    };
    // `zoo.cfg` always has a whitelist, which overrides a system property.
    suits && (key == protection::WHITELIST || ensemble.property(key).is_none())
}

impl Ensemble {
    /// Returns the settings to which `create` applies its flags.
    pub(crate) fn recommended(name: EnsembleName) -> Self {
        let mut ensemble = Self::new(name);
        ensemble.metrics_disabled = true;
        ensemble.defaults = RecordedDefaults {
            cpu: Some(default_cpu()),
            config: SETTINGS
                .map(|(key, value)| (key.to_owned(), value.to_owned()))
                .into(),
            least_init_millis: None,
            safeguards: true,
        };
        ensemble
    }

    /// Returns the CPU request in the pod template. With only a limit there is none, because
    /// Kubernetes then requests the limit.
    pub(crate) fn cpu_request(&self) -> Option<&Quantity> {
        let default = self.defaults.cpu.as_ref();
        self.cpu
            .as_ref()
            .or(default.filter(|_| self.cpu_limit.is_none()))
    }

    /// Replaces the CPU request, including the default one.
    pub(crate) fn set_cpu_request(&mut self, request: Option<Quantity>) {
        self.cpu = request;
        self.defaults.cpu = None;
    }

    /// Returns the `zoo.cfg` settings that users can change: the defaults of all releases, those of
    /// this ensemble, and the user's own.
    pub(crate) fn effective_config(&self) -> BTreeMap<String, String> {
        let mut config = self.defaults.config.clone();
        config.retain(|key, _| applies(key, self) && !protection::is_needless(key, &self.image));
        if self.has_metrics_disabled() {
            config.insert(METRICS_PROVIDER.to_owned(), BUILT_IN_PROVIDER.to_owned());
        }
        config.extend(self.config.clone());
        let mut config = setting::effective(&config);
        self.add_safeguards(&mut config);
        config
    }

    /// Whether the servers run the Prometheus provider.
    pub(crate) fn exports_metrics(&self) -> bool {
        self.effective_config()[METRICS_PROVIDER].contains("Prometheus")
    }

    /// Whether `--metrics=false` is in effect. A provider that `--config` names overrides it.
    pub(crate) fn has_metrics_disabled(&self) -> bool {
        self.metrics_disabled && !self.config.contains_key(METRICS_PROVIDER)
    }

    /// Applies `--metrics`, which replaces a provider that an earlier `--config` named.
    pub(crate) fn set_metrics(&mut self, is_enabled: bool) {
        self.metrics_disabled = !is_enabled;
        self.config.remove(METRICS_PROVIDER);
    }
}
