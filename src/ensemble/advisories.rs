//! The vulnerabilities (CVEs) that Apache has published for ZooKeeper 3.8 and 3.9, and the warning
//! about them. The release checklist in `krew/README.md` keeps the table current.

use crate::ensemble::Version;

/// Each advisory, the newest first, with the patch releases of 3.8 and 3.9 that fix it. A line that
/// never had the vulnerability has 0.
const ADVISORIES: [(&str, u8, u8); 16] = [
    ("CVE-2026-115448", 8, 7),
    ("CVE-2026-100302", 8, 7),
    ("CVE-2026-100300", 8, 7),
    ("CVE-2026-100252", 8, 7),
    ("CVE-2026-100235", 8, 7),
    ("CVE-2026-84501", 7, 6),
    ("CVE-2026-84439", 7, 6),
    ("CVE-2026-79993", 7, 6),
    ("CVE-2026-59969", 7, 6),
    ("CVE-2026-59739", 7, 6),
    ("CVE-2026-24308", 6, 5),
    ("CVE-2026-24281", 6, 5),
    ("CVE-2025-58457", 0, 4),
    ("CVE-2024-51504", 0, 3),
    ("CVE-2024-23944", 4, 2),
    ("CVE-2023-44981", 3, 1),
];

/// The number of advisories that a message names.
const NAMED: usize = 3;

/// Returns the first release of the same line that has no known vulnerability, or that of 3.9 for an
/// earlier line.
pub(crate) fn first_fixed(version: Version) -> Version {
    let (_, of_3_8, of_3_9) = ADVISORIES[0];
    match version {
        Version(3, 8, _) => Version(3, 8, of_3_8),
        _ => Version(3, 9, of_3_9),
    }
}

/// Describes the vulnerabilities of a release, if it has any.
pub(crate) fn describe(version: Version) -> Option<String> {
    let fixed = first_fixed(version);
    let is_open = |(_, of_3_8, of_3_9): &&(&str, u8, u8)| match version {
        Version(3, 8, patch) => patch < *of_3_8,
        Version(3, 9, patch) => patch < *of_3_9,
        _ => false,
    };
    if version < Version(3, 8, 0) {
        return Some(format!(
            "ZooKeeper {version} has published vulnerabilities, and its release line gets no fixes: use {fixed}"
        ));
    }
    let open: Vec<&str> = ADVISORIES.iter().filter(is_open).map(|it| it.0).collect();
    (!open.is_empty()).then(|| {
        format!(
            "ZooKeeper {version} has {} published vulnerabilities, such as {}, which {fixed} fixes",
            open.len(),
            open[..NAMED.min(open.len())].join(", ")
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::settings::servers::DEFAULT_IMAGE;

    #[test]
    fn each_release_has_the_advisories_that_later_ones_fix() {
        for (version, count) in [
            (Version(3, 9, 4), 12),
            (Version(3, 9, 0), 16),
            (Version(3, 8, 0), 14),
        ] {
            assert!(
                describe(version).unwrap().contains(&format!(" {count} ")),
                "{version}"
            );
        }
        assert!(describe(Version(3, 4, 14)).unwrap().contains("no fixes"));
        for version in [
            Version::of_image(DEFAULT_IMAGE).unwrap(),
            Version(3, 8, 8),
            Version(3, 10, 0),
        ] {
            assert_eq!(describe(version), None);
        }
    }

    #[test]
    fn the_manual_recommends_the_first_fixed_releases() {
        let [older, newer] = [8, 9].map(|line| first_fixed(Version(3, line, 0)));
        let advice = format!("Use {newer} or later, or a 3.8 release from {older}.");
        assert!(include_str!("../../docs/versions.md").contains(&advice));
    }
}
