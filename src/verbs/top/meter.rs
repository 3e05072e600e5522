//! Samples all servers at an interval for `top`, and names the pods behind the clients' addresses.
//! It has the timeout of a sample, the limits on pod lookups, and how long their names are cached.
//!
//! Without an AdminServer, a sample uses four-letter words, so some columns and the clients of a
//! second client port are missing.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::future::try_join_all;
use tokio::time::Instant;

use crate::cluster::Unreachable;
use crate::cluster::fault::forbidden::Denied;
use crate::cluster::observe::connected_clients::pod_with_address;
use crate::cluster::observe::load_sampler::LoadSampler;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::LoadSamples;
use crate::error::Error;
use crate::error::Kind;
use crate::tools::view::top::TopView;
use crate::tools::view::top::items::ClientLoad;
use crate::tools::view::top::items::TopItem;

const SAMPLE_TIMEOUT: Duration = Duration::from_secs(5);

/// The time after which the servers' pods are listed again, because the ensemble may have been scaled.
const RELIST_INTERVAL: Duration = Duration::from_secs(10);

/// The time for which a pod's name is reused while its address stays connected.
const NAME_LIFETIME: Duration = Duration::from_secs(120);

/// The limits on pod lookups: in one refresh, and at a time.
const MAX_LOOKUPS: usize = 50;
const CONCURRENT_LOOKUPS: usize = 8;

pub(super) struct LoadMeter<'a> {
    context: &'a Context<'a>,
    seen: Observed,
    listed: Instant,
    pub(super) interval: Duration,
    samplers: BTreeMap<ServerId, LoadSampler>,
    /// The last samples, with their breakdown and time.
    last: Option<(LoadSamples, Breakdown, Instant)>,
    /// `NAMESPACE/NAME` by address, and the time of the lookup.
    pod_names: BTreeMap<String, (Option<String>, Instant)>,
}

impl<'a> LoadMeter<'a> {
    pub(super) async fn new(
        context: &'a Context<'a>,
        mut seen: Observed,
        interval: Duration,
    ) -> Self {
        let pods = seen.members.values_mut().filter_map(|it| it.pod.as_mut());
        join_all(pods.map(async |pod| {
            pod.admin_port = admin_port_of(context.cluster, &seen.namespace, pod).await;
        }))
        .await;
        Self {
            context,
            seen,
            listed: Instant::now(),
            interval,
            samplers: BTreeMap::new(),
            last: None,
            pod_names: BTreeMap::new(),
        }
    }

    pub(super) fn has_sample(&self) -> bool {
        self.last
            .as_ref()
            .is_some_and(|(samples, ..)| samples.values().any(Result::is_ok))
    }

    /// Waits for the end of the interval and returns its load. The first view of a breakdown comes at once, and has no rates.
    /// The clients that are first by `column` get their pods' names first. It is safe to cancel.
    pub(super) async fn next(&mut self, by: Breakdown, column: usize) -> Result<TopView, Error> {
        self.last.take_if(|(_, last, _)| *last != by);
        if let Some((.., time)) = self.last {
            tokio::time::sleep_until(time + self.interval).await;
        }
        self.relist().await;
        let samples = self.sample(by).await.map_err(|denied| {
            Error::new(Kind::Cluster, "cannot reach the servers")
                .lacking(&denied)
                .caused_by(Unreachable::Forbidden(*denied))
        })?;
        let before = self
            .last
            .take()
            .map(|(samples, ..)| samples)
            .unwrap_or_default();
        let mut view = TopView::new(&self.seen, by, &before, &samples);
        self.last = Some((samples, by, Instant::now()));
        view.sort(column);
        self.name_pods(&mut view).await;
        Ok(view)
    }

    /// Finding a third-party ensemble takes several connections to each server, so its first list of pods is kept.
    async fn relist(&mut self) {
        if self.seen.is_third_party() || self.listed.elapsed() < RELIST_INTERVAL {
            return;
        }
        if let Ok(Ok(Some(seen))) = tokio::time::timeout(
            SAMPLE_TIMEOUT,
            Box::pin(observe_pods(self.context.cluster, &self.seen.name)),
        )
        .await
        {
            self.seen = seen;
        }
        self.listed = Instant::now();
    }

    async fn sample(&mut self, by: Breakdown) -> Result<LoadSamples, Box<Denied>> {
        let (cluster, members) = (self.context.cluster, &self.seen.members);
        self.samplers.retain(|id, _| members.contains_key(id));
        for id in members.keys() {
            self.samplers.entry(*id).or_insert_with(LoadSampler::new);
        }
        let dial = cluster.dial(&self.seen.namespace);
        let samples =
            self.samplers
                .values_mut()
                .zip(members)
                .map(async |(sampler, (id, member))| {
                    let sample = match &member.pod {
                        Some(pod) => {
                            sampler
                                .sample(
                                    &Access::new(&*dial, pod, cluster.patience.of(SAMPLE_TIMEOUT)),
                                    by,
                                )
                                .await?
                        }
                        None => Err("no pod".to_owned()),
                    };
                    Ok::<_, Box<Denied>>((*id, sample))
                });
        Ok(try_join_all(samples).await?.into_iter().collect())
    }

    async fn name_pods(&mut self, view: &mut TopView) {
        let cluster = self.context.cluster;
        let clients: Vec<&mut ClientLoad> = view
            .items
            .iter_mut()
            .filter_map(|item| match item {
                TopItem::Client(client) => Some(client),
                _ => None,
            })
            .collect();
        let connected: BTreeSet<&String> = clients.iter().map(|it| &it.address).collect();
        self.pod_names
            .retain(|address, _| connected.contains(address));
        let is_due = |address: &String| {
            self.pod_names
                .get(address)
                .is_none_or(|(_, time)| NAME_LIFETIME <= time.elapsed())
        };
        let unnamed = clients
            .iter()
            .filter(|it| is_due(&it.address))
            .filter_map(|it| it.address.parse().ok());
        let unnamed: Vec<IpAddr> = unnamed
            .filter(|it: &IpAddr| !it.is_loopback())
            .take(MAX_LOOKUPS)
            .collect();
        // A lookup that times out is not repeated at once.
        for address in &unnamed {
            self.pod_names
                .entry(address.to_string())
                .or_insert((None, Instant::now()))
                .1 = Instant::now();
        }
        let mut lookups = futures::stream::iter(unnamed)
            .map(async |it| (it, pod_with_address(cluster, it).await))
            .buffer_unordered(CONCURRENT_LOOKUPS);
        let deadline = Instant::now() + SAMPLE_TIMEOUT;
        while let Ok(Some((address, name))) =
            tokio::time::timeout_at(deadline, lookups.next()).await
        {
            self.pod_names
                .insert(address.to_string(), (name, Instant::now()));
        }
        for client in clients {
            let name = self
                .pod_names
                .get(&client.address)
                .and_then(|(name, _)| name.as_ref()?.split_once('/'));
            (client.namespace, client.pod) = name
                .map(|(namespace, pod)| (namespace.to_owned(), pod.to_owned()))
                .unzip();
        }
    }
}
