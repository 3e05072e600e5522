//! Synthetic series with one sample a minute, and the alerts that they must fire in `promtool test rules`.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;

use crate::monitoring::promtool::promtool;
use crate::monitoring::rules;

/// The labels of the first pod of server 1, beside those of its ensemble.
pub(super) const FIRST_POD: &str = "server=1 pod_uid=1-0";

const ENSEMBLE: &str = r#"namespace="default",ensemble="zk""#;

#[derive(Clone)]
struct Firing {
    alert: String,
    minute: usize,
    labels: &'static str,
    summary: &'static str,
}

#[derive(Clone)]
pub(super) struct Scenario {
    minutes: usize,
    /// The values of each series, in the notation of `promtool`.
    series: BTreeMap<String, String>,
    expected: Vec<Firing>,
}

impl Scenario {
    /// An ensemble for 25 minutes. Each server has one letter a minute, and the last one repeats:
    /// `L` leads, `F` follows, `N` follows without a vote, `O` observes, `E` is in an election,
    /// `U` is unreachable, and `-` has no pod. Each digit of `voters` is the number of voters for a minute.
    pub(super) fn of(voters: &str, servers: &[&str]) -> Self {
        Self::lasting(25, voters, servers)
    }

    pub(super) fn lasting(minutes: usize, voters: &str, servers: &[&str]) -> Self {
        let mut series = BTreeMap::<String, Vec<String>>::new();
        for minute in 0..=minutes {
            let state = |line: &str| line.chars().take(minute + 1).last().unwrap();
            let count = |states: &str| {
                servers
                    .iter()
                    .filter(|it| states.contains(state(it)))
                    .count()
                    .to_string()
            };
            for (id, line) in (1..).zip(servers) {
                let pod = line.chars().take(minute).filter(|it| *it == '-').count();
                for (metric, states, value) in [
                    ("up", "LFNOE", "1".to_owned()),
                    ("up", "U", "0".to_owned()),
                    ("quorum_size", "LFNO", state(voters).to_string()),
                    ("leader_uptime", "L", "1".to_owned()),
                    ("synced_followers", "L", count("FN")),
                    ("synced_non_voting_followers", "L", count("N")),
                ] {
                    if states.contains(state(line)) {
                        let name =
                            format!(r#"{metric}{{{ENSEMBLE},server="{id}",pod_uid="{id}-{pod}"}}"#);
                        series
                            .entry(name)
                            .or_insert_with(|| vec!["stale".to_owned(); minutes + 1])[minute] =
                            value;
                    }
                }
            }
        }
        let series = series
            .into_iter()
            .map(|(name, values)| (name, values.join(" ")))
            .collect();
        Self {
            minutes,
            series,
            expected: Vec::new(),
        }
    }

    /// Adds a series of the first pod of server 1. More labels may follow the metric's name after a comma.
    pub(super) fn with(self, metric: &str, values: &str) -> Self {
        let (name, labels) = metric.split_at(metric.find(',').unwrap_or(metric.len()));
        self.with_series(
            &format!(r#"{name}{{{ENSEMBLE},server="1",pod_uid="1-0"{labels}}}"#),
            values,
        )
    }

    pub(super) fn with_series(mut self, series: &str, values: &str) -> Self {
        self.series.insert(series.to_owned(), values.to_owned());
        self
    }

    /// Adds another scenario's series twice: in another namespace, and under another name.
    pub(super) fn beside(mut self, other: &Self) -> Self {
        for (name, values) in &other.series {
            for renamed in [name.replace("default", "other"), name.replace("zk", "zk-2")] {
                self.series.insert(renamed, values.clone());
            }
        }
        self
    }

    pub(super) fn renamed(mut self, rename: fn(&str) -> String) -> Self {
        for (series, values) in std::mem::take(&mut self.series) {
            let (name, labels) = series.split_at(series.find('{').unwrap());
            self.series.insert(rename(name) + labels, values);
        }
        self
    }

    /// A healthy ensemble for the same time.
    pub(super) fn healthy_twin(&self) -> Self {
        Self::lasting(self.minutes, "3", &["L", "F", "F"])
    }

    /// Expects an alert to start firing in this minute. Alerts that are not expected must never fire.
    pub(super) fn fires(
        mut self,
        alert: &str,
        minute: usize,
        labels: &'static str,
        summary: &'static str,
    ) -> Self {
        let alert = format!("ZooKeeper{alert}");
        self.expected.push(Firing {
            alert,
            minute,
            labels,
            summary,
        });
        self
    }

    pub(super) fn alerts(&self) -> impl Iterator<Item = &str> {
        self.expected.iter().map(|it| it.alert.as_str())
    }

    fn test_group(&self, number: usize, rules: &[Value]) -> Value {
        let series: Value = self
            .series
            .iter()
            .map(|(name, values)| json!({"series": name, "values": values}))
            .collect();
        let starts: Value = self.expected.iter().map(|it| json!({"labels": format!(r#"{{alertname="{}"}}"#, it.alert), "value": it.minute})).collect();
        // The comment identifies the scenario in a failure.
        let query = format!(
            r#"min by (alertname) (min_over_time(timestamp(ALERTS{{alertstate="firing"}})[3h:1m])) / 60 # scenario {number}"#
        );
        json!({
            "interval": "1m",
            "input_series": series,
            "promql_expr_test": [{"expr": query, "eval_time": format!("{}m", self.minutes), "exp_samples": starts}],
            "alert_rule_test": self.expected.iter().map(|it| it.alert_test(rules)).collect::<Value>(),
        })
    }
}

impl Firing {
    fn alert_test(&self, rules: &[Value]) -> Value {
        let rule = rules.iter().find(|it| it["alert"] == self.alert).unwrap();
        let mut labels = json!({"namespace": "default", "ensemble": "zk", "severity": rule["labels"]["severity"]});
        for (key, value) in self.labels.split(' ').filter_map(|it| it.split_once('=')) {
            labels[key] = value.into();
        }
        let template = rule["annotations"]["summary"].as_str().unwrap();
        let mut annotations = rule["annotations"].clone();
        for text in annotations.as_object_mut().unwrap().values_mut() {
            *text = text
                .as_str()
                .unwrap()
                .replace(template, self.summary)
                .into();
        }
        json!({
            "alertname": self.alert,
            "eval_time": format!("{}m", self.minute),
            "exp_alerts": [{"exp_labels": labels, "exp_annotations": annotations}],
        })
    }
}

#[track_caller]
pub(super) fn assert_scenarios(rule_file: &str, scenarios: impl IntoIterator<Item = Scenario>) {
    let rules = rules(rule_file);
    let groups: Value = (1..)
        .zip(scenarios)
        .map(|(number, it)| it.test_group(number, &rules))
        .collect();
    let tests = json!({"rule_files": ["rules.yml"], "evaluation_interval": "1m", "tests": groups});
    promtool(
        "test rules tests.yml",
        &[("rules.yml", rule_file), ("tests.yml", &tests.to_string())],
    );
}
