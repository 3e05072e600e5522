//! The settings without which an ACL protects nothing from whoever reaches a port. Every new ensemble
//! has them, and an earlier one gets them from `update`.
//! They restrict the whitelist of four-letter words and the AdminServer, and turn on quorum TLS.

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::version::Version;

pub(crate) const WHITELIST: &str = "4lw.commands.whitelist";
const ADMIN_SNAPSHOT: &str = "admin.snapshot.enabled";

/// The words leave out `cons`, `dump`, `wchc` and `wchp`, which show session ids and paths, and `hash`,
/// against which a guess of a znode's data can be tested.
const SETTINGS: [(&str, &str); 3] = [
    (WHITELIST, "srvr,mntr,ruok,conf,stat,envi,dirs,wchs,isro"),
    ("admin.restore.enabled", "false"),
    (ADMIN_SNAPSHOT, "false"),
];

const REVEALING_WORDS: [&str; 6] = ["*", "cons", "dump", "wchc", "wchp", "hash"];

/// The first release whose AdminServer requires every permission on the root for a snapshot, instead
/// of any (CVE-2025-58457).
const CHECKS_WHOLE_ACL: Version = Version(3, 9, 4);

/// Whether a recorded default is not needed with this image. `repair --data` uses the snapshots.
pub(super) fn is_needless(key: &str, image: &str) -> bool {
    key == ADMIN_SNAPSHOT && Version::of_image(image).is_some_and(|it| CHECKS_WHOLE_ACL <= it)
}

impl Ensemble {
    /// Returns these settings with TLS between the servers and the safeguards, and without the commands
    /// that bypass ACLs.
    #[must_use]
    pub(crate) fn protected(mut self) -> Self {
        if !self.has_own_quorum_tls() {
            self.security.quorum_tls = QuorumTls::Required;
        }
        let settings = SETTINGS.map(|(key, value)| (key.to_owned(), value.to_owned()));
        self.defaults.config.extend(settings);
        self.defaults.safeguards = true;
        self
    }

    /// Whether the ensemble was created with the protections, or has been updated to them.
    pub(crate) fn is_protected(&self) -> bool {
        self.defaults.config.contains_key(WHITELIST) && self.has_quorum_tls()
    }

    /// Whether a plain `update` has anything to add.
    pub(crate) fn needs_upgrade(&self) -> bool {
        !(self.is_protected() && self.has_safeguards())
    }

    /// Returns the words of the user's own whitelist that show sessions or paths to every client.
    pub(crate) fn revealing_words(&self) -> Vec<&str> {
        let words = self
            .config
            .get(WHITELIST)
            .into_iter()
            .flat_map(|it| it.split(','));
        words
            .map(str::trim)
            .filter(|it| REVEALING_WORDS.contains(it))
            .collect()
    }

    /// Whether the servers authenticate each other once any migration has finished.
    pub(crate) fn has_quorum_tls(&self) -> bool {
        self.security.final_stage().quorum == QuorumTls::Required || self.has_own_quorum_tls()
    }

    fn has_own_quorum_tls(&self) -> bool {
        self.property("sslQuorum")
            .is_some_and(|it| it.eq_ignore_ascii_case("true"))
    }
}
