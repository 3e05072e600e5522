//! Observes an ensemble's TLS and SASL Secrets, and the certificates that its servers present.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::future::OptionFuture;
use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::api::core::v1::Service;
use kube::Api;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::client_secrets::client_secrets;
use crate::cluster::observe::handshakes::EarlyHandshakes;
use crate::cluster::observe::handshakes::examine_ports;
use crate::cluster::observe::lists;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::security_state::DomainSecrets;
use crate::ensemble::observed::security_state::SecurityState;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::manifest::credential_secrets;
use crate::manifest::identity_secret;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary;
use crate::observation::object_summary::Summary;

/// The existing TLS Secrets of an ensemble, with their keys. It has no `Debug`.
#[derive(Clone, Default)]
pub(crate) struct TlsSecrets {
    pub(crate) by_name: BTreeMap<String, Secret>,
    /// The names that the certificate of the client ports must have.
    pub(crate) required_names: BTreeSet<String>,
}

/// The plugin's own TLS Secrets and the Services of an ensemble, as fetched during its observation.
/// Each is `None` if it could not be read.
pub(crate) struct PrefetchedTls {
    /// The domains of the pods, which can be fewer than those of the intent.
    domains: &'static [TrustDomain],
    secrets: Option<BTreeMap<String, Secret>>,
    services: Option<Vec<Summary<object_summary::Service>>>,
    handshakes: EarlyHandshakes,
}

impl PrefetchedTls {
    pub(super) fn new(
        domains: &'static [TrustDomain],
        secrets: Option<BTreeMap<String, Secret>>,
        listed: &ObjectLists,
        handshakes: EarlyHandshakes,
    ) -> Self {
        let right = Permission::new("list", "services");
        let services = (!listed.missing_rights.contains(&right)).then(|| listed.services.clone());
        Self {
            domains,
            secrets,
            services,
            handshakes,
        }
    }
}

impl TlsSecrets {
    fn new(
        ensemble: &Ensemble,
        namespace: &str,
        by_name: BTreeMap<String, Secret>,
        services: &[Summary<object_summary::Service>],
    ) -> Self {
        let addresses: Vec<(&str, &[String])> = services
            .iter()
            .map(|it| (it.meta.name.as_str(), &*it.fact.all_addresses))
            .collect();
        Self {
            by_name,
            required_names: credential_secrets::required_names(ensemble, namespace, &addresses),
        }
    }

    pub(crate) fn certificates(&self, ensemble: &Ensemble) -> StoredCertificates {
        let parse = |name: &String| self.by_name.get(name).map(credential_secrets::certificates);
        let domain = |it: TrustDomain, required_names: BTreeSet<String>| DomainSecrets {
            ca: self
                .by_name
                .get(&it.ca_secret(&ensemble.name))
                .map(credential_secrets::ca_certificates),
            server: parse(&it.server_secret(&ensemble.name)),
            required_names,
        };
        StoredCertificates {
            quorum: domain(TrustDomain::Quorum, BTreeSet::new()),
            client: domain(TrustDomain::Client, self.required_names.clone()),
            is_quorum_only: !ensemble.security.tls.is_on(),
            has_external: ensemble.security.tls_secret.is_some(),
            external: ensemble.security.tls_secret.as_ref().and_then(parse),
        }
    }
}

/// Gets the existing Secrets among `names`. Permission to list Secrets would expose unrelated ones.
pub(crate) async fn secrets(
    cluster: &Cluster,
    namespace: &str,
    names: impl IntoIterator<Item = String>,
) -> Result<BTreeMap<String, Secret>, Fault> {
    let api: Api<Secret> = Api::namespaced(cluster.client.clone(), namespace);
    let get = async |name: String| Ok::<_, Fault>(api.get_opt(&name).await?.map(|it| (name, it)));
    Ok(try_join_all(names.into_iter().map(get))
        .await?
        .into_iter()
        .flatten()
        .collect())
}

/// Returns the names of the Secrets that the identity records as the ensemble's.
pub(crate) async fn registered_secrets(
    cluster: &Cluster,
    name: &EnsembleName,
) -> Result<BTreeSet<String>, Fault> {
    let identity: Option<Secret> = cluster.get(&name.identity()).await?;
    Ok(identity
        .as_ref()
        .map(identity_secret::registered)
        .unwrap_or_default())
}

