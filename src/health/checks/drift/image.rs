//! The rule `image-differs`, for a StatefulSet image that was set externally. The finding names the
//! field manager and offers to revert or adopt the image.

use std::collections::BTreeMap;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::image;
use crate::ensemble::notation::Consent::ForceConflicts;
use crate::ensemble::settings::servers::IMAGE;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

pub(crate) const IMAGE_DIFFERS: Rule = Rule {
    id: "image-differs",
    severity: Severity::Warning,
    fine: "the StatefulSets have the ensemble's image",
    sees: &[Source::Sets, Source::Intent],
    check: image_differs,
};

/// Reports StatefulSets whose image is not the desired one. A restart would run that image.
fn image_differs(seen: &Observed) -> Vec<Case> {
    let mut images: BTreeMap<String, Vec<ServerId>> = BTreeMap::new();
    for (id, image) in seen.drifted_images() {
        images.entry(image).or_default().push(id);
    }
    let Some(ensemble) = seen.ensemble() else {
        return Vec::new();
    };
    let case = |(image, ids): (String, Vec<ServerId>)| {
        let whose = servers(ids.iter().copied());
        let (by, adopt) = (set_by_clause(seen, &ids), adopt_hint(seen, &image));
        let what = text!(
            "the image of {whose} is {image} in Kubernetes,{by} and the ensemble's is {}: do not restart before that is changed back{}",
            ensemble.image,
            adopt
        );
        Case::new(what).about(ids).with_fix(reconcile_command(seen))
    };
    images.into_iter().map(case).collect()
}

fn set_by_clause(seen: &Observed, ids: &[ServerId]) -> String {
    let field = ids.iter().find_map(|id| seen.image_edit(*id));
    field.map_or_else(String::new, |it| format!(" set by {},", it.by))
}

/// Returns the hint for adopting `image`, or an empty string if it is not a valid reference.
fn adopt_hint(seen: &Observed, image: &str) -> Text {
    let update =
        image::is_valid(image).then(|| seen.advice(&IMAGE.set(image).with(ForceConflicts)));
    update
        .map(|it| text!("; to adopt it instead: {}", it))
        .into()
}
