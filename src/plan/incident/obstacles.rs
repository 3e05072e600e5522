//! The two cures for a pod that Kubernetes does not admit, schedule, provision or start: the setting
//! to change, with a value that the cluster offers or a placeholder, and the request to an
//! administrator. It also foresees an obstacle to a pod or a claim that does not exist yet.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Node;
use k8s_openapi::api::core::v1::PodSpec;
use serde_json::Value;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::observed::trouble::obstacle::Obstacle;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::suggestion::command;
use crate::health::finding::recreate_command;
use crate::manifest::pod::first_template;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::servers;
use crate::plan::incident::servers::ASK;
use crate::plan::incident::trial;
use crate::plan::scheduling;
use crate::text::Text;
use crate::text::text;

/// The parts that ask nothing of the cluster if their setting has its default.
const OPTIONAL: [PodPart; 4] = [
    PodPart::AntiAffinity,
    PodPart::TopologySpread,
    PodPart::PriorityClass,
    PodPart::PullPolicy,
];

/// A rejected pod comes before a replacement, whose new pod would be rejected too.
pub(super) fn rejected_pod(seen: &Observed) -> Option<NextStep> {
    let mut members = seen.members.values().filter(|it| it.pod.is_none());
    members.find_map(|it| of_server(seen, it))
}

pub(super) fn pending_pod(seen: &Observed) -> Option<NextStep> {
    let mut members = seen.members.values().filter(|it| it.pod.is_some());
    members.find_map(|it| of_server(seen, it))
}

/// A pod keeps a container that admission has added, even after the injection is corrected.
/// The plugin does not know the labels or annotations that turn an injection off, so it asks an
/// administrator.
pub(super) fn injected_container(seen: &Observed) -> Option<NextStep> {
    let mut stuck = seen.members.values().filter(|it| it.is_stuck(seen));
    stuck.find_map(|member| {
        let pod = member.deletable_pod(seen)?;
        let other = pod
            .other
            .as_ref()
            .filter(|it| it.holds_up && !pod.running)?;
        let request = format!(
            "{ASK} correct container {}, which admission has added to the pod; then delete the \
             pod, which keeps its disk",
            other.name
        );
        let delete = command!("kubectl delete pod {}", pod.name);
        let lacks_it = |ensemble: &Ensemble| {
            let own = next_pod(seen, ensemble).init_containers;
            own.iter().flatten().all(|it| it.name != other.name)
        };
        let is_injected = !seen.has_template_drift(member.id)
            && lacks_it(seen.ensemble()?)
            && (!seen.lacks_update(member) || seen.intent_before_update().is_some_and(lacks_it));
        is_injected.then(|| servers::step(seen, member, request).command(delete))
    })
}

fn of_server(seen: &Observed, member: &Member) -> Option<NextStep> {
    let mut obstacle = member.obstacle(seen)?;
    // The scheduler also names nodes that are not meant for the servers, beside those that have failed.
    let is_placement = matches!(
        obstacle.part,
        Some(PodPart::NodeSelector | PodPart::Tolerations)
    );
    if is_placement
        && let Some(nodes) = usable_nodes(seen, Some(member))
        && member.pod.is_some()
        && before_new_pod(seen, nodes).is_none()
    {
        obstacle = Obstacle::of_nodes(None, None);
    }
    // Such a diagnosis knows the exact cure.
    let fix = member.trouble(seen).and_then(|it| it.fix);
    if fix.is_some_and(|it| !trial::only_reads(&it)) {
        return None;
    }
    let mut request = text!(
        "{ASK} {}; the server then starts by itself",
        obstacle.request
    );
    if member.pod.is_none() && seen.may_be_bootstrapped() {
        // A StatefulSet retries a rejected pod only after up to 17 minutes.
        request += text!(", or at once with: {}", recreate_command(seen));
    }
    let step = servers::step(seen, member, request);
    let is_listed = seen
        .committed()
        .is_some_and(|it| it.servers.contains_key(&member.id));
    if let Some(command) = commands::abandon_scale(seen).filter(|_| !is_listed) {
        let abandon = Action::new(
            "abandon the unfinished scale, which keeps all disks",
            command,
        );
        return Some(step.preceded_by(abandon));
    }
    let is_pinned = matches!(member.root_cause(seen), Some(RootCause::NoRoom(Some(_))));
    let moved = servers::or_move(step.clone(), seen, member);
    let has_other_node =
        usable_nodes(seen, None).is_some_and(|it| before_new_pod(seen, it).is_none());
    let can_move = obstacle.is_shortage || is_placement && has_other_node;
    if is_pinned && can_move && moved.alternative.is_some() {
        return Some(moved);
    }
    Some(with_own_cure(step, seen, &obstacle, Some(member)))
}

