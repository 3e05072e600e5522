//! Compares each verb's declared permissions with its requests, in both directions. Without a
//! declared permission, the verb fails or reports less, and says so. Denying an undeclared request
//! does not change the output. `tests/live/rbac.rs` shows that the declared permissions suffice on
//! a real API server.

use std::collections::BTreeSet;

use kubectl_zk::testing::ALL;
use kubectl_zk::testing::Exit;
use kubectl_zk::testing::IfDenied;
use kubectl_zk::testing::Need;
use kubectl_zk::testing::VerbSpec;

use crate::adopt::committed;
use crate::fake::Outcome;
use crate::fake::World;
use crate::rbac::cases::FORWARD;
use crate::rbac::cases::cases;
use crate::sample::is_exhaustive;
use crate::sample::sample;
use crate::security::refusal;

/// Optional permissions: to explain why a node is not ready, and to recreate a failed pod at once.
const FOR_MORE: [&str; 2] = ["get nodes", "delete pods"];

/// Three more matter only to `check`: the dry runs of pods, and the identity and the policies,
/// which `status` reads too. A read-only Role need not grant them. `monitoring` lists the
/// Prometheus objects of all namespaces, and an update the nodes.
fn is_for_more(verb: &str, right: &str) -> bool {
    let of_check = [
        "get secrets",
        "list networkpolicies.networking.k8s.io",
        "create pods",
    ];
    FOR_MORE.contains(&right)
        // The copy of the seal.
        || ["clone", "create", "delete", "replace", "restart", "scale", "update"].contains(&verb) && right == "patch secrets"
        || verb == "check" && of_check.contains(&right)
        || verb == "status" && right == "list networkpolicies.networking.k8s.io"
        || verb == "apply" && right == "list storageclasses.storage.k8s.io"
        || ["apply", "update"].contains(&verb) && right == "list nodes"
        || ["apply", "clone", "create"].contains(&verb) && right == "list persistentvolumes"
        || verb == "monitoring" && right == "list prometheuses.monitoring.coreos.com"
}

/// Asserts that a verb needs exactly its declared permissions, and that it reports a missing one
/// and how to get it.
async fn hold(name: &str) {
    let verb = ALL.iter().find(|verb| verb.name == name).unwrap();
    let mut needed = Vec::new();
    for case in cases(name) {
        let (with, rights) = case.needed().await;
        needed.push((case, with, rights));
    }
    let all: BTreeSet<String> = needed.iter().flat_map(|(.., it)| it.clone()).collect();
    // The tests of `history` deny the permissions that only record a change.
    let needs = || {
        verb.needs
            .iter()
            .filter(|it| it.why != "records the change")
    };
    let table: BTreeSet<String> = needs().map(Need::rule).collect();
    // These verbs read such objects only if an interrupted run has left them, as `create` does.
    let is_for_resuming = |right: &str| {
        ["clone", "scale"].contains(&name)
            && ["get services", "get statefulsets.apps"].contains(&right)
    };
    let unused: Vec<_> = table
        .difference(&all)
        .filter(|it| !is_for_resuming(it))
        .collect();
    assert!(unused.is_empty(), "needed by no case: {unused:?}");
    for right in all
        .difference(&table)
        .filter(|right| !is_for_more(name, right))
    {
        for (case, with, _) in sample(1, needed.iter().filter(|(.., it)| it.contains(right))) {
            let without = case.without(right).await;
            let same = words(with) == words(&without);
            assert!(same, "not in the table: {right}: {with}\n{without}");
        }
    }
    for need in sample(6, needs().filter(|it| !is_for_resuming(&it.rule()))) {
        let mut told = false;
        for (case, with, _) in needed.iter().filter(|(.., it)| it.contains(&need.rule())) {
            let without = case.without(&need.rule()).await;
            let tells = is_told(verb, need, with, &without);
            // A case that needs the permission only for a check names that check, and continues.
            let text = without.to_string();
            let right = format!("({} {})", need.right, need.group_and_resource().1);
            let names_it =
                |line: &str| line.starts_with("Warning: the check") && line.ends_with(&right);
            let other = text.lines().filter(|line| !names_it(line));
            let same = with.to_string() == text || with.to_string().lines().eq(other);
            let (rule, line) = (need.rule(), case.line);
            assert!(tells || same, "{rule}: {line}:\n{with}\n{without}");
            told |= tells;
            // The workflows of `apply` get every case through their own verbs.
            if told && (name == "apply" || !is_exhaustive()) {
                break;
            }
        }
        assert!(told, "{}: nothing is said without it", need.rule());
    }
}

