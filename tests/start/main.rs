//! Runs the start script in bash with a temporary disk and a stub for ZooKeeper. Covers disk
//! states, the environment, the seal, and kills at any point. `tests/live` covers what needs a real
//! server.

#![expect(clippy::unwrap_used, reason = "a test fails by it")]

mod address_file;
mod addresses;
mod adopt;
mod defaults;
mod disk_ownership;
mod dns;
mod environment;
mod full_disk;
mod late_services;
mod member_lists;
mod outdated_disk;
mod pod;
mod purge;
mod restore_scripts;
mod script_process;
mod secret_contents;
mod secure;
mod settings;
mod sigkill;
mod sigterm;
mod stalled_leader;
mod standalone;
mod stub_server;
mod swap_script;
mod tls_files;
