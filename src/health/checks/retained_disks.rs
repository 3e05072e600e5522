//! The rule `kept-disks`, for retained disks of removed servers. They are harmless, but cost money
//! and hold data.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::health::checks::required_objects::is_settled;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const KEPT_DISKS: Rule = Rule {
    id: "kept-disks",
    severity: Severity::Info,
    fine: "no disk is left of a removed server",
    sees: &[Source::Settled, Source::Disks],
    check: retained_disks,
};

/// Reports disks without a server in a settled ensemble. Suggests no fix, because the only one
/// would delete data.
fn retained_disks(seen: &Observed) -> Vec<Case> {
    if !is_settled(seen) {
        return Vec::new();
    }
    let wanted = seen.ensemble().map(Ensemble::roles).unwrap_or_default();
    let unused = |id: &ServerId| !seen.members.contains_key(id) && !wanted.contains_key(id);
    let kept: Vec<ServerId> = seen.disks.iter().filter(|it| unused(it)).copied().collect();
    let whose = servers(kept.iter().copied());
    let what = match kept.len() {
        0 => return Vec::new(),
        1 => format!("the disk of {whose}, which was removed, is kept for when it returns"),
        _ => format!("the disks of {whose}, which were removed, are kept for when they return"),
    };
    vec![Case::new(what).about(kept)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn disks_that_no_server_uses() {
        let mut seen = fixture::ensemble(3, 3);
        seen.sealed = Fact::Known(true);
        assert!(finding_lines(&KEPT_DISKS, &seen).is_empty());
        seen.disks.insert("4".parse().unwrap());
        assert_eq!(
            finding_lines(&KEPT_DISKS, &seen),
            [
                "kept-disks: the disk of server 4, which was removed, is kept for when it returns [-]"
            ]
        );
        seen.disks.insert("5".parse().unwrap());
        let two = finding_lines(&KEPT_DISKS, &seen);
        assert!(two[0].contains("the disks of servers 4 and 5, which were removed, are kept"));
        seen.updating = true;
        assert!(finding_lines(&KEPT_DISKS, &seen).is_empty());
    }
}
