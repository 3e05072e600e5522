//! The rule `other-config`, for a configuration ConfigMap that was replaced externally. The
//! ConfigMap is immutable, and its name is derived from its contents.

use crate::ensemble::Observed;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

pub(crate) const OTHER_CONFIG: Rule = Rule {
    id: "other-config",
    severity: Severity::Critical,
    fine: "nobody has replaced that configuration",
    sees: &[Source::Settled, Source::Intent],
    check: other_config,
};

fn other_config(seen: &Observed) -> Vec<Case> {
    let case = |edit: &ExternalEdit| {
        let name = edit.object_ref()?.name_if("configmap")?;
        let mut sets = seen.members.values().filter_map(|it| it.workload.as_ref());
        let is_used = sets.any(|set| set.config_maps.iter().any(|it| it == name));
        let what = format!(
            "{} replaced ConfigMap {name} (the configuration): a server that starts with it may fail, or ignore the ensemble's settings",
            edit.by
        );
        (is_used && is_settled(seen)).then(|| {
            let case = Case::new(what).about(seen.members.keys().copied());
            case.with_fix(fix_command(seen, edit))
        })
    };
    seen.foreign.iter().filter_map(case).collect()
}

/// Adds a restart if a pod was created after the edit, because a pod keeps its original files.
fn fix_command(seen: &Observed, edit: &ExternalEdit) -> Text {
    let delete = command!("kubectl delete {}", edit.object);
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    if pods.all(|pod| pod.created < edit.since) {
        return text!("{} && {}", delete, reconcile_command(seen));
    }
    let restart = command!("kubectl zk restart {}", seen.name);
    text!(
        "{} && {} --no-wait && {}",
        delete,
        recreate_command(seen),
        restart
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::EditScope;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn servers_restart_only_if_one_was_made_with_it() {
        let found = |used: &str, created| {
            let mut seen = fixture::ensemble(3, 3);
            seen.sealed = Fact::Known(true);
            seen.foreign = vec![ExternalEdit {
                object: "configmap/zk-config-1".to_owned(),
                server: None,
                field: "data".to_owned(),
                part: EditScope::Value,
                by: "ada".to_owned(),
                since: Some(50),
            }];
            let last = seen.members.values_mut().last().unwrap();
            last.workload.as_mut().unwrap().config_maps = vec![used.to_owned()];
            last.pod.as_mut().unwrap().created = Some(created);
            finding_lines(&OTHER_CONFIG, &seen).concat()
        };
        let before = found("zk-config-1", 49);
        assert!(before.starts_with("other-config: ada replaced ConfigMap zk-config-1"));
        assert!(before.ends_with("&& kubectl zk update zk --force-conflicts -n default]"));
        assert!(found("zk-config-1", 50).ends_with("&& kubectl zk restart zk -n default]"));
        assert_eq!(found("zk-config-2", 50), "");
    }
}
