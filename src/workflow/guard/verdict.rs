//! Turns the guard's review into warnings, questions and refusals, with the hints that suit a verb.
//! It decides what `--force` accepts, and words the refusals for TTL znodes and cut-off clients.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::cluster::observe::connected_clients::describe_client;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::formatting::count;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::notation::Consent::Force;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::health::danger::Mismatch;
use crate::health::danger::Setting;
use crate::health::danger::Severity;
use crate::health::sizing;
use crate::observation::client_access::DENIED;
use crate::plan::client_impact::Impact;
use crate::plan::client_impact::NEW_ISSUER;
use crate::plan::client_impact::Restriction;
use crate::plan::guard::Review;
use crate::plan::guard::Transition;
use crate::plan::guard::agreement::Disagreement;
use crate::plan::guard::security::Obstacle;
use crate::text::Text;
use crate::text::text;

/// The way by which a command leads to new settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Route {
    Update {
        force: bool,
        undo: bool,
    },
    /// Another verb starts servers with the settings of an unfinished change.
    Pending,
    RetainedDisks,
    Adoption,
}

impl Route {
    pub(super) fn is_forced(self) -> bool {
        matches!(self, Self::Update { force: true, .. })
    }

    /// An undo is the way out of an emergency, so it only warns of most dangers.
    pub(super) fn is_undo(self) -> bool {
        matches!(self, Self::Update { undo: true, .. })
    }
}

pub(super) struct Verdict<'a> {
    pub(super) context: &'a Context<'a>,
    /// Completes "cannot ACTION ensemble zk".
    pub(super) action: &'a str,
    pub(super) route: Route,
    pub(super) transition: &'a Transition,
}

