//! Copies the data of an ensemble (`capture`), writes it as an archive (`archive_writer`) to its
//! `destination`, and reads any ZooKeeper data. Backups, the guard and `replace` build on it.
//!
//! Every verb reads data through `reader`. It opens an `input_source` as a `container` of files,
//! lets `layout_detection` decide what those files are, and reads them as a backup (`manifest`) or
//! as a server's data directory (`data_dir`).

pub(crate) mod archive_writer;
pub(crate) mod capture;
pub(crate) mod checksum;
pub(crate) mod compression;
mod container;
mod data_dir;
pub(crate) mod data_doubts;
pub(crate) mod destination;
mod disk_command;
pub(crate) mod encryption;
pub(crate) mod file_name;
pub(crate) mod format_detection;
pub(crate) mod incomplete_data;
pub(crate) mod input_source;
mod layout_detection;
pub(crate) mod manifest;
pub(crate) mod open_bucket;
mod overlooked_newer_data;
pub(crate) mod read_error;
pub(crate) mod reader;
pub(crate) mod saved_secrets;
pub(crate) mod secret_index;
pub(crate) mod server_logs;
mod snappy;
mod snapshot_name_check;
pub(crate) mod temp_file;
pub(crate) mod timeline;
pub(crate) mod tree_diff;
mod txn_logs;

pub use crate::archive::reader::read_tree;
