//! Once the cause of a failed `create` is fixed, the suggested rerun finishes it.

use serde_json::json;
use tempfile::NamedTempFile;

use crate::create_failures::Cause;
use crate::create_failures::run_hint;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

/// A rerun must finish quickly, as it retries the failed pods at once.
#[track_caller]
fn finished(namespace: &Namespace, flags: &[&str]) {
    let flags = [&["--replicas", "1"], flags].concat();
    namespace.zk(&create("zk", &flags)).ok();
    assert_eq!(namespace.ensemble("zk").status()["verdict"], "healthy");
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_quota_on_pods_and_one_on_disks() {
    let namespace = Namespace::new("quota");
    for (resource, object) in [
        ("pods", "zk-server-1-0"),
        ("persistentvolumeclaims", "data-zk-server-1-0"),
    ] {
        namespace.quota(resource, "0");
        let why = format!(
            "its pod cannot be created: {resource} \"{object}\" is forbidden: exceeded quota: tight, requested: {resource}=1, used: {resource}=0, limited: {resource}=0"
        );
        let cause = Cause {
            name: "zk",
            flags: &[],
            why: &why,
            hint: "kubectl describe resourcequota tight",
        };
        cause.assert_reported(&namespace);
        namespace
            .kubectl(&["delete", "resourcequota", "tight"])
            .ok();
        finished(&namespace, &[]);
        let data = ["delete", "zk", "--delete-data", "--yes"];
        namespace.zk(&data).ok();
    }
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_limit_on_memory() {
    let namespace = Namespace::new("limit");
    let limit = json!({"type": "Container", "max": {"memory": "100Mi"}});
    namespace.apply(
        &json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "small"}, "spec": {"limits": [limit]}}),
    );
    let cause = Cause {
        name: "zk",
        flags: &[],
        why: "its pod cannot be created: pods \"zk-server-1-0\" is forbidden: maximum memory usage per Container is 100Mi, but limit is 384Mi",
        hint: "kubectl describe limitranges",
    };
    cause.assert_reported(&namespace);
    namespace.kubectl(&["delete", "limitrange", "small"]).ok();
    finished(&namespace, &[]);
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_secret_that_the_pod_template_names() {
    let namespace = Namespace::new("template");
    let file = NamedTempFile::new().unwrap();
    let mount = json!({"name": "jaas", "mountPath": "/jaas"});
    let template = json!({"spec": {
        "volumes": [{"name": "jaas", "secret": {"secretName": "zk-jaas"}}],
        "containers": [{"name": "zookeeper", "volumeMounts": [mount]}],
    }});
    std::fs::write(&file, template.to_string()).unwrap();
    let flags = ["--pod-template", file.path().to_str().unwrap()];
    let cause = Cause {
        name: "zk",
        flags: &flags,
        why: "its pod template names Secret zk-jaas, which does not exist",
        hint: "kubectl describe pod zk-server-1-0",
    };
    cause.assert_reported(&namespace);
    namespace
        .kubectl(&["create", "secret", "generic", "zk-jaas"])
        .ok();
    finished(&namespace, &flags);
}

/// An admission policy for one namespace. Removed on drop.
struct Policy<'a>(&'a Namespace);

impl<'a> Policy<'a> {
    /// Requires new objects of this resource to name their team. Returns once the API server
    /// enforces that.
    #[track_caller]
    fn new(namespace: &'a Namespace, group: &str, resource: &str) -> Self {
        let name = &namespace.name;
        let rule = |group: &str, resource: &str| json!({"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": [resource]});
        let rules = [rule("", "configmaps"), rule(group, resource)];
        let expression = "request.resource.resource == 'configmaps' ? object.metadata.name != 'probe' : has(object.metadata.labels.team)";
        let says = json!({"expression": expression, "message": "it must name its team"});
        let here = json!({"matchLabels": {"kubernetes.io/metadata.name": name}});
        let api = "admissionregistration.k8s.io/v1";
        namespace.apply(&json!({"apiVersion": api, "kind": "ValidatingAdmissionPolicy", "metadata": {"name": name},
            "spec": {"matchConstraints": {"resourceRules": rules}, "validations": [says]}}));
        namespace.apply(&json!({"apiVersion": api, "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": name},
            "spec": {"policyName": name, "validationActions": ["Deny"], "matchResources": {"namespaceSelector": here}}}));
        let policy = Self(namespace);
        await_until("the policy holds", || policy.holds());
        policy
    }

    fn holds(&self) -> bool {
        let probe = ["create", "configmap", "probe", "--dry-run=server"];
        self.0.kubectl(&probe).code != Some(0)
    }
}

impl Drop for Policy<'_> {
    fn drop(&mut self) {
        let kinds = "validatingadmissionpolicybindings,validatingadmissionpolicies";
        self.0.kubectl(&["delete", kinds, &self.0.name]);
        await_until("the policy is gone", || !self.holds());
    }
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_policy_on_pods() {
    let namespace = Namespace::new("policy");
    let policy = Policy::new(&namespace, "", "pods");
    let why = format!(
        "its pod cannot be created: pods \"zk-server-1-0\" is forbidden: ValidatingAdmissionPolicy '{name}' with binding '{name}' denied request: it must name its team",
        name = namespace.name
    );
    let cause = Cause {
        name: "zk",
        flags: &[],
        why: &why,
        hint: "kubectl describe statefulset zk-server-1",
    };
    cause.assert_reported(&namespace);
    drop(policy);
    finished(&namespace, &[]);
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_policy_on_stateful_sets() {
    let namespace = Namespace::new("sets");
    let policy = Policy::new(&namespace, "apps", "statefulsets");
    let flags = ["--replicas", "1"];
    let refused = namespace.zk(&create("zk", &flags)).exits_with(1);
    let why = format!(
        "error: The statefulsets \"zk-server-1\" is invalid: ValidatingAdmissionPolicy '{name}' with binding '{name}' denied request: it must name its team",
        name = namespace.name
    );
    assert_eq!(refused.error(), why);
    let status = namespace.zk(&["status", "zk"]).ok();
    assert!(status.contains("server 1 was not created yet"), "{status}");
    drop(policy);
    finished(&namespace, &[]);
}

#[live_test(tier = full, area = create, minutes = 1)]
fn an_identity_that_was_removed() {
    let namespace = Namespace::new("identity");
    let zk = namespace.create("zk", &[]);
    let (identity, written) = (zk.identity(), zk.write(100));
    namespace.kubectl(&["delete", "secret", "zk-identity"]).ok();
    namespace.kubectl(&["delete", "pod", "zk-server-2-0"]).ok();
    let why = "its container cannot be created: CreateContainerConfigError: secret \"zk-identity\" not found";
    await_until("the cause shows", || zk.server(2)["reason"] == why);
    let fix = zk.status()["findings"][0]["fix"]
        .as_str()
        .unwrap()
        .to_owned();
    assert_eq!(fix, format!("kubectl zk create zk -n {}", namespace.name));
    run_hint(&fix);
    assert_eq!(zk.identity(), identity, "the disks remember it");
    zk.verify_at(2, &written);
    namespace.kubectl(&["delete", "secret", "zk-identity"]).ok();
    namespace.zk(&["delete", "zk", "--yes"]).ok();
    finished_with(&namespace, &identity);
    zk.verify(&written);
}

/// `create` over the retained disks recovers the data and the identity.
#[track_caller]
fn finished_with(namespace: &Namespace, identity: &str) {
    namespace.zk(&create("zk", &[])).ok();
    assert_eq!(namespace.ensemble("zk").identity(), identity);
}