impl Verdict<'_> {
    pub(super) fn require_possible(&self, review: &Review) -> Result<(), Error> {
        let Ensemble { name, security, .. } = &self.transition.wanted;
        let (text, hint) = match review.obstacle {
            None => return Ok(()),
            Some(Obstacle::NoDisks) => (
                text!(
                    "ensemble {name} has no disks, so its servers cannot change to or from TLS mode only while it runs"
                ),
                text!(
                    "copy it instead: {}",
                    command!(
                        "kubectl zk clone {} NEW --tls={}",
                        name,
                        security.tls.as_str()
                    )
                ),
            ),
            Some(Obstacle::OwnQuorumTls) => (
                text!(
                    "the servers of ensemble {name} use quorum TLS from {}, and would refuse the plugin's certificates",
                    CONFIG
                ),
                text!(
                    "turn it off first, with one update for {} and another for {}",
                    CONFIG.set_entry("portUnification", true),
                    CONFIG.set_entry("sslQuorum", false)
                ),
            ),
        };
        Err(Error::new(Kind::Refused, text).hint(hint))
    }

    /// Refuses a change that needs stages, and prints them.
    pub(super) fn require_agreement(&self) -> Result<(), Error> {
        let found = self
            .transition
            .disagreement()
            .filter(|_| !self.route.is_forced());
        let Some(Disagreement { why, stages }) = found else {
            return Ok(());
        };
        let name = &self.transition.wanted.name;
        let text = format!(
            "cannot {} ensemble {name} in one rolling restart: {why}",
            self.action
        );
        let hints = stages.iter().zip(1..).map(|(change, number)| {
            let advice = change.advice(name, false);
            text!("stage {number} of {}: {}", stages.len(), advice)
        });
        Err(hints
            .fold(Error::new(Kind::Refused, text), Error::hint)
            .hint(
                "make your other changes, such as key stores or a JAAS file, with the first stage",
            )
            .hint(text!(
                "to accept an outage instead, {}",
                self.way_to_insist()
            )))
    }

    /// Refuses settings that the data does not fit. `--force` never accepts the loss of znodes.
    /// `is_pending` says whether the settings are already stored.
    pub(super) fn require_fit(
        &self,
        review: &Review,
        data: &DataProfile,
        is_pending: bool,
    ) -> Result<(), Error> {
        let all = &review.mismatches;
        let deletes = all.iter().any(|it| it.setting.protects_znodes());
        // An adoption has no `--force`, and its source may already be near a limit.
        let least = match self.route {
            Route::Update { undo: false, .. } | Route::Pending => Severity::Near,
            Route::Adoption => Severity::Tight,
            Route::Update { undo: true, .. } | Route::RetainedDisks => Severity::Unusable,
        };
        let is_harmful = |it: &Mismatch| {
            Severity::Unusable <= it.severity || least <= it.severity && !it.is_doubtful
        };
        if !deletes && (self.route.is_forced() || !all.iter().any(is_harmful)) {
            return Ok(());
        }
        let flags = sizing::change(data, &self.transition.wanted, all);
        let is_lowered = all
            .iter()
            .any(|it| self.transition.lowers_any(&[it.setting]));
        let cause = if self.transition.drops_foreign_source && !is_lowered {
            "without the environment variables that were added to its pods"
        } else {
            "with the new settings"
        };
        let error = self.refusal(&format!("{cause}, {}", sizing::problems(all)));
        let error = error.hint(if is_pending {
            text!(
                "a server that restarts may get those settings, so correct them now: {}",
                flags.cure(&self.transition.wanted.name)
            )
        } else {
            let is_about_clients =
                |it: &Mismatch| matches!(it.setting, Setting::MaxClientCnxns | Setting::MaxCnxns);
            if all.iter().all(is_about_clients) {
                text!("the clients need {}", flags)
            } else {
                text!("the data needs {}", flags)
            }
        });
        Err(if deletes {
            error.hint(
                "or delete those znodes with `znode rm`, stop the clients that create them, and \
                 try again",
            )
        } else {
            error.hint(text!("or {}", self.way_to_insist()))
        })
    }

    /// Refuses to risk znodes in data that could not be examined. A limit that is too low only
    /// keeps a server from starting, and a check that lacks a right is skipped.
    pub(super) fn require_verified(&self, why: &Error) -> Result<Option<String>, Error> {
        let unverified = self.transition.needing_znodes();
        let mut names: Vec<&str> = unverified.iter().map(|it| it.name()).collect();
        if names.is_empty() && self.transition.examines_znodes() {
            names.push("JVM flags");
        }
        let cause = match &why.lacks {
            Some(denied) => format!("this right is missing: {}", denied.right),
            None => self.context.ui.word(why),
        };
        let text = format!(
            "it is unknown whether the data still needs its {}: {cause}",
            names.join(" and ")
        );
        let deletes = unverified.iter().any(|it| it.protects_znodes());
        if !deletes || self.route.is_forced() || why.lacks.is_some() {
            return Ok((!names.is_empty()).then_some(text));
        }
        let error = self.refusal(&format!(
            "the new settings would delete TTL znodes, and {text}"
        ));
        Err(match self.route {
            Route::RetainedDisks | Route::Adoption => error.hint(self.way_to_insist()),
            Route::Update { .. } | Route::Pending => error
                .hint(command!(
                    "kubectl zk status {}",
                    self.transition.wanted.name
                ))
                .hint(text!(
                    "if there are no TTL znodes, {}",
                    self.way_to_insist()
                )),
        })
    }

    /// Prints the affected clients, and refuses if any would be cut off.
    pub(super) async fn require_clients_served(&self, review: &Review) -> Result<(), Error> {
        let mut cut_off: BTreeSet<IpAddr> = BTreeSet::new();
        for (impact, address) in &review.clients {
            let (Impact::CutOff(why) | Impact::Unknown(why) | Impact::Possible(why)) = impact;
            let client = describe_client(self.context.cluster, *address).await;
            self.context.ui.warning(&format!("{client} {why}"));
            cut_off.extend(matches!(impact, Impact::CutOff(_)).then_some(*address));
        }
        if self.route.is_forced() || cut_off.is_empty() {
            return Ok(());
        }
        let clients = count(cut_off.len(), "client");
        let again = "reconfigure those clients and run the same command again";
        let is_denied = review
            .clients
            .iter()
            .any(|(it, _)| *it == Impact::CutOff(DENIED));
        if self.route == Route::Pending && is_denied {
            let why = format!("that restores its NetworkPolicy, and {clients} would be cut off");
            return Err(self
                .refusal(&why)
                .hint("first admit their namespaces or addresses with `update --allow-from`"));
        }
        if self.route == Route::Pending {
            return Err(self
                .refusal(&format!(
                    "the servers would get the settings of an unfinished change, and {clients} \
                     would be cut off"
                ))
                .hint(again)
                .hint(text!("or {}", self.way_to_insist())));
        }
        let mut error = self.refusal(&format!("{clients} would be cut off"));
        if is_denied {
            error = error.hint(text!(
                "every update writes the NetworkPolicy; to admit them, give {} its \
                 present values and their namespaces or addresses",
                ALLOW_FROM
            ));
        }
        if review
            .clients
            .iter()
            .all(|(it, _)| *it == Impact::CutOff(NEW_ISSUER))
        {
            return Err(error.hint(text!(
                "add the new root CA to their trust stores, which the plugin cannot read, and \
                 then add {}",
                Force
            )));
        }
        let flags = self.flags_for_all_clients();
        if !flags.is_empty() {
            error = error.hint(text!(
                "first serve both kinds of clients: {}",
                self.context
                    .look_up_advice(&self.transition.wanted.name, &flags)
                    .await
            ));
        }
        Err(error.hint(text!("{again}, or add {} to cut them off", Force)))
    }

    pub(super) fn way_to_insist(&self) -> Text {
        let name = &self.transition.wanted.name;
        match self.route {
            Route::Update { .. } => text!("add {}", Force),
            Route::Pending => text!(
                "finish the change regardless: {}",
                command!("kubectl zk update {} --force", name)
            ),
            Route::RetainedDisks => text!(
                "start it as it was, and then change the setting with update: {}",
                command!("kubectl zk create {}", name)
            ),
            Route::Adoption => {
                "adopt it with its present settings, and then change them with update".into()
            }
        }
    }

    /// Returns the flags of an intermediate state in which clients can be reconfigured.
    fn flags_for_all_clients(&self) -> SettingChange {
        let mut flags = BTreeSet::new();
        for (id, Ensemble { security, .. }) in &self.transition.running {
            let restrictions = self.transition.restrictions(*id).into_iter();
            flags.extend(restrictions.filter_map(|it| match it {
                Restriction::NoPlaintext | Restriction::Require(AuthScheme::X509)
                    if !security.tls.is_on() =>
                {
                    Some(TLS.set("both"))
                }
                Restriction::NoTls if security.tls == ClientTls::Only => Some(TLS.set("both")),
                Restriction::Require(AuthScheme::Sasl)
                    if !security.has_sasl() && !security.requires_own_sasl() =>
                {
                    Some(SASL.enable("true"))
                }
                _ => None,
            }));
        }
        flags.into_iter().collect()
    }

    fn refusal(&self, why: &str) -> Error {
        let (action, name) = (self.action, &self.transition.wanted.name);
        Error::new(
            Kind::Refused,
            format!("cannot {action} ensemble {name}: {why}"),
        )
    }
}
