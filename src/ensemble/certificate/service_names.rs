//! The names that clients in the cluster expect in the certificate of `--tls-secret`.

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::x509::Certificate;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::intent::tls_stage::ClientTls;

/// Describes the names that `certificate` lacks, and the clients that need them.
pub(crate) fn missing(
    ensemble: &Ensemble,
    namespace: &str,
    certificate: &Certificate,
) -> Option<String> {
    let (name, secret) = (&ensemble.name, ensemble.security.tls_secret.as_ref()?);
    let host = |service: String| format!("{service}.{namespace}.svc");
    let peers: Vec<String> = ensemble
        .roles()
        .into_keys()
        .map(|id| host(name.peer_service(id)))
        .collect();
    let mut names = [&[host(name.client_service())], &peers[..]].concat();
    names.retain(|it| !certificate.covers(it));
    // An earlier member list leads Curator to the members' addresses, whose reverse DNS names Java verifies.
    if !ensemble.has_safeguards() && ensemble.security.at_goal().tls != ClientTls::Only {
        let domain = cluster_domain(certificate, namespace);
        let full = peers.iter().map(|it| format!("{it}.{domain}"));
        names.extend(full.filter(|it| !certificate.covers(it)));
    }
    (!names.is_empty()).then(|| {
        format!(
            "the certificate in Secret {secret} does not name {}, so clients that connect \
             to such a name \
             reject it; issue it again with the missing names",
            names.join(", ")
        )
    })
}

/// Whether `certificate` has none of the names under which clients can reach the ensemble. An
/// exposed or adopted ensemble has further names.
pub(crate) fn lacks_all(ensemble: &Ensemble, namespace: &str, certificate: &Certificate) -> bool {
    let (name, domain) = (&ensemble.name, cluster_domain(certificate, namespace));
    let peers = ensemble.roles().into_keys().map(|id| name.peer_service(id));
    let mut hosts = peers.chain([name.client_service()]).flat_map(|it| {
        [
            format!("{it}.{namespace}.svc.{domain}"),
            format!("{it}.{namespace}.svc"),
            format!("{it}.{namespace}"),
            it,
        ]
    });
    ensemble.service.kind == ServiceType::ClusterIp
        && ensemble.adoption.is_none()
        && !hosts.any(|it| certificate.covers(&it))
}

/// The API does not tell the cluster's domain, so the one that the certificate uses is assumed.
fn cluster_domain<'a>(certificate: &'a Certificate, namespace: &str) -> &'a str {
    let infix = format!(".{namespace}.svc.");
    let mut names = certificate.names.iter();
    names
        .find_map(|it| it.split_once(&infix))
        .map_or("cluster.local", |(_, domain)| domain)
}
