//! Builds the addresses of Services inside the cluster, and the last line of `create`, which says
//! where clients connect.

use crate::engine::Context;
use crate::ensemble::Address;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::connect_string::service_host;
use crate::error::Error;
use crate::error::Kind;

/// Returns the address of the ensemble's client Service.
pub(crate) fn client_address(
    context: &Context<'_>,
    name: &EnsembleName,
    port: u16,
) -> Result<Address, Error> {
    service_address(context, &name.client_service(), None, port)
}

/// Returns the line with which a creation ends.
pub(crate) fn where_clients_connect(
    context: &Context<'_>,
    ensemble: &Ensemble,
) -> Result<String, Error> {
    let tls = ensemble.security.tls;
    let address = client_address(context, &ensemble.name, tls.preferred_client_port())?;
    let over = if tls.is_on() { " over TLS" } else { "" };
    Ok(format!("clients connect to {address}{over}"))
}

/// Returns the address of a Service. Fails if the namespace does not form a valid DNS name.
pub(crate) fn service_address(
    context: &Context<'_>,
    service: &str,
    domain: Option<&str>,
    port: u16,
) -> Result<Address, Error> {
    let host = service_host(service, &context.cluster.namespace, domain);
    validated_address(&host, port)
}

/// Validates a host name that was read from the cluster.
pub(crate) fn validated_address(host: &str, port: u16) -> Result<Address, Error> {
    Address::new(host, port).map_err(|error| Error::new(Kind::Cluster, error.to_string()))
}
