//! Rules for versions and settings that risk data loss, full disks or exposure: `known-defects`,
//! `known-vulnerabilities`, `ineffective-login`, `loose-image`, `no-purge`, `open-admin` and
//! `unwise-settings`. The risks are latent, so only `check` runs these rules.

use std::collections::BTreeMap;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Version;
use crate::ensemble::advisories;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::image;
use crate::ensemble::intent::warnings;
use crate::ensemble::service_address_drift::is_loopback;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::ensemble::settings::servers::IMAGE;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const KNOWN_DEFECTS: Rule = Rule {
    id: "known-defects",
    severity: Severity::Warning,
    fine: "no server runs a release that is known to lose data",
    sees: &[Source::Answers],
    check: known_defects,
};

/// Reports ZooKeeper versions that can lose committed transactions.
fn known_defects(seen: &Observed) -> Vec<Case> {
    let mut having = servers_by_version(seen);
    having.retain(|version, _| version.has_data_loss_bugs());
    let case = |(version, ids): (Version, Vec<ServerId>)| {
        let whose = servers(ids.iter().copied());
        let verb = if ids.len() == 1 { "runs" } else { "run" };
        let what = format!(
            "{whose} {verb} ZooKeeper {version}, which can lose committed transactions because of known defects"
        );
        Case::new(what).about(ids).with_fix(update_to(seen, None))
    };
    having.into_iter().map(case).collect()
}

fn servers_by_version(seen: &Observed) -> BTreeMap<Version, Vec<ServerId>> {
    let mut all: BTreeMap<Version, Vec<ServerId>> = BTreeMap::new();
    for (member, answer) in seen.serving() {
        if let Some(version) = answer.version {
            all.entry(version).or_default().push(member.id);
        }
    }
    all
}

pub(super) const KNOWN_VULNERABILITIES: Rule = Rule {
    id: "known-vulnerabilities",
    severity: Severity::Info,
    fine: "no server runs a release with a known vulnerability",
    sees: &[Source::Answers],
    check: known_vulnerabilities,
};

fn known_vulnerabilities(seen: &Observed) -> Vec<Case> {
    let case = |(version, ids): (Version, Vec<ServerId>)| {
        let fix = update_to(seen, Some(advisories::first_fixed(version)));
        Some(
            Case::new(advisories::describe(version)?)
                .about(ids)
                .with_fix(fix),
        )
    };
    servers_by_version(seen)
        .into_iter()
        .filter_map(case)
        .collect()
}

pub(super) const LOGIN_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| {
        seen.ensemble()
            .is_some_and(|it| it.property("enforce.auth.schemes").is_some())
    },
    unknown_reason: |_, _| None,
};

pub(super) const INEFFECTIVE_LOGIN: Rule = Rule {
    id: "ineffective-login",
    severity: Severity::Warning,
    fine: "the required login is of a scheme that refuses strangers",
    sees: &[],
    check: |seen| Vec::from_iter(ineffective_login(seen)),
};

/// The fix needs TLS or SASL clients, so the manual has its steps.
fn ineffective_login(seen: &Observed) -> Option<Case> {
    let what = match seen.ensemble() {
        Some(ensemble) => warnings::ineffective_login(|key| ensemble.property(key)),
        None => seen.inspection.ineffective_login.known()?.clone(),
    };
    what.map(Case::new)
}

/// Returns the command that updates the ensemble's image to `release`, by default the newest known
/// one.
fn update_to(seen: &Observed, release: Option<Version>) -> Option<Text> {
    let newest = Version::of_image(DEFAULT_IMAGE);
    let release = release.or(newest)?.to_string();
    let image = image::with_tag(&seen.ensemble()?.image, &release);
    Some(seen.advice(&IMAGE.set(image)))
}

pub(super) const LOOSE_IMAGE: Rule = Rule {
    id: "loose-image",
    severity: Severity::Warning,
    fine: "the image names its release",
    sees: &[],
    check: loose_image,
};

