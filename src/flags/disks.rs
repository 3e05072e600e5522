//! `--replace-disks` and `--storage-class`, with which `update` and `diff` ask for new disks.

use clap::Args;

use crate::ensemble::settings::values::object_name;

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
