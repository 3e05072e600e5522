//! The names and the recorded state of a move to new disks (`update --replace-disks`).
//! Its progress is not recorded, because the claims show it.

use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::observed::Fact;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

impl EnsembleName {
    /// The ConfigMap that marks the unfinished update as one that replaces disks.
    pub(crate) fn disk_move(&self) -> String {
        format!("{self}-disk-move")
    }

    /// The claim and the pod that try a new disk, and the ConfigMap that owns them.
    pub(crate) fn disk_trial(&self) -> String {
        format!("{self}-disk-trial")
    }

    /// The ConfigMap that owns the pod which tries a new image.
    pub(crate) fn image_trial(&self) -> String {
        format!("{self}-image-trial")
    }
}

impl Observed {
    /// Whether an update is unfinished that only `--replace-disks` can finish.
    pub(crate) fn is_moving_disks(&self) -> bool {
        self.updating && self.lists_config_map(&self.name.disk_move())
    }

    /// Returns the ConfigMaps that a killed move has left, and that no longer mean anything.
    pub(crate) fn disk_move_leftovers(&self) -> Vec<String> {
        let marker = (!self.updating).then(|| self.name.disk_move());
        let all = marker.into_iter().chain([self.name.disk_trial()]);
        all.filter(|it| self.lists_config_map(it)).collect()
    }

    /// Returns the command that continues an unfinished update.
    pub(crate) fn continue_update_command(&self) -> Suggestion {
        command!("kubectl zk update {}", self.name)
            .arg_if(self.is_moving_disks(), "--replace-disks")
    }

    fn lists_config_map(&self, name: &str) -> bool {
        matches!(&self.config_maps, Fact::Known(all) if all.contains(name))
    }
}
