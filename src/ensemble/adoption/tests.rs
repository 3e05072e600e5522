//! Tests for the record of an adoption and for the source's configuration files.

pub(crate) mod fixture;
mod jaas;
mod record;
mod server_config;
