//! `repair --data`: saves each server's tree, shows how they differ, and prints the commands that
//! keep one of them. The leader's tree may be the damaged one, so only the user can choose.

use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::input_source::BackupSource;
use crate::archive::tree_diff::TreeDiff;
use crate::cluster::observe::data_comparison::compare_data;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::four_letter::require_probe_permission;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::data_comparison::Evidence;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::incident::commands::replace_stale_side;
use crate::rights::requirement::Need;
use crate::text::Text;
use crate::text::text;
use crate::verbs::repair::stale_ephemerals::StaleEphemerals;
use crate::workflow::saved_tree::SavedTree;
use crate::workflow::saved_tree::TreeSaver;

const LATER_WRITES: &str = "a restore discards the writes after its backup: if clients are \
                            writing, stop them and run this command again";

/// The parameters of the command.
pub(super) struct DataRepair<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) name: &'a EnsembleName,
    pub(super) needs: &'a [Need],
    pub(super) folder: &'a Path,
    pub(super) dry_run: DryRun,
    pub(super) timeout: Duration,
}

impl DataRepair<'_> {
    /// Fails with the choices as hints if the trees differ.
    pub(super) async fn run(&self) -> Result<Exit, Error> {
        let (context, name) = (self.context, self.name);
        let seen = require_managed(context, name, "repair").await?;
        require_probe_permission(context, &seen).await?;
        let saver = TreeSaver {
            context,
            seen: &seen,
            needs: self.needs,
            folder: self.folder,
            timeout: self.timeout,
        };
        if seen.is_split() {
            return Box::pin(self.compare_leaders(&saver)).await;
        }
        let leader = self.leader_of(&seen)?;
        if self.dry_run != DryRun::None {
            let serving = seen.serving().map(|(it, _)| it.id).collect();
            return Box::pin(self.preview(&saver, serving)).await;
        }
        let compared = Box::pin(compare_data(context.cluster, &seen, true)).await;
        let (leader, of_leader) = Box::pin(saver.save(leader)).await?;
        let before = (&BackupSource::from_path(&leader.path), &*of_leader);
        let (mut differing, mut is_proven) = (Vec::new(), false);
        let (mut stale, mut needs_choice) = (StaleEphemerals::default(), false);
        stale.add(leader.id, before)?;
        for member in seen.members.values().filter(|it| it.id != leader.id) {
            let id = member.id;
            if member.answer().is_none() {
                let text = format!(
                    "server {id} is not serving, so its tree is neither saved nor compared"
                );
                context.ui.warning(&text);
                continue;
            }
            let (tree, of_member) = Box::pin(saver.save(id)).await?;
            let evidence = compared.get(&id).and_then(|it| it.evidence());
            let after = (&BackupSource::from_path(&tree.path), &*of_member);
            let diff = TreeDiff::without_later_writes(before, after)?;
            is_proven |= diff.proves_divergence(before, after)?;
            stale.add(id, after)?;
            let is_stale = stale.differ(leader.id, id);
            let unexplained = evidence.filter(|_| !is_stale);
            let differs = self.print_differences(&leader, &tree, &diff, unexplained)?;
            needs_choice |= differs;
            if differs || is_stale {
                differing.push(tree);
            }
        }
        stale.print(context.ui)?;
        if is_proven
            || leader.manifest.verified == Some(false)
            || compared.values().any(|it| it.evidence().is_some())
        {
            return Err(self.choices(&seen, &leader, &differing, &stale.servers(), needs_choice));
        }
        if differing.is_empty() {
            let text = format!("ensemble/{name} unchanged: the saved trees do not differ");
            context.ui.status(&text);
            return Ok(Exit::Success);
        }
        let text = "the result is inconclusive: the copies differ, but the servers' znode counts and digests do not confirm it";
        Err(Error::new(Kind::Refused, text).hint(
            "writes between the copies can cause that: stop the clients that write, and run the \
             same command again",
        ))
    }

    /// Saves the tree of each leader. Their zxids are unrelated, so every difference is listed.
    async fn compare_leaders(&self, saver: &TreeSaver<'_>) -> Result<Exit, Error> {
        let (seen, mut trees) = (saver.seen, Vec::new());
        let leaders: Vec<ServerId> = seen.leaders().iter().map(|it| it.id).collect();
        if self.dry_run != DryRun::None {
            return self.preview(saver, leaders).await;
        }
        for id in leaders {
            trees.push(Box::pin(saver.save(id)).await?.0);
        }
        for (one, other) in trees.iter().zip(trees.iter().skip(1)) {
            let [before, after] = [one, other].map(|it| BackupSource::from_path(&it.path));
            let (diff, _) = TreeDiff::new(self.context.ui, &before, &after, &[])?;
            self.print_differences(one, other, &diff, None)?;
        }
        let stale = seen.stale_side();
        // The first choice must not be the one that discards the current tree.
        trees.sort_by_key(|tree| stale.as_ref().is_some_and(|it| it.leader == tree.id));
        let hint = |tree: &SavedTree| match (&stale, replace_stale_side(seen)) {
            (Some(stale), Some(line)) if stale.current_leader == tree.id => {
                text!(
                    "to keep the tree of server {}, without downtime: {}",
                    tree.id,
                    line
                )
            }
            _ => self.restore_hint(tree, true),
        };
        let verdict = match &stale {
            Some(stale) => stale.describe(),
            None => "their member lists do not say which is stale".to_owned(),
        };
        let text = format!(
            "{}, and {verdict}: choose the tree to keep",
            seen.no_quorum_reason()
        );
        let error = Error::new(Kind::Refused, text);
        Err(trees
            .iter()
            .map(hint)
            .fold(error, Error::hint)
            .hint(LATER_WRITES))
    }

    fn leader_of(&self, seen: &Observed) -> Result<ServerId, Error> {
        let name = self.name;
        seen.leader().map(|(it, _)| it.id).ok_or_else(|| {
            let why = seen.no_quorum_reason();
            let text = format!("cannot compare the data of ensemble {name}: {why}");
            let status = command!("kubectl zk status {}", name);
            Error::new(Kind::Refused, text).hint(status)
        })
    }

    async fn preview(&self, saver: &TreeSaver<'_>, ids: Vec<ServerId>) -> Result<Exit, Error> {
        let ui = self.context.ui;
        for id in ids {
            let path = saver.destination(id, Timestamp::now()).await?.path;
            ui.data(&format!(
                "save the tree of server {id} to {}\n",
                path.display()
            ))?;
        }
        ui.data("compare each tree with the leader's\n")?;
        ui.status(&format!("nothing was saved{}", self.dry_run.suffix()));
        Ok(Exit::Success)
    }

    /// Returns whether there are any.
    fn print_differences(
        &self,
        leader: &SavedTree,
        other: &SavedTree,
        diff: &TreeDiff,
        evidence: Option<Evidence>,
    ) -> Result<bool, Error> {
        let (ui, id) = (self.context.ui, other.id);
        if !diff.is_empty() {
            ui.data(&format!(
                "--- server {} (leader)\n+++ server {id}\n",
                leader.id
            ))?;
            diff.print(ui)?;
        } else if let Some(evidence) = evidence {
            ui.data(&format!(
                "server {id} {evidence}; the difference is in ephemeral or unreachable znodes, in \
                 metadata, or where clients are writing\n"
            ))?;
        }
        Ok(!diff.is_empty() || evidence.is_some())
    }

    /// `stale` has the servers with stale ephemeral znodes. Without `needs_choice`, nothing else differs.
    fn choices(
        &self,
        seen: &Observed,
        leader: &SavedTree,
        differing: &[SavedTree],
        stale: &[ServerId],
        needs_choice: bool,
    ) -> Error {
        let name = self.name;
        let is_intact = leader.manifest.is_good();
        let restore = |tree: &SavedTree| self.restore_hint(tree, is_intact);
        // A server can give up its disk only if the other voters are a majority.
        let can_replace = is_intact && 2 < seen.voters_in_sync().len();
        let replace = |id: &ServerId| command!("kubectl zk replace {} --id {}", name, id);
        // A replaced server copies the tree of whichever other server leads.
        let is_leader_stale = stale.contains(&leader.id);
        if can_replace
            && !needs_choice
            && !stale.is_empty()
            && (!is_leader_stale || stale.len() == 1)
        {
            let text =
                format!("the trees of ensemble {name} differ only in stale ephemeral znodes");
            let lines = Text::join(stale.iter().map(replace), " && ");
            return Error::new(Kind::Refused, text)
                .hint(text!("to remove them without downtime: {}", lines));
        }
        let keep_leaders = if can_replace && !is_leader_stale {
            let lines = differing.iter().map(|it| replace(&it.id));
            let (id, lines) = (leader.id, Text::join(lines, " && "));
            text!(
                "to keep the tree of server {id} while it leads, without downtime: {}",
                lines
            )
        } else {
            restore(leader)
        };
        let text = if differing.is_empty() {
            format!(
                "the tree of ensemble {name} does not match its own digest: znodes may have lost their parent"
            )
        } else {
            format!("the servers of ensemble {name} have different trees: choose the one to keep")
        };
        let error = Error::new(Kind::Refused, text).hint(keep_leaders);
        (differing.iter().map(restore).fold(error, Error::hint)).hint(LATER_WRITES)
    }

    fn restore_hint(&self, tree: &SavedTree, is_leader_intact: bool) -> Text {
        let restore = command!(
            "kubectl zk restore {} --from {}",
            self.name,
            tree.path.display()
        )
        .arg_if(!tree.manifest.is_good(), "--allow-inexact")
        // The restore's own backup of a damaged leader would fail.
        .arg_if(!is_leader_intact, "--no-backup");
        let line = restore;
        text!("to keep the tree of server {}: {}", tree.id, line)
    }
}
