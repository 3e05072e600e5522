//! The sources and goals that the tests cover, and the real pod templates of their new servers.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use k8s_openapi::api::core::v1::PodTemplateSpec;

use crate::adopt::manifest::servers::adoption_server;
use crate::adopt::plan::AdoptGoal;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::PodNames;
use crate::ensemble::adoption::tests::fixture;

/// The identity of a pod template, and the settings that decide with whom its server can work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Template {
    revision: usize,
    pub(super) is_static: bool,
    pub(super) accepts_sasl: bool,
    pub(super) requires_sasl: bool,
}

pub(super) struct Scenario {
    pub(super) ensemble: Ensemble,
    pub(super) first_record: Adoption,
    pub(super) goal: AdoptGoal,
    revisions: RefCell<Vec<PodTemplateSpec>>,
    templates: RefCell<BTreeMap<(Phase, u8), Template>>,
}

impl Scenario {
    pub(super) fn new(method: Method, old_ids: RangeInclusive<u8>, voters: u8) -> Self {
        Self {
            ensemble: fixture::new_ensemble(voters),
            first_record: Adoption {
                pod_names: (method != Method::Swap).then_some(PodNames::Unpinned),
                ..fixture::record(method, old_ids)
            },
            goal: AdoptGoal {
                final_ids: (1..=voters).collect(),
                voters,
                observe_only: false,
                backs_up: true,
                dns_delay: Duration::from_secs(30),
            },
            revisions: RefCell::default(),
            templates: RefCell::default(),
        }
    }

    fn with_quorum_sasl(mut self) -> Self {
        self.first_record.quorum_sasl = true;
        self
    }

    /// The servers bind by DNS, or an earlier release wrote the record.
    fn without_pinning(mut self) -> Self {
        self.first_record.pod_names = None;
        self
    }

    fn with_observer(mut self) -> Self {
        self.ensemble.observers = 1;
        self.goal.final_ids = self.ensemble.server_numbers();
        self
    }

    pub(super) fn all(method: Method) -> Vec<Self> {
        let of = |old_ids, voters| Self::new(method, old_ids, voters);
        let mut all = Vec::new();
        if method != Method::Seats {
            all.extend([of(1..=1, 1), of(1..=1, 3), of(0..=0, 1)]);
        }
        if method != Method::Copy {
            all.extend([
                of(1..=3, 3),
                of(0..=2, 3).with_quorum_sasl(),
                of(1..=3, 3).with_quorum_sasl(),
                of(1..=3, 3).with_observer(),
                of(1..=3, 1),
                of(1..=3, 5),
                of(1..=5, 5),
                of(0..=4, 3),
            ]);
        }
        match method {
            Method::Swap => {}
            Method::Seats => all.push(of(1..=3, 3).without_pinning()),
            Method::Copy => all.push(of(1..=1, 1).without_pinning()),
        }
        all
    }

    pub(super) fn name(&self) -> String {
        let Adoption {
            method,
            source,
            quorum_sasl,
            ..
        } = &self.first_record;
        format!(
            "{method:?} from {:?} to {:?}, SASL {quorum_sasl}",
            source.ids(),
            self.goal.final_ids
        )
    }

    /// A server's template is built once for each phase, because that is slow.
    pub(super) fn template(&self, record: &Adoption, id: u8) -> Template {
        let build = || {
            let spec = adoption_server(&self.ensemble, record, id)
                .spec
                .unwrap()
                .template;
            let variables = spec.spec.as_ref().unwrap().containers[0]
                .env
                .clone()
                .unwrap();
            let value = |name: &str| {
                variables
                    .iter()
                    .find(|it| it.name == name)?
                    .value
                    .as_deref()
            };
            let mut revisions = self.revisions.borrow_mut();
            let revision = revisions
                .iter()
                .position(|it| *it == spec)
                .unwrap_or(revisions.len());
            revisions.push(spec);
            Template {
                revision,
                is_static: value("ZK_STATIC").is_some(),
                accepts_sasl: value("ZK_QUORUM_SASL").is_some(),
                requires_sasl: value("ZK_QUORUM_SASL") == Some("use"),
            }
        };
        *self
            .templates
            .borrow_mut()
            .entry((record.phase, id))
            .or_insert_with(build)
    }
}
