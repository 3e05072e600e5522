//! Detects memory and CPU limits that are too low, and builds the commands that raise them. Holds
//! the lowest usable CPU limit, and the advice for a server that ran out of memory (OOM).

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::notation::Consent::ForceConflicts;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CPU_LIMIT;
use crate::ensemble::settings::servers::MEMORY;
use crate::text::Text;

/// The lowest usable CPU limit, in millicores. A server needs over a second of CPU time to start.
const MIN_CPU_MILLIS: i128 = 100;

/// Returns a message suffix that names the limit which may be keeping a server down.
pub(super) fn low_limit_clause(member: &Member, seen: &Observed) -> Option<String> {
    if let Some(limit) = low_cpu(member) {
        return Some(format!("; its CPU limit is only {limit}"));
    }
    let limit = out_of_memory(member)?.memory_limit.as_ref()?;
    let desired = &seen.ensemble()?.memory;
    (limit < desired).then(|| format!("; its pod has {limit}, not the ensemble's {desired}"))
}

/// Returns a message suffix that names the metrics as a possible cause of a full heap.
pub(super) fn full_heap_clause(member: &Member, seen: &Observed) -> &'static str {
    let pod = member
        .pod
        .as_ref()
        .filter(|it| !it.running || member.answer().is_some());
    let end = pod.and_then(|it| it.last_end.as_ref());
    if end.is_some_and(ContainerExit::is_out_of_heap) && seen.has_prometheus_provider() {
        "; if the data is small, the Prometheus metrics of many top-level znodes may have filled the heap: give clients a chroot, or turn the metrics off"
    } else {
        ""
    }
}

/// Returns the servers whose memory limit is too low for the ensemble's heap, with that limit.
/// During an update, a pod may have another heap.
pub(super) fn limits_below_heap(seen: &Observed) -> Vec<(ServerId, &Quantity)> {
    let Some(ensemble) = seen.ensemble().filter(|_| !seen.updating) else {
        return Vec::new();
    };
    let is_too_low = |limit: &Quantity| {
        let admitted = Ensemble {
            memory: limit.clone(),
            ..ensemble.clone()
        };
        *limit < ensemble.memory && admitted.heap_limit() < ensemble.effective_heap_mebibytes()
    };
    let limits = seen
        .members
        .values()
        .filter_map(|it| Some((it.id, it.pod.as_ref()?.memory_limit.as_ref()?)));
    limits.filter(|(_, limit)| is_too_low(limit)).collect()
}

/// Returns the command that raises the limit keeping a server down. Returns `None` if `trouble` has
/// a better fix, or if the pod is ready, in which case the connection may be slow instead.
pub(super) fn raise_command(member: &Member, trouble: &Trouble, seen: &Observed) -> Option<Text> {
    if low_cpu(member).is_some() {
        let is_down = !member.pod.as_ref()?.ready && !trouble.lasting;
        return raise_cpu_command(seen).filter(|_| is_down);
    }
    let pod =
        out_of_memory(member).filter(|pod| trouble.fix == Some(pod.crash_logs_command().into()))?;
    oom_fix(pod, seen)
}

/// Returns the command that reverts an external edit or overrides a default CPU limit. Never lowers
/// the ensemble's own setting.
fn raise_cpu_command(seen: &Observed) -> Option<Text> {
    if has_resource_drift(seen) {
        return update_advice(seen, SettingChange::default());
    }
    let ensemble = seen.ensemble()?;
    let mut own = ensemble.cpu.iter().chain(&ensemble.cpu_limit);
    update_advice(seen, CPU_LIMIT.set("500m").urgent())
        .filter(|_| own.all(|it| it.millis() < MIN_CPU_MILLIS))
}

/// Returns the fix for a pod that ran out of memory. If its limit is below the desired one, raising
/// the desired limit does not help.
pub(super) fn oom_fix(pod: &Pod, seen: &Observed) -> Option<Text> {
    let desired = &seen.ensemble()?.memory;
    if pod.memory_limit.as_ref().is_some_and(|it| it < desired) {
        return update_advice(seen, SettingChange::default()).filter(|_| has_resource_drift(seen));
    }
    raise_memory_command(seen)
}

/// Returns the command that doubles the heap and the highest memory limit. Returns `None` during an
/// unfinished update, or if admission already withholds memory.
pub(super) fn raise_memory_command(seen: &Observed) -> Option<Text> {
    Some(seen.advice(&more_memory(seen).filter(|_| !seen.updating)?))
}

/// Whether the server is down for lack of memory, or has recently filled its heap.
pub(crate) fn needs_memory(member: &Member, seen: &Observed) -> bool {
    let pod = member.pod.as_ref().filter(|it| it.lacks_memory(seen.now));
    let end = pod.and_then(|it| it.last_end.as_ref());
    end.is_some_and(|it| it.is_out_of_heap() || member.answer().is_none())
}

pub(crate) fn more_memory(seen: &Observed) -> Option<SettingChange> {
    let is_granted = limits_below_heap(seen).is_empty() || has_resource_drift(seen);
    let ensemble = seen.ensemble().filter(|_| is_granted)?;
    let pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let limits = pods.filter_map(|pod| pod.memory_limit.as_ref());
    let most = limits.fold(&ensemble.memory, Ord::max);
    let heap = ensemble.set_stated_heap(2 * ensemble.effective_heap_mebibytes());
    let force = has_resource_drift(seen).then_some(ForceConflicts);
    let memory = MEMORY.set(Quantity::from_mebibytes(2 * most.mebibytes()));
    Some(memory.and(heap).with(force).urgent())
}

/// Says how to make the change. Returns `None` during an unfinished update.
pub(super) fn update_advice(seen: &Observed, change: SettingChange) -> Option<Text> {
    let force = has_resource_drift(seen).then_some(ForceConflicts);
    (!seen.updating).then(|| seen.advice(&change.with(force)))
}

pub(super) fn has_resource_drift(seen: &Observed) -> bool {
    let mut parts = seen.foreign.iter().flat_map(|it| it.field.split('.'));
    parts.any(|part| part == "resources")
}

/// Returns the CPU limit if it is too low and the server is unresponsive on a healthy node.
fn low_cpu(member: &Member) -> Option<&Quantity> {
    let pod = member.pod.as_ref()?;
    let runs = pod.running && !pod.deleting && pod.node_trouble.is_none();
    let is_silent = matches!(member.probe, Probe::Refused | Probe::Unreachable(_));
    let limit = pod.cpu_limit.as_ref()?;
    (runs && is_silent && limit.millis() < MIN_CPU_MILLIS).then_some(limit)
}

fn out_of_memory(member: &Member) -> Option<&Pod> {
    let pod = member.pod.as_ref()?;
    (!pod.running
        && pod
            .last_end
            .as_ref()
            .is_some_and(ContainerExit::is_out_of_memory))
    .then_some(pod)
}