/// Reports a floating image tag, which can turn a restart into an unintended upgrade.
fn loose_image(seen: &Observed) -> Vec<Case> {
    let case = |image: &String| {
        let what = format!(
            "the image {image} can be another release tomorrow, and a server that restarts would run it"
        );
        let runs = seen.serving().filter_map(|(_, answer)| answer.version);
        let case = Case::new(what).with_fix(update_to(seen, runs.max()));
        // The tag of a release line brings only patch releases.
        match image::release(image) {
            Some(_) => case.with_severity(Severity::Info),
            None => case,
        }
    };
    let mut run = seen
        .members
        .values()
        .filter_map(|it| Some(&it.pod.as_ref()?.image));
    let image = seen
        .ensemble()
        .map(|it| &it.image)
        .or_else(|| run.find(|it| image::is_unpinned(it)));
    let loose = image.filter(|it| image::is_unpinned(it));
    loose.map(case).into_iter().collect()
}

/// The setting for the snapshot purge interval, in hours. 0 disables purging.
const PURGE: &str = "autopurge.purgeInterval";

pub(super) const PURGE_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| {
        (seen.is_third_party() && seen.inspection.purges.known_items().next().is_none())
            .then(|| format!("neither the servers' logs nor their pods show {PURGE}"))
    },
};

pub(super) const NO_PURGE: Rule = Rule {
    id: "no-purge",
    severity: Severity::Warning,
    fine: "old snapshots and transaction logs are removed",
    sees: &[Source::Intent],
    check: no_purge,
};

/// Reports disabled purging, which lets snapshots and transaction logs fill the disk.
fn no_purge(seen: &Observed) -> Vec<Case> {
    let what = format!("{PURGE} is 0, so old snapshots and transaction logs fill the disks");
    let third_parties = seen.inspection.purges.known_items();
    let ids: Vec<ServerId> = third_parties
        .filter(|(_, purges)| !**purges)
        .map(|(id, _)| *id)
        .collect();
    if !ids.is_empty() {
        return vec![
            Case::new(what + ": set it to 1, unless a job of your own deletes them").about(ids),
        ];
    }
    let purge = seen.ensemble().and_then(|it| it.config.get(PURGE));
    let hours = purge.and_then(|hours| hours.trim().parse::<i64>().ok());
    if hours.is_none_or(|hours| 0 < hours) {
        return Vec::new();
    }
    let update = CONFIG.remove_entry(PURGE);
    vec![Case::new(what).with_fix(seen.advice(&update))]
}

pub(super) const OPEN_ADMIN: Rule = Rule {
    id: "open-admin",
    severity: Severity::Warning,
    fine: "the AdminServers listen inside their pods only",
    sees: &[Source::Intent],
    check: open_admin,
};

/// The setting for the AdminServer's listen address. `create` sets it to loopback.
const ADMIN: &str = "admin.serverAddress";

/// The setting that enables the AdminServer.
const ADMIN_ENABLED: &str = "admin.enableServer";

/// Reports AdminServers reachable from other pods. They expose server and client details without
/// authentication.
fn open_admin(seen: &Observed) -> Vec<Case> {
    let config = seen.ensemble().map(|it| &it.config);
    let config = config.filter(|it| it.get(ADMIN_ENABLED).is_none_or(|value| value != "false"));
    let address = config.and_then(|it| it.get(ADMIN));
    let Some(address) = address.filter(|address| !is_loopback(address)) else {
        return Vec::new();
    };
    let what = format!(
        "{ADMIN} is {address}: anyone who can reach a server's pod may ask its AdminServer about clients and settings"
    );
    let update = CONFIG.remove_entry(ADMIN);
    vec![Case::new(what).with_fix(seen.advice(&update))]
}

pub(super) const UNWISE_SETTINGS: Rule = Rule {
    id: "unwise-settings",
    severity: Severity::Info,
    fine: "nothing is unwise about the other settings",
    sees: &[Source::Intent],
    check: unwise_settings,
};

