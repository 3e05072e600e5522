//! Permissions on the real API server: each verb works with exactly the Role that `rbac` prints,
//! and reports the API server's refusal when one permission is removed. `tests/cli/rbac` shows that
//! the Roles are complete and minimal.
//!
//! All verbs share one ensemble, as permissions do not depend on it.

use kubectl_zk::testing::ALL;
use kubectl_zk::testing::IfDenied;
use kubectl_zk::testing::Need;
use kubectl_zk::testing::VerbSpec;
use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;

const ONE: [&str; 3] = ["--replicas", "1", "--network-policy"];

/// A verb in a namespace.
struct Tried<'a> {
    namespace: &'a Namespace,
    verb: &'static VerbSpec,
}

impl<'a> Tried<'a> {
    fn new(namespace: &'a Namespace, name: &str) -> Self {
        let verb = ALL.iter().copied().find(|verb| verb.name == name).unwrap();
        Self { namespace, verb }
    }

    /// Runs these commands as a user with exactly the printed Role.
    #[track_caller]
    fn works(&self, lines: &[&[&str]]) {
        let user = format!("whole-{}-{}", self.verb.name, lines[0].len());
        let user = self.namespace.user_for(&user, &[self.verb.name]);
        for line in lines {
            let run = user.zk(line).exits_with(0);
            let told = format!("{}{}", run.stdout, run.stderr);
            let lacks = ["right is missing", "rights are missing"];
            assert!(!lacks.iter().any(|words| told.contains(words)), "{told}");
        }
    }

    /// Runs a command as a user who lacks one permission. It must name that permission and how to
    /// get it.
    #[track_caller]
    fn lacks(&self, rule: &str, line: &[&str]) {
        let need = self.verb.needs.iter().find(|need| need.rule() == rule);
        let need = need.unwrap_or_else(|| panic!("{} does not need {rule}", self.verb.name));
        let user = format!("lacks-{}", self.verb.name);
        self.grant_all_except(need, &user);
        let run = self.namespace.zk(&[line, &["--as", &user]].concat());
        if need.without == IfDenied::Less {
            let run = run.exits_with(0);
            let told = format!("{}{}", run.stdout, run.stderr);
            let mut lines = told.lines().filter(|line| line.contains("missing: "));
            let words = in_few_words(need);
            assert!(lines.any(|line| line.contains(&words)), "{told}");
            return;
        }
        // If `create` is missing over WebSocket, the API server does not name the user.
        let holder = if rule == "create pods/portforward" {
            "NAME"
        } else {
            &user
        };
        let (verb, space) = (self.verb.name, &self.namespace.name);
        let grant =
            format!("kubectl zk rbac {verb} --for user {holder} -n {space} | kubectl apply -f -");
        run.exits_with(1)
            .stderr_contains(&named(need))
            .stderr_contains(&grant);
    }

    /// Grants the printed Role without one permission.
    fn grant_all_except(&self, need: &Need, user: &str) {
        let flags = ["--for", "user", user, "--name", user, "-o", "json"];
        let rbac = [&["rbac", self.verb.name], &flags[..]].concat();
        let mut printed: Value = serde_json::from_str(&self.namespace.zk(&rbac).ok()).unwrap();
        let rules = single_rights(&printed["items"][0]["rules"]);
        let (group, resource) = need.group_and_resource();
        let taken = json!({"apiGroups": [group], "resources": [resource], "verbs": [need.right]});
        let left: Vec<&Value> = rules.iter().filter(|rule| **rule != taken).collect();
        assert_eq!(left.len() + 1, self.verb.needs.len(), "{}", need.rule());
        printed["items"][0]["rules"] = json!(left);
        self.namespace.apply(&printed);
        self.namespace.await_permissions(user);
    }
}

/// Splits rules into one per permission.
fn single_rights(rules: &Value) -> Vec<Value> {
    let words = |value: &Value| value.as_array().cloned().unwrap();
    let mut single = Vec::new();
    for rule in words(rules) {
        for resource in words(&rule["resources"]) {
            for verb in words(&rule["verbs"]) {
                single.push(json!({"apiGroups": rule["apiGroups"], "resources": [resource], "verbs": [verb]}));
            }
        }
    }
    single
}

/// Over WebSocket both permissions are needed, so both are named.
fn in_few_words(need: &Need) -> String {
    match need.resource {
        "pods/portforward" => "get and create pods/portforward".to_owned(),
        _ => need.rule(),
    }
}

fn named(need: &Need) -> String {
    match need.resource {
        "pods/portforward" => in_few_words(need),
        resource => format!("this needs the verb {} on {resource} in", need.right),
    }
}

