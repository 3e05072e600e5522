//! Decides for `scale` whether fewer servers admit the connections that an ensemble has, within
//! `maxClientCnxns` and `maxCnxns`, and finds limits that would.

use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::ensemble::Ensemble;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::health::danger::Setting;
use crate::health::danger::WARN_PERCENT;
use crate::health::danger::connection_limit;

/// Connections that are near or above a limit, however they spread over the servers.
pub(crate) struct Crowd {
    pub(crate) setting: Setting,
    /// The client, unless the limit is for all of them.
    pub(crate) address: Option<IpAddr>,
    pub(crate) open: u64,
    pub(crate) admitted: u64,
}

/// Takes the address of each connection, and whether it uses the TLS port. Each port counts its own.
pub(crate) fn crowds(connections: &[(IpAddr, bool)], servers: &[&Ensemble]) -> Vec<Crowd> {
    let mut counts = BTreeMap::new();
    for &(address, port) in connections {
        for key in [
            (Setting::MaxClientCnxns, Some(address), port),
            (Setting::MaxCnxns, None, port),
        ] {
            *counts.entry(key).or_insert(0) += 1;
        }
    }
    let all = counts.into_iter().map(|((setting, address, _), open)| {
        let limits = servers.iter().map(|it| connection_limit(it, setting));
        let admitted = limits.fold(0, u64::saturating_add);
        Crowd {
            setting,
            address,
            open,
            admitted,
        }
    });
    all.filter(|it| WARN_PERCENT * u128::from(it.admitted) <= 100 * u128::from(it.open))
        .collect()
}

/// Returns limits with which this many servers admit twice these connections.
pub(crate) fn raised_limits(crowds: &[Crowd], servers: usize) -> SettingChange {
    let raise = |setting: Setting| {
        let open = crowds
            .iter()
            .filter(|it| it.setting == setting)
            .map(|it| it.open)
            .max()?;
        Some(CONFIG.set_entry(setting.name(), (2 * open).checked_div(servers as u64)?))
    };
    [Setting::MaxClientCnxns, Setting::MaxCnxns]
        .into_iter()
        .filter_map(raise)
        .collect()
}
