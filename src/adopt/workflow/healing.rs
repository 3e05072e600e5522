//! Restores what a finished adoption has lost: its record and its Services. The reconciler then
//! leads the names to the servers and stops the old ones, as in any run.

use k8s_openapi::api::core::v1::Service;

use crate::adopt::manifest::restored_service::restored_service;
use crate::adopt::workflow::options::AdoptOptions;
use crate::cluster::change::apply::one_object::apply_one;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::apply::options::Precondition;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::set_intent;
use crate::cluster::observe::inheritance;
use crate::cluster::observe::inheritance::inheritances_from;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::lease::ChangeLease;
use crate::ensemble::Ensemble;
use crate::ensemble::observed::inheritance::Inheritance;
use crate::ensemble::observed::inheritance::InheritedRoute;
use crate::error::Error;

pub(super) struct Healing {
    stored: Ensemble,
    found: Inheritance,
    services: Vec<Service>,
}

impl Healing {
    /// Finds a finished adoption of the source, and says what will differ from the original.
    /// `recorded` is the ensemble whose record names the source.
    pub(super) async fn find(
        context: &Context<'_>,
        options: &AdoptOptions,
        recorded: Option<&Ensemble>,
    ) -> Result<Option<Self>, Error> {
        let cluster = context.cluster;
        if recorded.is_some_and(|it| it.adoption_record().is_in_progress()) {
            return Ok(None);
        }
        let heirs = inheritance::heirs(cluster).await;
        let name = recorded.map(|it| &it.name).or(options.name.as_ref());
        let all = inheritances_from(cluster, options.source.as_str(), &heirs).await?;
        let Some((stored, found)) = all
            .into_iter()
            .find(|(it, _)| name.is_none_or(|name| *name == it.name))
        else {
            return Ok(None);
        };
        let mut services = Vec::new();
        let recorded = found.source().services.iter();
        for (name, service) in recorded.filter(|_| !found.is_presumed_retired) {
            let live: Option<Service> = cluster.get(name).await?;
            if live.is_none() {
                let loss = if service.is_headless {
                    ""
                } else {
                    ", with the type ClusterIP and a new address"
                };
                context.ui.warning(&format!(
                    "Service {name} was deleted, and will be created again{loss}"
                ));
            }
            if found.routes.get(name) == Some(&InheritedRoute::Elsewhere)
                && found.recreated.is_empty()
            {
                context.ui.status(&format!(
                    "restore the route from Service {name} to the servers"
                ));
            }
            services.extend(restored_service(&stored.name, name, service, live.as_ref()));
        }
        Ok(Some(Self {
            stored,
            found,
            services,
        }))
    }

    /// Returns the intent with the current record.
    pub(super) fn ensemble(&self) -> Ensemble {
        self.stored.with_adoption(self.found.record.clone())
    }

    pub(super) async fn apply(
        &self,
        context: &Context<'_>,
        options: &AdoptOptions,
        lease: &ChangeLease<'_>,
    ) -> Result<(), Error> {
        let (cluster, desired, id) = (context.cluster, self.ensemble(), lease.id());
        if desired != self.stored {
            let (seen, current) = require_intent(context, &desired.name, "change").await?;
            if current != self.stored
                || !lease.is_held_in(&seen)
                || set_intent(cluster, &seen, &desired, &seen.leaving).await? == Written::Stale
            {
                return Err(options.refusal("another command has changed its adoption"));
            }
        }
        let how = ApplyOptions {
            held: Some(lease.fence_token(&id)),
            force: true,
            precondition: Precondition::Unchanged,
            ..ApplyOptions::default()
        };
        for service in &self.services {
            apply_one(cluster, service, how).await?;
        }
        Ok(())
    }
}