/// Returns the step for whatever is known to keep a server from starting on a new disk.
pub(crate) fn before_new_disk(seen: &Observed) -> Option<NextStep> {
    let (ensemble, change) = (seen.ensemble()?, seen.change.as_ref());
    // A restore writes to the first disk. Once it has, finishing brings at least that server back.
    let first = ServerId::any(1);
    let has_first_disk = seen
        .claim_of(first)
        .is_some_and(|it| it.lasts() && it.phase == "Bound")
        && !seen
            .members
            .get(&first)
            .is_some_and(|it| it.is_stranded(seen))
        && change.is_none_or(|it| !it.aim.servers.contains(&first));
    let needs_no_more = ensemble.roles().len() == 1 || change.is_some_and(|it| it.seeded.is_some());
    if seen.inspection.lacks_storage_class.is(&true) && !(has_first_disk && needs_no_more) {
        let class = ensemble.named_storage_class();
        let cause = match class {
            Some(class) => format!("there is no StorageClass {class} for a new disk"),
            None => "there is no default StorageClass for a new disk".to_owned(),
        };
        return Some(foreseen(seen, cause, &Obstacle::of_missing_class(class)));
    }
    // If no server has a node, an autoscaler may add one as soon as a pod is free to use it.
    let nodes = seen.inspection.nodes.known()?;
    before_new_pod(seen, nodes.iter()).filter(|_| !seen.nodes().is_empty())
}

/// Returns the step for a pod template that suits none of these nodes.
pub(crate) fn before_new_pod<'a>(
    seen: &Observed,
    nodes: impl IntoIterator<Item = &'a Node>,
) -> Option<NextStep> {
    let part = scheduling::mismatch(&next_pod(seen, seen.ensemble()?), nodes)?;
    let cause = match part {
        PodPart::Tolerations => {
            "every node that a new pod could use has a taint that it does not tolerate"
        }
        _ => "no node that a new pod could use has the labels that it asks for",
    };
    Some(foreseen(
        seen,
        cause.to_owned(),
        &Obstacle::of_nodes(Some(part), None),
    ))
}

fn foreseen(seen: &Observed, cause: String, obstacle: &Obstacle) -> NextStep {
    let step = NextStep::new(cause, format!("{ASK} {}", obstacle.request));
    with_own_cure(step, seen, obstacle, None)
}

fn next_pod(seen: &Observed, ensemble: &Ensemble) -> PodSpec {
    let mut pod = first_template(ensemble).spec.unwrap_or_default();
    let tolerations = pod.tolerations.get_or_insert_default();
    tolerations.extend_from_slice(&seen.objects.tolerations);
    pod
}

/// Adds the change of a setting to an administrator's step. It comes first unless it costs the
/// servers resources or their separation.
fn with_own_cure(
    mut step: NextStep,
    seen: &Observed,
    obstacle: &Obstacle,
    member: Option<&Member>,
) -> NextStep {
    match own_cure(seen, obstacle, member) {
        Some(cure) if !obstacle.is_shortage => step.preceded_by(cure),
        cure => {
            step.alternative = cure;
            step
        }
    }
}

fn own_cure(seen: &Observed, obstacle: &Obstacle, member: Option<&Member>) -> Option<Action> {
    let (ensemble, part) = (seen.ensemble()?, obstacle.part?);
    let stated = settings::controlling(part).find_map(|it| Some((it, value(it, ensemble)?)));
    let (setting, mut words) = match stated {
        Some((it, _)) if it.kind == Kind::Object => (it, text!("change {}", it.name)),
        Some((it, value)) => (it, text!("change {}, which is {value}", it.name)),
        None => {
            let setting = settings::controlling(part).next()?;
            (setting, text!("set {}", setting.name))
        }
    };
    let offered = match &obstacle.allowed {
        Some(allowed) if value(setting, ensemble).as_ref() == Some(allowed) => return None,
        Some(allowed) => {
            let is_above = |it: &Quantity| allowed.parse().is_ok_and(|limit: Quantity| limit < *it);
            let lowers_request =
                part == PodPart::CpuLimit && ensemble.cpu_request().is_some_and(is_above);
            Some(
                setting
                    .name
                    .set(allowed)
                    .and(lowers_request.then(|| CPU.set(allowed))),
            )
        }
        None if OPTIONAL.contains(&part) => Some(without(setting, ensemble)?),
        None => offer(seen, ensemble, setting, member),
    };
    let mut change = offered.unwrap_or_else(|| {
        let placeholder = setting.flag.value_name.unwrap_or_default();
        words += format!(", with a value of your choice for {placeholder}");
        let classes = seen.inspection.storage_classes.known();
        if let Some(all) = classes.filter(|it| part == PodPart::ClaimClass && !it.is_empty()) {
            let names = all
                .iter()
                .map(|(name, _)| name.as_str())
                .collect::<Vec<_>>();
            words += format!(" (the cluster has {})", names.join(", "));
        }
        match setting.kind {
            Kind::Map => setting.name.set_entry("KEY", "VALUE"),
            _ => setting.name.set(placeholder),
        }
    });
    if matches!(part, PodPart::ClaimClass | PodPart::ClaimSize) {
        change = change.with(ReplaceDisks);
        words += ", which moves every server to a new disk";
    } else {
        words += "; that restarts every server";
    }
    if seen.applied_record().is_some() {
        words += text!("; also {}", seen.advice(&change));
    }
    Some(Action::new(words, commands::update(seen, &change)?))
}

