//! The rule `missing-reference`, for a missing Secret, ConfigMap or key in the pod template.

use crate::ensemble::Observed;
use crate::ensemble::intent::pod_template::references::Lookup;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const MISSING_REFERENCE: Rule = Rule {
    id: "missing-reference",
    severity: Severity::Critical,
    fine: "the Secrets and ConfigMaps of the pod template exist",
    sees: &[Source::Intent],
    check: missing_reference,
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| !lookups(seen).is_empty(),
    unknown_reason: |_, seen| {
        lookups(seen).iter().find_map(|it| {
            let why = it.missing_keys.as_ref().err()?;
            Some(format!("{} could not be read: {why}", it.reference))
        })
    },
};

fn lookups(seen: &Observed) -> &[Lookup] {
    seen.inspection
        .references
        .known()
        .map_or(&[], Vec::as_slice)
}

fn missing_reference(seen: &Observed) -> Vec<Case> {
    let case = |lookup: &Lookup| {
        let (missing, fix) = lookup.problem()?;
        let what = format!(
            "no new pod can start without {}, which the pod template names",
            missing.join(" and ")
        );
        Some(Case::new(what).with_fix(fix))
    };
    lookups(seen).iter().filter_map(case).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::intent::pod_template::references::Reference;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn only_a_known_absence_is_reported() {
        let mut seen = fixture::ensemble(3, 3);
        let results = [Ok(None), Ok(Some([].into())), Err("denied".to_owned())];
        seen.inspection.references = Fact::Known(Vec::from(results.map(|missing_keys| Lookup {
            reference: Reference::Secret("s".to_owned()),
            keys: [].into(),
            missing_keys,
        })));
        assert_eq!(
            finding_lines(&MISSING_REFERENCE, &seen),
            [
                "missing-reference: no new pod can start without Secret s, which the pod template \
              names [kubectl create secret generic s --from-file FILE -n default]"
            ]
        );
    }
}
