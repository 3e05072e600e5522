//! Joins the three groups of the table of settings: `servers`, `pods` and `access`.

pub(crate) mod access;
mod pods;
pub(crate) mod servers;

use crate::ensemble::settings::definition::Setting;

/// Returns the settings in the order of an exported file.
pub(crate) fn all() -> impl Iterator<Item = &'static Setting> {
    [servers::SETTINGS, access::SETTINGS, pods::SETTINGS]
        .into_iter()
        .flatten()
}
