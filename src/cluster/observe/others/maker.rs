//! The tools that make ensembles, and how each is told by the labels of what it made. A table: one more tool is one more row.
//! Facts: each tool's own manifests, read on 2026-11-29.

use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;

/// A tool.
struct Tool {
    /// A label that only its objects have.
    label: &'static str,
    /// What the tool calls the thing that the ensemble is part of,
    what: &'static str,
    /// and the label with the name of that.
    named: &'static str,
    /// The tool's own name.
    name: &'static str,
    /// Where its servers take plain text, if they declare no such port.
    port: Option<u16>,
}

const TOOLS: [Tool; 5] = [
    Tool {
        label: "strimzi.io/cluster",
        what: "Kafka",
        named: "strimzi.io/cluster",
        name: "Strimzi",
        port: Some(12181),
    },
    Tool {
        label: "stackable.tech/vendor",
        what: "ZookeeperCluster",
        named: labels::INSTANCE,
        name: "Stackable operator",
        port: None,
    },
    Tool {
        label: "apps.kubeblocks.io/component-name",
        what: "Cluster",
        named: labels::INSTANCE,
        name: "KubeBlocks",
        port: None,
    },
    Tool {
        label: "helm.sh/chart",
        what: "Helm release",
        named: labels::INSTANCE,
        name: "",
        port: None,
    },
    Tool {
        label: "chart",
        what: "Helm release",
        named: "release",
        name: "",
        port: None,
    },
];

/// Whose an object with these labels is, made again by `owner`: `Kafka my-cluster (Strimzi)`; none if no tool is known.
pub(crate) fn maker(labels: &Labels, owner: Option<&str>) -> Option<String> {
    let Some(tool) = tool(labels) else {
        return owner.map(|owner| owner.replacen('/', " ", 1));
    };
    let name = labels.get(tool.named).map_or("", String::as_str);
    let by = match tool.name {
        "" => format!("chart {}", labels[tool.label]),
        by => by.to_owned(),
    };
    Some(format!("{} {name} ({by})", tool.what))
}

/// How its owner changes it, so that the tool does not undo that.
pub(crate) fn how(labels: &Labels, owner: Option<&str>) -> Option<&'static str> {
    match (tool(labels).map(|it| it.name), owner) {
        (None, None) => None,
        (Some(""), None) => {
            Some("Helm manages it: use `helm upgrade` with the values of that release")
        }
        _ => Some("an operator manages it: edit that resource"),
    }
}

/// Where servers with these labels take plain text, though they do not say so.
pub(crate) fn hidden_port(labels: &Labels) -> Option<u16> {
    tool(labels)?.port
}

fn tool(labels: &Labels) -> Option<&'static Tool> {
    TOOLS.iter().find(|tool| labels.contains_key(tool.label))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn made_by(pairs: &[(&str, &str)], owner: Option<&str>) -> Option<String> {
        let pairs = pairs.iter();
        let labels = pairs.map(|(key, value)| ((*key).to_owned(), (*value).to_owned()));
        maker(&labels.collect(), owner)
    }

    #[test]
    fn each_tool_is_told_by_its_labels() {
        let instance = ("app.kubernetes.io/instance", "bn");
        let chart = ("helm.sh/chart", "zookeeper-13.8.8");
        for (labels, owner, name) in [
            (
                [instance, chart].as_slice(),
                None,
                "Helm release bn (chart zookeeper-13.8.8)",
            ),
            (
                &[("chart", "cp-zookeeper-0.1.0"), ("release", "cp")],
                None,
                "Helm release cp (chart cp-zookeeper-0.1.0)",
            ),
            (
                &[instance, ("strimzi.io/cluster", "my-cluster")],
                None,
                "Kafka my-cluster (Strimzi)",
            ),
            (
                &[instance, ("stackable.tech/vendor", "Stackable")],
                Some("zookeepercluster/bn"),
                "ZookeeperCluster bn (Stackable operator)",
            ),
            (
                &[("app", "pv")],
                Some("zookeepercluster/pv"),
                "zookeepercluster pv",
            ),
        ] {
            assert_eq!(made_by(labels, owner).as_deref(), Some(name));
        }
        assert_eq!(made_by(&[("app", "zk")], None), None);
    }
}
