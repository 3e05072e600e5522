//! The flags with which `update` and `diff` ask for new disks.

use clap::Args;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::Storage;
use crate::ensemble::settings::values::object_name;
use crate::error::Error;
use crate::error::Kind;

#[derive(Args, Debug)]
pub(crate) struct DiskFlags {
    /// StorageClass to move the disks to; requires --replace-disks
    #[arg(long, value_name = "NAME", value_parser = object_name, requires = "replace_disks")]
    pub(crate) storage_class: Option<String>,
    /// Delete disks that cannot be changed in place, one at a time; each server copies the data to a
    /// new disk
    #[arg(long)]
    pub(crate) replace_disks: bool,
}

impl DiskFlags {
    pub(super) fn apply(&self, desired: &mut Ensemble) -> Result<(), Error> {
        match (&mut desired.storage, &self.storage_class) {
            (_, None) => {}
            (Storage::Claim { class, .. }, wanted) => class.clone_from(wanted),
            (Storage::Ephemeral, Some(_)) => {
                let text = "--storage-class sets the class of a disk, but this ensemble keeps its data in its pods";
                return Err(Error::new(Kind::Usage, text));
            }
        }
        Ok(())
    }
}