/// Repeats the warnings that `create` prints about settings.
fn unwise_settings(seen: &Observed) -> Vec<Case> {
    let advice = seen.ensemble().map(Ensemble::setting_warnings);
    advice.into_iter().flatten().map(Case::new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::intent::Storage;
    use crate::ensemble::observed::Intent;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    /// Returns the findings after `change` is applied to the desired state.
    fn found(rule: &Rule, change: impl Fn(&mut Ensemble)) -> Vec<String> {
        let mut seen = fixture::ensemble(3, 3);
        if let Intent::Known(ensemble) = &mut seen.intent {
            change(ensemble);
        }
        finding_lines(rule, &seen)
    }

    #[test]
    fn releases() {
        let mut seen = fixture::ensemble(3, 3);
        assert!(finding_lines(&KNOWN_DEFECTS, &seen).is_empty());
        for member in seen.members.values_mut().take(2) {
            fixture::response_mut(member).version = Some(Version(3, 9, 3));
        }
        assert_eq!(
            finding_lines(&KNOWN_DEFECTS, &seen),
            [
                "known-defects: servers 1 and 2 run ZooKeeper 3.9.3, which can lose committed transactions because of known defects [kubectl zk update zk --image docker.io/library/zookeeper:3.9.7 -n default]"
            ]
        );
    }

    #[test]
    fn images() {
        for firm in [
            "zookeeper:3.9.5",
            "r:5000/zookeeper@sha256:0",
            "zookeeper:latest@sha256:0",
        ] {
            assert!(
                found(&LOOSE_IMAGE, |it| it.image = firm.to_owned()).is_empty(),
                "{firm}"
            );
        }
        assert_eq!(
            found(&LOOSE_IMAGE, |it| it.image = "r:5000/zookeeper".to_owned()),
            [
                "loose-image: the image r:5000/zookeeper can be another release tomorrow, and a server that restarts would run it [kubectl zk update zk --image r:5000/zookeeper:3.9.5 -n default]"
            ]
        );
    }

    #[test]
    fn vulnerabilities_have_the_fix_of_their_release_line() {
        let mut seen = fixture::ensemble(1, 1);
        seen.intent = Intent::Known(Box::new(Ensemble::new(seen.name.clone())));
        fixture::response_mut(seen.members.values_mut().next().unwrap()).version =
            Some(Version(3, 8, 7));
        let [found] = finding_lines(&KNOWN_VULNERABILITIES, &seen)
            .try_into()
            .unwrap();
        assert!(
            found.starts_with("known-vulnerabilities: ") && found.contains("zookeeper:3.8.8"),
            "{found}"
        );
    }

    #[test]
    fn a_list_of_schemes_counts_only_if_it_is_enforced() {
        let with = |enabled: &str| {
            found(&INEFFECTIVE_LOGIN, |it| {
                it.jvm_flags = format!(
                    "-Dzookeeper.enforce.auth.enabled={enabled} -Dzookeeper.enforce.auth.schemes=x509,ip"
                );
            })
        };
        assert!(with("false").is_empty() && with("TRUE")[0].starts_with("ineffective-login: "));
    }

    #[test]
    fn purging() {
        let with = |hours: &str| {
            found(&NO_PURGE, |it| {
                it.config.insert(PURGE.to_owned(), hours.to_owned());
            })
        };
        assert!(found(&NO_PURGE, |_| ()).is_empty() && with("24").is_empty());
        assert_eq!(
            with("0"),
            [
                "no-purge: autopurge.purgeInterval is 0, so old snapshots and transaction logs fill the disks [kubectl zk update zk --config autopurge.purgeInterval- -n default]"
            ]
        );
    }

    #[test]
    fn admin_servers() {
        let at = |address: &str| {
            found(&OPEN_ADMIN, |it| {
                it.config.insert(ADMIN.to_owned(), address.to_owned());
            })
        };
        assert!(found(&OPEN_ADMIN, |_| ()).is_empty());
        assert!(at("127.0.0.1").is_empty() && at("localhost").is_empty() && at("::1").is_empty());
        assert_eq!(
            at("0.0.0.0"),
            [
                "open-admin: admin.serverAddress is 0.0.0.0: anyone who can reach a server's pod may ask its AdminServer about clients and settings [kubectl zk update zk --config admin.serverAddress- -n default]"
            ]
        );
    }

    #[test]
    fn risky_settings_are_reported() {
        assert!(found(&UNWISE_SETTINGS, |_| ()).is_empty());
        assert_eq!(
            found(&UNWISE_SETTINGS, |it| it.storage = Storage::Ephemeral),
            [
                "unwise-settings: --ephemeral keeps the data in the pods: if all of them are lost at once, the data is gone, and only a new ensemble can take its place [-]"
            ]
        );
    }
}
