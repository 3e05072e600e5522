//! The admission policies of a strict company cluster, for one namespace.

use std::sync::Once;

use serde_json::Value;
use serde_json::json;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

const API: &str = "admissionregistration.k8s.io/v1";

/// The registry to which every image is rewritten.
pub(crate) const MIRROR: &str = "mirror.example/";

/// The group of each resource that has a pod spec, and the path to it.
const WORKLOADS: [(&str, &str, &str); 4] = [
    ("", "pods", "spec"),
    ("apps", "statefulsets", "spec.template.spec"),
    ("batch", "jobs", "spec.template.spec"),
    ("batch", "cronjobs", "spec.jobTemplate.spec.template.spec"),
];

/// The policies, which are deleted on drop.
pub(crate) struct Policies<'a>(&'a Namespace);

impl<'a> Policies<'a> {
    /// Pods need a name label, a team label, a CPU limit, two probes and a pinned image, and no two
    /// Services may share a selector. Workloads get another registry, resources and a toleration.
    pub(crate) fn strict(namespace: &'a Namespace) -> Self {
        let policies = Self(namespace);
        tag_mirrored_images();
        namespace
            .kubectl(&["create", "quota", "cpu", "--hard=limits.cpu=50"])
            .ok();
        policies.compare_with(("", "services"), ("v1", "Service"),
            "object.metadata.name == params.metadata.name || object.spec.selector != params.spec.selector",
            "another Service has the same selector");
        for (group, resource, path) in WORKLOADS {
            policies.rewrite(group, resource, path);
            let labels = format!(
                "object.{}metadata.?labels.orValue({{}})",
                path.trim_end_matches("spec")
            );
            let each = |rule| format!("object.{path}.containers.all(c, {rule})");
            let rules = [
                format!("['app.kubernetes.io/name', 'team'].all(key, key in {labels})"),
                each(
                    "has(c.livenessProbe) && has(c.readinessProbe) && c.livenessProbe != c.readinessProbe",
                ),
                each("c.image.contains(':') && !c.image.endsWith(':latest')"),
            ];
            policies.add(
                "Validating",
                (&namespace.name, resource),
                (group, resource),
                json!({"validations": rules.map(|it| json!({"expression": it}))}),
                json!({}),
            );
        }
        await_until("the last policy is in effect", || {
            let create = [
                "create",
                "cronjob",
                "a",
                "--image=a",
                "--schedule=@daily",
                "--dry-run=server",
            ];
            namespace.kubectl(&create).stderr.contains("denied request")
        });
        policies
    }

    /// Refuses a StatefulSet whose own replicas do not exceed a budget's minimum.
    pub(crate) fn misjudge_budgets(&self, exempt_manager: &str) {
        let rule = format!(
            "object.metadata.labels['app.kubernetes.io/managed-by'] == '{exempt_manager}' || \
             object.spec.replicas > params.spec.minAvailable"
        );
        self.compare_with(
            ("apps", "statefulsets"),
            ("policy/v1", "PodDisruptionBudget"),
            &rule,
            "too few replicas for the PodDisruptionBudget",
        );
    }

    /// Adds a rule that must hold with every object of this kind in the namespace as `params`.
    fn compare_with(
        &self,
        target: (&str, &str),
        (version, kind): (&str, &str),
        rule: &str,
        message: &str,
    ) {
        let policy = json!({
            "paramKind": {"apiVersion": version, "kind": kind},
            "validations": [{"expression": rule, "message": message}],
        });
        let binding = json!({"paramRef": {"selector": {}, "parameterNotFoundAction": "Allow"}});
        // The API server stops watching a kind with the last policy that names it, and never resumes.
        // So a copy for a namespace that does not exist stays.
        for namespace in ["nowhere", &self.0.name] {
            self.add(
                "Validating",
                (namespace, &kind.to_lowercase()),
                target,
                policy.clone(),
                binding.clone(),
            );
        }
    }

    fn rewrite(&self, group: &str, resource: &str, path: &str) {
        let (spec, pointer) = (format!("object.{path}"), path.replace('.', "/"));
        let set = |field: &str, value: &str| {
            format!("[JSONPatch{{op: 'add', path: '/{pointer}/{field}', value: {value}}}]")
        };
        let image = format!("{spec}.containers[0].image");
        let mirrored = format!("{image}.startsWith('{MIRROR}') ? {image} : '{MIRROR}' + {image}");
        let patches = [
            set("containers/0/image", &mirrored),
            set(
                "containers/0/resources/requests",
                "{'cpu': '40m', 'memory': '32Mi'}",
            ),
            format!(
                "has({spec}.containers[0].resources.limits) ? {} : []",
                set("containers/0/resources/limits/ephemeral-storage", "'1Gi'")
            ),
            format!(
                "has({spec}.tolerations) ? [] : {}",
                set("tolerations", "[{'key': 'arch', 'operator': 'Exists'}]")
            ),
        ];
        let mutations =
            patches.map(|it| json!({"patchType": "JSONPatch", "jsonPatch": {"expression": it}}));
        let policy = json!({"mutations": mutations, "reinvocationPolicy": "Never"});
        self.add(
            "Mutating",
            (&self.0.name, resource),
            (group, resource),
            policy,
            json!({}),
        );
    }

    fn add(
        &self,
        kind: &str,
        (namespace, suffix): (&str, &str),
        (group, resource): (&str, &str),
        mut policy: Value,
        mut binding: Value,
    ) {
        let metadata =
            json!({"name": format!("{namespace}-{suffix}"), "labels": {"test": namespace}});
        let operations: &[&str] = if resource == "pods" {
            &["CREATE"]
        } else {
            &["CREATE", "UPDATE"]
        };
        policy["matchConstraints"] = json!({
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [{"apiGroups": [group], "apiVersions": ["v1"], "operations": operations, "resources": [resource]}],
        });
        binding["policyName"] = metadata["name"].clone();
        if kind == "Validating" {
            binding["validationActions"] = json!(["Deny"]);
        }
        let items = [("", policy), ("Binding", binding)].map(|(end, spec)| {
            let kind = format!("{kind}AdmissionPolicy{end}");
            json!({"apiVersion": API, "kind": kind, "metadata": metadata, "spec": spec})
        });
        let list = json!({"apiVersion": "v1", "kind": "List", "items": items});
        self.0
            .kubectl_with(
                &["apply", "--server-side", "-f", "-"],
                Some(&list.to_string()),
            )
            .ok();
    }
}

impl Drop for Policies<'_> {
    fn drop(&mut self) {
        for kind in ["validating", "mutating"] {
            let resources = format!("{kind}admissionpolicybindings,{kind}admissionpolicies");
            self.0
                .kubectl(&["delete", &resources, &format!("-l=test={}", self.0.name)]);
        }
    }
}

fn tag_mirrored_images() {
    static TAGGED: Once = Once::new();
    TAGGED.call_once(|| {
        testbed::load_plugin();
        let script = format!(
            "ctr -n k8s.io images list -q | grep -E '^(docker.io|localhost)/' | \
             xargs -I@ ctr -n k8s.io images tag --force @ {MIRROR}@"
        );
        for node in testbed::NODES {
            testbed::on_node(node, &["sh", "-c", &script]).ok();
        }
    });
}
