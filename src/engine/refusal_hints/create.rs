//! Errors and hints for a `create` that the planner or the API server refused.

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::observe::preflight::Preflight;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::drift::restore_labels_command;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::settings::servers::EPHEMERAL;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::create::start_resume_or_refuse::Refusal;
use crate::text::Text;
use crate::text::text;

/// A command that prints the UUID of the ensemble in whose bootstrap each disk took part.
const DISK_OWNER_COLUMNS: &str =
    "NAME:.metadata.name,ENSEMBLE:.metadata.annotations.kubectl-zk/founded";

/// Builds the error for a refusal, with recovery hints.
pub(crate) fn create_refusal_error(ensemble: &Ensemble, exists: bool, refusal: Refusal) -> Error {
    let name = &ensemble.name;
    let error = Error::new(
        Kind::Refused,
        format!("cannot create ensemble {name}: {refusal}"),
    );
    if refusal.is_about_data() {
        let error = match lossless_hint(name, &refusal) {
            Some(hint) => error.hint(hint),
            None => error,
        };
        if let Refusal::DisksGone { left, voters } = &refusal
            && exists
            && !left.is_empty()
        {
            let lost: Vec<String> = voters.difference(left).map(ToString::to_string).collect();
            let repair = command!(
                "kubectl zk repair {} --quorum --lost {}",
                name,
                lost.join(",")
            )
            .purpose("or continue with the data that is left");
            return error.hint(repair);
        }
        let delete = command!("kubectl zk delete {} --delete-data", name);
        return error.hint(if exists {
            text!("or delete all data, permanently: {}", delete)
        } else {
            "or start over with create --discard-data: all data is lost permanently".into()
        });
    }
    let hint = lost_labels_hint(name, exists, &refusal);
    hint.into_iter()
        .fold(with_hints(error, name, refusal), Error::hint)
}

/// Says how the ensemble gets its own objects back. No update applies claims or Secrets, and only
/// they outlive an ensemble.
fn lost_labels_hint(name: &EnsembleName, exists: bool, refusal: &Refusal) -> Option<Text> {
    let Refusal::Strangers(objects) = refusal else {
        return None;
    };
    let is_data =
        |it: &String| it.starts_with("PersistentVolumeClaim ") || it.starts_with("Secret ");
    let command = if objects.iter().all(is_data) {
        restore_labels_command(name, kubectl_references(objects))
    } else {
        exists.then(|| command!("kubectl zk update {} --force-conflicts", name))?
    };
    Some(
        command
            .purpose("or, if it only lost the ensemble's labels")
            .into(),
    )
}

/// Returns the recovery hint that loses no data.
fn lossless_hint(name: &EnsembleName, refusal: &Refusal) -> Option<Text> {
    Some(match refusal {
        Refusal::OtherSize { voters, .. } => text!(
            "reuse them as they are: {}",
            command!("kubectl zk create {}", name).flag("--replicas", voters.last())
        ),
        Refusal::DisksGone { .. } | Refusal::Unfinished { .. } => {
            "bring the other disks back, if possible".into()
        }
        Refusal::Mixed(_) => text!(
            "see which ensemble each belongs to, and keep them apart: {}",
            command!("kubectl get pvc -o custom-columns={}", DISK_OWNER_COLUMNS)
        ),
        Refusal::IdentityGone => {
            text!("bring Secret {} back, if possible", name.identity())
        }
        Refusal::Ephemeral(_) => text!("to reuse them with their data, omit {}", EPHEMERAL),
        Refusal::Strangers(_)
        | Refusal::ByHand(_)
        | Refusal::Rivals(_)
        | Refusal::Restoring
        | Refusal::Unreadable(_)
        | Refusal::Different(_) => return None,
    })
}

/// Builds the error for unrelated objects that block `verb`.
pub(crate) fn conflicting_objects_error(
    verb: &str,
    ensemble: &Ensemble,
    refusal: Refusal,
) -> Error {
    let name = &ensemble.name;
    let error = Error::new(
        Kind::Refused,
        format!("cannot {verb} ensemble {name}: {refusal}"),
    );
    let hint = lost_labels_hint(name, true, &refusal);
    hint.into_iter()
        .fold(with_hints(error, name, refusal), Error::hint)
}