#[live_test(tier = gate, area = rbac, minutes = 2)]
fn of_the_verbs_that_change_it() {
    let namespace = Namespace::new("rbac-change");
    let tried = |name| Tried::new(&namespace, name);
    let made = create("zk", &ONE);
    tried("create").lacks("create statefulsets.apps", &made);
    tried("create").works(&[&made]);
    let add_user = ["user", "create", "zk", "app", "--path", "/app"];
    tried("user").lacks("create secrets", &add_user);
    tried("user").works(&[
        &add_user,
        &["user", "passwd", "zk", "app"],
        &["user", "delete", "zk", "app", "--yes"],
    ]);
    let restart = ["restart", "zk"];
    tried("restart").lacks("create pods/eviction", &restart);
    tried("restart").works(&[&restart]);
    let update = [
        "update",
        "zk",
        "--pod-annotation",
        "a/b=c",
        "--network-policy=false",
    ];
    tried("update").lacks("patch statefulsets.apps", &update);
    tried("update").works(&[&update, &["update", "zk", "--network-policy"]]);
    let up = ["scale", "zk", "--replicas", "3"];
    tried("scale").lacks("create services", &up);
    tried("scale").works(&[&up]);
    let replace = ["replace", "zk", "--id", "3", "--yes"];
    tried("replace").lacks("delete pods", &replace);
    tried("replace").works(&[&replace]);
    let zk = namespace.ensemble("zk");
    zk.await_healthy();
    zk.move_service(zk.follower());
    let repair = ["repair", "zk", "--addresses"];
    tried("repair").lacks("get secrets", &repair);
    tried("repair").works(&[&repair]);
    let down = ["scale", "zk", "--replicas", "1", "--yes", "--delete-data"];
    tried("scale").works(&[&down]);
    let delete = ["delete", "zk", "--yes", "--delete-data"];
    tried("delete").lacks("delete persistentvolumeclaims", &delete);
    tried("delete").works(&[&delete]);
    assert_eq!(namespace.objects(), Vec::<String>::new());
}

#[live_test(tier = full, area = rbac, minutes = 1)]
fn of_the_verbs_that_look() {
    let namespace = Namespace::new("rbac-look");
    let tried = |name| Tried::new(&namespace, name);
    namespace.create("zk", &ONE);
    tried("status").lacks("get pods/portforward", &["status", "zk"]);
    tried("status").works(&[&["status", "zk"], &["status"]]);
    tried("exec").lacks("create pods/portforward", &["exec", "zk", "ruok"]);
    tried("exec").works(&[&["exec", "zk", "ruok"]]);
    of_one_ensemble(&namespace);
    tried("top").lacks("list pods", &["top", "zk"]);
    tried("update").works(&[&["update", "zk", "--metrics", "--yes"]]);
    tried("monitoring").lacks("get configmaps", &["monitoring", "zk"]);
    tried("monitoring").works(&[&["monitoring", "zk"]]);
    let as_superuser = ["znode", "ls", "zk", "--superuser"];
    tried("znode").lacks("list pods", &as_superuser);
    tried("znode").works(&[&as_superuser, &["znode", "du", "zk", "--source=snapshot"]]);
    let anonymous = namespace.user_for("anonymous", &["znode.anonymous"]);
    anonymous.zk(&["znode", "create", "zk", "/open"]).ok();
    anonymous
        .zk(&as_superuser)
        .exits_with(1)
        .stderr_contains("kubectl zk rbac znode --for");
    let plain = ["connection-string", "zk"];
    let servers = [&plain[..], &["--servers", "--verify"]].concat();
    let chroot = [&plain[..], &["--chroot", "/app", "--create-chroot"]].concat();
    tried("connection-string").lacks("list services", &plain);
    tried("connection-string").works(&[&plain, &servers, &chroot]);
    tried("tls").lacks("list pods", &["tls", "rotate", "zk"]);
    tried("tls").works(&[&["tls", "status", "zk"]]);
    tried("diff").lacks("list services", &["diff", "zk"]);
    tried("diff").works(&[&["diff", "zk"]]);
    let viewer = namespace.user_for("viewer", &["status"]);
    viewer.zk(&["diff", "zk"]).ok();
    viewer.zk(&plain).ok();
}

/// A Role restricted by name suffices for this ensemble, and reaches no other pod.
#[track_caller]
fn of_one_ensemble(namespace: &Namespace) {
    let rbac = [
        "rbac",
        "exec",
        "--ensemble",
        "zk",
        "--for",
        "serviceaccount",
        "one",
    ];
    let objects = namespace.zk(&rbac).ok();
    let user = namespace.user("one", &objects);
    assert_eq!(user.zk(&["exec", "zk", "ruok"]).ok().trim(), "imok");
    let account = format!("system:serviceaccount:{}:one", namespace.name);
    let can = [
        "auth",
        "can-i",
        "create",
        "pods/other",
        "--subresource=portforward",
        "--as",
        &account,
    ];
    namespace.kubectl(&can).exits_with(1);
}
