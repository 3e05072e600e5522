//! Summarises what `restore --path` writes, and names every znode that it leaves different.

use std::collections::BTreeMap;
use std::collections::HashSet;

use crate::ensemble::formatting::count;
use crate::plan::restore::step::RestoreStep;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::zookeeper::snapshot::subtree_comparison::Difference;
use crate::zookeeper::snapshot::subtree_comparison::Verdict;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::undo::Undo;

#[derive(Default)]
pub(super) struct SubtreeReport<'a> {
    created: usize,
    pub(super) overwritten: usize,
    pub(super) acls: usize,
    unchanged: usize,
    different: BTreeMap<Difference, Vec<&'a str>>,
    /// The overwritten znodes whose data version ends above the backup's.
    ahead: Vec<&'a str>,
}

impl<'a> SubtreeReport<'a> {
    /// `absent` has the znodes that were deleted after the transactions which are undone, and `behind`
    /// those whose data version is not raised.
    pub(super) fn new(
        wanted: &'a [DesiredZnode],
        verdicts: &[Verdict],
        absent: &'a [String],
        behind: &HashSet<&str>,
    ) -> Self {
        let mut report = Self::default();
        for (znode, verdict) in wanted.iter().zip(verdicts) {
            let is_ahead = Some(znode.version) < verdict.version;
            let is_written = !matches!(verdict.state, ZnodeState::Exists(_));
            let difference = verdict
                .difference
                .or(behind
                    .contains(znode.name())
                    .then_some(Difference::LowerVersion))
                .or((is_ahead && !is_written).then_some(Difference::HigherVersion));
            match verdict.state {
                ZnodeState::Missing => report.created += 1,
                ZnodeState::Differs(..) => report.overwritten += 1,
                ZnodeState::Exists(_) => {
                    let is_equal = difference.is_none() && verdict.acl_version.is_none();
                    report.unchanged += usize::from(is_equal && !znode.is_ancestor);
                }
            }
            report.acls += usize::from(verdict.acl_version.is_some());
            if let Some(difference) = difference {
                report
                    .different
                    .entry(difference)
                    .or_default()
                    .push(znode.name());
            }
            report
                .ahead
                .extend((is_ahead && is_written).then(|| znode.name()));
        }
        for path in absent {
            report
                .different
                .entry(Difference::WrittenLater)
                .or_default()
                .push(path);
        }
        report
    }

    pub(super) fn first(&self, difference: Difference) -> Option<&str> {
        self.different.get(&difference)?.first().copied()
    }

    pub(super) fn steps(&self, ops: &[Op<'_>]) -> Vec<RestoreStep> {
        let (mut skipped, mut writes) = (0, 0);
        for op in ops {
            match op {
                Op::AdvanceCounter(_, times) => skipped += u64::from(*times),
                Op::RaiseVersion(_, _, times) => writes += u64::from(*times),
                Op::Create(_) | Op::SetData(..) => {}
            }
        }
        let Self {
            created,
            overwritten,
            acls,
            ..
        } = *self;
        let steps = [
            (0 < acls).then_some(RestoreStep::RestoreAcls { znodes: acls }),
            (0 < created).then_some(RestoreStep::CreateZnodes { znodes: created }),
            (0 < overwritten).then_some(RestoreStep::OverwriteZnodes {
                znodes: overwritten,
            }),
            (0 < writes).then_some(RestoreStep::RaiseVersions { writes }),
            (0 < skipped).then_some(RestoreStep::AdvanceCounters { skipped }),
        ];
        steps.into_iter().flatten().collect()
    }

    pub(super) fn print_differences(&self, ui: &Ui, undo: Option<&Undo>) {
        for (difference, paths) in &self.different {
            let why = match difference {
                Difference::Data => "with other data, which --overwrite would replace",
                Difference::Acl => "with another ACL",
                Difference::Ephemeral => "that a client has created as ephemeral",
                Difference::Kind => "that these transactions created again as another kind",
                Difference::HigherVersion => {
                    "with a higher data version, which no client can lower"
                }
                Difference::LowerVersion => {
                    "with a lower data version, because raising it needs the superuser or over a million writes"
                }
                Difference::Unreadable => "that this session may not read",
                Difference::WrittenLater => {
                    "that a client wrote or deleted after these transactions"
                }
            };
            list(ui, why, paths);
        }
        if let Some(Undo {
            created, unknown, ..
        }) = undo
        {
            list(
                ui,
                "that these transactions added",
                &Vec::from_iter(created),
            );
            list(
                ui,
                "that the earlier tree has only as ephemeral, or not at all",
                &Vec::from_iter(unknown),
            );
        }
        if let Some(last) = undo.and_then(|it| it.later.last)
            && self.first(Difference::WrittenLater).is_some()
        {
            ui.status(&format!(
                "the later writes end at {last:#x}; a range up to there would undo every \
                 deletion, overwrite and ACL change in this subtree until then, but no creation"
            ));
        }
        if let [first, others @ ..] = &self.ahead[..] {
            let others = if others.is_empty() {
                String::new()
            } else {
                format!(" and {}", count(others.len(), "other znode"))
            };
            ui.status(&format!(
                "no client can lower a data version, so that of {first:?}{others} is higher \
                 than before"
            ));
        }
        if 0 < self.created + self.overwritten {
            ui.status(
                "restored znodes have new transaction ids, times and ACL versions, and a TTL \
                 begins again",
            );
        }
    }

    pub(super) fn summary(&self) -> String {
        let Self {
            created,
            overwritten,
            unchanged,
            ..
        } = self;
        let different: usize = self.different.values().map(Vec::len).sum();
        let parts = [("ACLs restored", self.acls), ("left different", different)];
        let parts = parts
            .iter()
            .filter(|it| 0 < it.1)
            .map(|(what, number)| format!(", {what}: {number}"));
        format!("znodes created: {created}, overwritten: {overwritten}, unchanged: {unchanged}")
            + parts.collect::<String>().as_str()
    }
}

fn list(ui: &Ui, why: &str, paths: &[impl AsRef<str>]) {
    if paths.is_empty() {
        return;
    }
    let lines = paths
        .iter()
        .map(|it| format!("\n  {}", escape::name(it.as_ref())));
    ui.warning(&format!(
        "the restore leaves {} {why}:{}",
        count(paths.len(), "znode"),
        lines.collect::<String>()
    ));
}