fn with_hints(error: Error, name: &EnsembleName, refusal: Refusal) -> Error {
    match refusal {
        Refusal::Different(differences) => differences.iter().fold(error, |error, difference| {
            error.hint(format!("{difference}{}", verb_for(&difference.field)))
        }),
        Refusal::Restoring => {
            let restore = command!("kubectl zk restore {} --from FILE", name);
            let pod = command!("kubectl delete pod {}-restore --ignore-not-found", name);
            let delete = command!("kubectl zk delete {} --delete-data", name);
            let [pod, delete] = [pod, delete].map(Text::from);
            error
                .hint(text!("finish that first: {}", restore))
                .hint(text!("or give it up: {} && {}", pod, delete))
        }
        Refusal::Rivals(_) => error.hint("choose another namespace, or remove the Service"),
        Refusal::ByHand(_) => error.hint(command!("kubectl zk status {}", name)).hint(
            "choose another namespace: in this one, its Services may also select the pods of \
                 any other ensemble",
        ),
        Refusal::Strangers(things) => error.hint(text!(
            "choose another name, or see what it belongs to before you delete it: {}",
            command!("kubectl get")
                .args(kubectl_references(&things))
                .args(["--show-labels"])
        )),
        Refusal::Unreadable(_) => {
            error.hint(command!("kubectl get configmap {} -o yaml", name.intent()))
        }
        _ => error,
    }
}

/// Converts `Service zk-client` to kubectl's `service/zk-client`. The user should inspect these
/// objects, because the ensemble's own are not recognised after their labels change.
fn kubectl_references(things: &[String]) -> impl Iterator<Item = String> {
    things
        .iter()
        .map(|object| object.to_lowercase().replacen(' ', "/", 1))
}

/// Builds the error for a partial creation: a quota or policy rejected an object, or the API server
/// was unreachable.
pub(crate) fn partial_creation_error(
    preflight: &Preflight,
    fault: Fault,
    apply_options: ApplyOptions<'_>,
) -> Error {
    let said = fault.to_string();
    let refused = matches!(&fault, Fault::Forbidden(denied) if !denied.right.is_named())
        || matches!(fault, Fault::Invalid(_));
    let lost = fault.is_uncertain();
    let mut error = Error::from(fault);
    if apply_options.dry_run || !(refused || lost) {
        return error;
    }
    if lost {
        return error.hint("what was created is kept: run the same command again to continue");
    }
    if let Some(quota) = error_cause_extraction::quota_name(&said) {
        let describe = command!("kubectl describe resourcequota {}", quota);
        error = error.hint(describe);
    }
    let founded = preflight.existing.is_bootstrapped();
    with_leftover_hints(&preflight.ensemble.name, founded, error)
}

/// Adds hints about the objects left by a failed creation. Never suggests deleting an ensemble that
/// has data.
pub(crate) fn with_leftover_hints(name: &EnsembleName, founded: bool, error: Error) -> Error {
    let again = "once the cause is fixed, run the same command again";
    if founded {
        return error.hint(format!("the disks are kept; {again}"));
    }
    // A quorum may have formed unobserved, so the disks are retained.
    let delete = command!("kubectl zk delete {}", name);
    error
        .hint(format!("what was created is kept; {again}"))
        .hint(text!(
            "or delete it, as no quorum of it was seen yet; disks and identity are kept: {}",
            delete
        ))
}

/// Returns a note on which verb changes `field`.
fn verb_for(field: &str) -> &'static str {
    match field {
        "replicas" | "observers" => " (use `kubectl zk scale`)",
        "storageClass" => " (use `kubectl zk update --replace-disks`)",
        "ephemeral" | "runAsUser" => {
            " (fixed at creation: create another ensemble under a different name)"
        }
        _ => " (use `kubectl zk update`)",
    }
}
