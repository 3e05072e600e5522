//! Runs a Prometheus with an ensemble's printed files, and queries it. It listens on the loopback
//! interface of the cluster's network.

use std::fs;
use std::fs::File;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering;
use std::time::Duration;
use std::time::Instant;

use serde_json::Value;
use serde_json::json;
use tempfile::TempDir;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::PATIENCE;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Timing {
    /// The printed scrape interval and durations.
    Printed,
    /// Five seconds for the scrape interval and for each alert's `for`.
    Shortened,
}

pub(super) struct Prometheus {
    folder: TempDir,
    address: String,
    timing: Timing,
    process: Option<Running>,
}

/// Returns the parsed output of `monitoring --for KIND`.
pub(super) fn printed(zk: &Ensemble<'_>, kind: &str) -> Value {
    let text = zk
        .namespace
        .zk(&["monitoring", zk.name, "--for", kind])
        .ok();
    serde_saphyr::from_str(&text).unwrap()
}

impl Prometheus {
    /// Starts it. It runs outside a pod, so its discovery gets a kubeconfig.
    pub(super) fn start(zk: &Ensemble<'_>, timing: Timing) -> Self {
        static STARTED: AtomicU32 = AtomicU32::new(0);
        // The Prometheus of an earlier, killed run may still hold its port.
        let port = 10_000 + std::process::id() % 600 * 10 + STARTED.fetch_add(1, Ordering::Relaxed);
        let address = format!("127.0.0.1:{port}");
        let [mut config, mut rules] =
            ["prometheus-scrape", "prometheus-rules"].map(|it| printed(zk, it));
        let job = &mut config["scrape_configs"][0];
        job["kubernetes_sd_configs"][0]["kubeconfig_file"] = testbed::kubeconfig().into();
        if timing == Timing::Shortened {
            job["scrape_interval"] = "5s".into();
            for rule in rules["groups"][0]["rules"].as_array_mut().unwrap() {
                rule["for"] = "5s".into();
            }
        }
        config["global"] = json!({"evaluation_interval": "5s"});
        config["rule_files"] = json!(["rules.yml"]);
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        fs::write(path("prometheus.yml"), config.to_string()).unwrap();
        fs::write(path("rules.yml"), rules.to_string()).unwrap();

        let mut command = killed_after("3600", &testbed::inside(&testbed::prometheus()));
        command.arg("--config.file").arg(path("prometheus.yml"));
        command.arg("--storage.tsdb.path").arg(path("data"));
        command.args(["--web.listen-address", &address]);
        command.stderr(File::create(path("log")).unwrap());
        let process = Some(Running::start(command));
        let mut started = Self {
            folder,
            address,
            timing,
            process,
        };
        await_until("Prometheus is ready", || {
            assert!(!started.process.as_mut().unwrap().is_over());
            started.log().contains("Server is ready")
        });
        started
    }

    fn log(&self) -> String {
        fs::read_to_string(self.folder.path().join("log")).unwrap()
    }

    /// Returns the samples of each query. One process sends all of them.
    fn samples(&self, queries: &[impl AsRef<str>]) -> Vec<Vec<Value>> {
        let url = format!("http://{}/api/v1/query", self.address);
        let mut curl = testbed::inside("curl");
        for (index, query) in queries.iter().enumerate() {
            curl.args((index > 0).then_some("--next"));
            curl.args(["--silent", &url, "--data-urlencode"]);
            curl.arg(format!("query={}", query.as_ref()));
        }
        let text = run(curl, None).ok();
        let responses = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
        let samples: Vec<Vec<Value>> = responses
            .map(Result::unwrap)
            .zip(queries)
            .map(|(response, query)| {
                assert_eq!(
                    response["status"],
                    "success",
                    "{}: {response}",
                    query.as_ref()
                );
                response["data"]["result"].as_array().unwrap().clone()
            })
            .collect();
        assert_eq!(samples.len(), queries.len(), "{text}");
        samples
    }

    /// Returns the values of each query.
    pub(super) fn values(&self, queries: &[impl AsRef<str>]) -> Vec<Vec<String>> {
        let value = |sample: &Value| sample["value"][1].as_str().unwrap().to_owned();
        self.samples(queries)
            .iter()
            .map(|it| it.iter().map(value).collect())
            .collect()
    }

    #[track_caller]
    pub(super) fn await_values(&self, query: &str, expected: &[&str]) {
        let found = poll_until(PATIENCE, || self.values(&[query])[0] == expected);
        assert!(
            found,
            "{query} is not {expected:?}: {:?}",
            self.samples(&[query])
        );
    }

    /// Returns the sorted names, without their common prefix, of the alerts that a query selects.
    fn alerts(&self, query: &str) -> Vec<String> {
        let samples = self.samples(&[format!("group by (alertname) ({query})")]);
        let name = |it: &Value| {
            it["metric"]["alertname"]
                .as_str()
                .unwrap()
                .replace("ZooKeeper", "")
        };
        let mut names: Vec<String> = samples[0].iter().map(name).collect();
        names.sort();
        names
    }

    pub(super) fn ever_fired(&self) -> Vec<String> {
        self.alerts(r#"count_over_time(ALERTS{alertstate="firing"}[1h])"#)
    }

    /// Waits until these alerts fire at the same time. None may have a `for` of more than ten minutes.
    #[track_caller]
    pub(super) fn await_firing(&self, expected: &[&str]) {
        let (duration, pause) = match self.timing {
            Timing::Printed => (600, 10),
            Timing::Shortened => (0, 1),
        };
        let began = Instant::now();
        let fired = poll_until(PATIENCE + Duration::from_secs(duration), || {
            std::thread::sleep(Duration::from_secs(pause));
            let firing = self.alerts(r#"ALERTS{alertstate="firing"}"#);
            expected
                .iter()
                .all(|name| firing.iter().any(|it| it == name))
        });
        assert!(
            fired,
            "{expected:?} did not fire: {:?}",
            self.samples(&["ALERTS"])
        );
        println!("{expected:?} fired within {} s", began.elapsed().as_secs());
    }

    #[track_caller]
    pub(super) fn assert_no_rule_failed(&self) {
        let log = self.log();
        for failure in ["Evaluating rule failed", "Expanding alert template failed"] {
            assert!(!log.contains(failure), "{log}");
        }
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.log());
        }
        if let Some(process) = self.process.take_if(|it| !it.is_over()) {
            process.kill();
        }
    }
}
