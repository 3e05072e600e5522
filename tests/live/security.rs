//! TLS and logins on real servers: who is refused, how certificates are repaired, and that every
//! verb works on a secure ensemble.

mod broken_rollout;
mod certificate_faults;
mod certificates;
pub(crate) mod client;
mod client_view;
mod external_certificate;
pub(crate) mod fixture;
mod leak_search;
mod logins;
mod manual_sasl;
mod operations;
mod overload;
mod quorum_ports;
mod recovery;
mod unusable_secrets;