/// Returns the value of a setting as its flag takes it, if it has one.
fn value(setting: &Setting, ensemble: &Ensemble) -> Option<String> {
    let word = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned);
    let words: Vec<String> = match setting.redacted(&(setting.value)(ensemble)) {
        Value::Null => Vec::new(),
        Value::Array(items) => items.iter().map(word).collect(),
        Value::Object(entries) => (entries.iter())
            .map(|(key, it)| format!("{key}={}", word(it)))
            .collect(),
        other => vec![word(&other)],
    };
    (!words.is_empty()).then(|| words.join(", "))
}

/// Returns the change to the setting's default, unless it has that.
fn without(setting: &Setting, ensemble: &Ensemble) -> Option<SettingChange> {
    let Reset::To(_, reset) = setting.reset else {
        return None;
    };
    let mut changed = ensemble.clone();
    reset(&mut changed);
    (changed != *ensemble).then(|| setting.name.unset())
}

/// Returns a change with which the setting asks only for what the cluster has.
fn offer(
    seen: &Observed,
    ensemble: &Ensemble,
    setting: &Setting,
    member: Option<&Member>,
) -> Option<SettingChange> {
    let (name, pod) = (setting.name, next_pod(seen, ensemble));
    match setting.controls {
        [PodPart::ClaimClass] => {
            let present = ensemble.named_storage_class();
            let classes = seen.inspection.storage_classes.known()?;
            // Without a name, the default class is the one that has failed.
            let mut others = classes.iter().filter(|(it, is_default)| {
                present.map_or(!is_default, |name| name != it)
                    && (*is_default || classes.len() == 1)
            });
            others.next().map(|(it, _)| name.set(it))
        }
        [PodPart::NodeSelector] => suiting_most_nodes(seen, member, |node| {
            let label =
                |node: &Node, key: &String| node.metadata.labels.as_ref()?.get(key).cloned();
            let mut edits = Vec::new();
            for (key, wanted) in &ensemble.placement.node_selector {
                // Other servers may be tied to the nodes that still have the value.
                let is_in_use =
                    usable_nodes(seen, None)?.any(|it| label(it, key).as_ref() == Some(wanted));
                edits.extend(match label(node, key) {
                    Some(value) if value == *wanted => None,
                    Some(value) if !is_in_use => Some(name.set_entry(key, value)),
                    _ => Some(name.remove_entry(key)),
                });
            }
            let is_open = scheduling::lasting_taints(&pod, node).is_empty();
            is_open.then(|| edits.into_iter().collect())
        }),
        [PodPart::Tolerations] => suiting_most_nodes(seen, member, |node| {
            let present = (setting.value)(ensemble);
            let present = present.as_array()?.iter().filter_map(Value::as_str);
            let taints = scheduling::lasting_taints(&pod, node);
            let all = present.chain(taints.iter().map(|it| it.key.as_str()));
            (scheduling::mismatch(&pod, [node])? == PodPart::Tolerations)
                .then(|| name.set_list(all))
        }),
        _ => None,
    }
}

/// Returns the nodes that can mount the server's disk, or all nodes without a server.
fn usable_nodes<'a>(
    seen: &'a Observed,
    member: Option<&Member>,
) -> Option<impl Iterator<Item = &'a Node> + use<'a>> {
    let near = member.and_then(|it| seen.inspection.node_candidates.get(&it.id)?.nodes.as_ref());
    let can_mount = move |node: &&Node| {
        near.is_none_or(|all| {
            all.iter()
                .any(|it| Some(&it.name) == node.metadata.name.as_ref())
        })
    };
    Some(seen.inspection.nodes.known()?.iter().filter(can_mount))
}

/// Returns the change that the most usable nodes ask for.
fn suiting_most_nodes(
    seen: &Observed,
    member: Option<&Member>,
    change: impl Fn(&Node) -> Option<SettingChange>,
) -> Option<SettingChange> {
    let mut counts: BTreeMap<SettingChange, usize> = BTreeMap::new();
    let nodes = usable_nodes(seen, member)?;
    for change in nodes.filter_map(change).filter(|it| !it.is_empty()) {
        *counts.entry(change).or_default() += 1;
    }
    Some(counts.into_iter().max_by_key(|(_, count)| *count)?.0)
}

/// Returns the position in a line of the first command that gives a server a new disk.
pub(super) fn position_of_new_disk(commands: &Text) -> Option<usize> {
    commands.unscoped().split(" && ").position(|it| {
        let words = ["kubectl zk replace ", " --quorum", " --from "];
        words.iter().any(|word| it.contains(word))
            && !it.contains("kubectl zk backup ")
            && !it.contains("--secrets-only")
    })
}