/// Returns the ensemble's users, including the plugin's own, each with its Secret if that exists.
pub(crate) async fn users(
    cluster: &Cluster,
    ensemble: &Ensemble,
) -> Result<BTreeMap<String, Option<Secret>>, Fault> {
    let name = &ensemble.name;
    let registered = registered_secrets(cluster, name).await?;
    let registered = registered.iter().filter_map(|it| name.user_of_secret(it));
    let users: BTreeSet<String> = registered
        .chain(ensemble.security.sasl_users.keys().cloned())
        .collect();
    let mut secrets = secrets(
        cluster,
        &cluster.namespace,
        users.iter().map(|it| name.user_secret(it)),
    )
    .await?;
    Ok(users
        .iter()
        .map(|it| (it.clone(), secrets.remove(&name.user_secret(it))))
        .collect())
}

pub(crate) async fn tls_secrets(
    cluster: &Cluster,
    namespace: &str,
    ensemble: &Ensemble,
) -> Result<TlsSecrets, Fault> {
    let names = TrustDomain::secrets(ensemble.security.domains(), &ensemble.name)
        .chain(ensemble.security.tls_secret.clone());
    let services: Api<Service> = Api::namespaced(cluster.client.clone(), namespace);
    // An observation selects the same Services, so a rotation adds every name that it misses.
    let mut own = labels::common(&ensemble.name);
    own.remove(labels::APPLICATION);
    let own = ListParams::default().labels(&labels::query(&own));
    let services = async {
        if ensemble.security.tls.is_on() {
            lists::list_summaries(&services, &own).await
        } else {
            Ok(Vec::new())
        }
    };
    let (by_name, services) = futures::try_join!(secrets(cluster, namespace, names), services)?;
    Ok(TlsSecrets::new(ensemble, namespace, by_name, &services))
}

/// Gets the plugin's own TLS Secrets one after the other. Each concurrent request would need its
/// own connection to the API server, whose handshake costs more than the request.
pub(super) async fn own_tls_secrets(
    cluster: &Cluster,
    name: &EnsembleName,
    domains: &[TrustDomain],
) -> Result<BTreeMap<String, Secret>, Fault> {
    let mut by_name = BTreeMap::new();
    for secret in TrustDomain::secrets(domains, name) {
        by_name.extend(secrets(cluster, &cluster.namespace, [secret]).await?);
    }
    Ok(by_name)
}

/// Like `tls_secrets`, but requests only what was not prefetched.
async fn readable_tls_secrets(
    cluster: &Cluster,
    namespace: &str,
    ensemble: &Ensemble,
    prefetched: Option<&PrefetchedTls>,
) -> Option<TlsSecrets> {
    let Some(PrefetchedTls {
        secrets: own,
        services,
        ..
    }) = prefetched.filter(|it| it.domains == ensemble.security.domains())
    else {
        return tls_secrets(cluster, namespace, ensemble).await.ok();
    };
    let (mut by_name, services) = (own.clone()?, services.as_ref()?);
    let external = secrets(cluster, namespace, ensemble.security.tls_secret.clone());
    by_name.extend(external.await.ok()?);
    Some(TlsSecrets::new(ensemble, namespace, by_name, services))
}

/// Returns `None` for an ensemble without TLS and SASL. A server logs each handshake at its
/// election port, so unless `is_thorough` is set, there is none there while the Secrets are
/// readable.
pub(crate) async fn security_state(
    cluster: &Cluster,
    seen: &Observed,
    is_thorough: bool,
    prefetched: Option<&PrefetchedTls>,
) -> Option<Box<SecurityState>> {
    let ensemble = seen.ensemble().filter(|it| it.security.needs_secrets())?;
    let has_tls = ensemble.security.stage().is_on();
    let secrets = || readable_tls_secrets(cluster, &seen.namespace, ensemble, prefetched);
    let secrets = OptionFuture::from(has_tls.then(secrets)).await;
    let certificates = secrets.flatten().map(|it| it.certificates(ensemble));
    let early = prefetched.map(|it| &it.handshakes);
    let registered = seen.inspection.registered_secrets.as_ref();
    let clients = || {
        Box::pin(client_secrets(
            cluster,
            &seen.namespace,
            &seen.name,
            registered,
        ))
    };
    // Only a certificate that is renewed can be outdated on a server whose Secret looks right.
    let has_clients = ensemble.security.tls.is_on();
    let all_ports = is_thorough || has_clients && certificates.is_none();
    let ((handshakes, resetting), clients) = futures::join!(
        Box::pin(examine_ports(cluster, seen, all_ports, early)),
        OptionFuture::from((has_clients && certificates.is_some()).then(clients))
    );
    Some(Box::new(SecurityState {
        handshakes,
        resetting,
        is_thorough,
        clients: clients.unwrap_or_default().0,
        clock_offset: cluster.warnings.clock_offset(),
        certificates: certificates.map_or(Fact::Unknown, Fact::Known),
    }))
}