/// Generates one test per verb, so that they run in parallel.
macro_rules! hold {
    ($($test:ident: $verb:literal,)*) => {
        $(#[tokio::test(start_paused = true)]
        async fn $test() {
            hold($verb).await;
        })*

        #[test]
        fn every_verb_that_needs_a_right_is_here() {
            let held = ["adopt", $($verb),*];
            let mut needing = ALL.iter().filter(|verb| !verb.needs.is_empty());
            assert!(needing.all(|verb| held.contains(&verb.name)));
        }
    };
}

hold! {
    of_apply: "apply",
    of_create: "create",
    of_status: "status",
    of_check: "check",
    of_exec: "exec",
    of_znode: "znode",
    of_shell: "shell",
    of_logs: "logs",
    of_top: "top",
    of_monitoring: "monitoring",
    of_history: "history",
    of_report: "report",
    of_export: "export",
    of_backup: "backup",
    of_scale: "scale",
    of_restart: "restart",
    of_update: "update",
    of_diff: "diff",
    of_replace: "replace",
    of_repair: "repair",
    of_restore: "restore",
    of_clone: "clone",
    of_tls: "tls",
    of_user: "user",
    of_delete: "delete",
    of_connection_string: "connection-string",
    of_port_forward: "port-forward",
}

/// Its preflight cannot run here, so the cases use only some of its permissions. It must ask for
/// all of them before it changes anything.
#[tokio::test(start_paused = true)]
async fn of_adopt() {
    let verb = ALL.iter().find(|verb| verb.name == "adopt").unwrap();
    let table: BTreeSet<String> = verb.needs.iter().map(Need::rule).collect();
    for case in cases("adopt") {
        let (with, rights) = case.needed().await;
        with.succeeded();
        for right in rights.difference(&table) {
            assert_eq!(
                words(&with),
                words(&case.without(right).await),
                "not in the table: {right}"
            );
        }
    }
    let world = World::with_zk().await;
    committed(&world);
    for need in verb.needs.iter().filter(|it| it.without == IfDenied::Fails) {
        world.api.deny(&need.rule());
        let said = refusal(&world, "adopt old").await;
        assert!(
            said.contains(&need.rule()) || said.contains(&named(need)),
            "{said}"
        );
        assert!(said.contains("kubectl zk rbac adopt"), "{said}");
    }
}

fn is_told(verb: &VerbSpec, need: &Need, with: &Outcome, outcome: &Outcome) -> bool {
    let said = format!("{}{}", outcome.stdout, outcome.stderr);
    match need.without {
        IfDenied::Less => {
            let rule = in_few_words(need);
            let mut lines = said.lines().filter(|line| line.contains("missing: "));
            // A verb that cannot see the cause of a failure waits until the deadline.
            let goes_on = [with.exit, Exit::Deadline].contains(&outcome.exit);
            let is_unknown =
                said.contains(&format!("({} {})", need.right, need.group_and_resource().1));
            goes_on && (is_unknown || lines.any(|line| line.contains(&rule)))
        }
        IfDenied::Fails => {
            let name = verb.name;
            let role =
                format!("kubectl zk rbac {name} --for user dev -n default | kubectl apply -f -");
            // A disk move asks for its permissions before it begins.
            let checked = format!(
                "nothing was changed; this right is missing: {}\n",
                need.rule()
            );
            if name == "apply" && said.contains(&checked) {
                return outcome.exit == Exit::Failure && said.contains("kubectl zk rbac apply -n");
            }
            // The source of a clone needs only the Role of `backup`, with its one Secret.
            if name == "clone" && said.contains(r#"secrets "zk-quorum-tls" is forbidden"#) {
                return outcome.exit == Exit::Failure
                    && said.contains(&role.replace(name, "backup"));
            }
            let again = said.contains("then run the same command again");
            outcome.exit.code() == 1
                && said.contains(&named(need))
                && said.contains(&role)
                && again == verb.changes()
        }
    }
}

/// The output without the hint about invisible ensembles.
fn words(outcome: &Outcome) -> String {
    let hides = "hint: an ensemble without pods cannot be seen with your rights\n";
    outcome.to_string().replace(hides, "")
}

/// Over WebSocket both permissions are needed, so both are named.
fn in_few_words(need: &Need) -> String {
    match need.resource {
        FORWARD => format!("get and create {FORWARD}"),
        _ => need.rule(),
    }
}

fn named(need: &Need) -> String {
    match need.resource {
        FORWARD => in_few_words(need),
        resource => format!("this needs the verb {} on {resource} in", need.right),
    }
}
