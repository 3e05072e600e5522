//! Converts kube errors to faults.

use crate::cluster::fault::Fault;
use crate::cluster::fault::api_status;
use crate::cluster::fault::config_error::BadConfig;
use crate::cluster::fault::connection;
use crate::cluster::fault::plugin_error::BadCredentials;

impl From<kube::Error> for Fault {
    fn from(error: kube::Error) -> Self {
        use kube::Error;
        match error {
            Error::Api(status) => api_status::fault(*status),
            // `Sender` builds its own faults, because only it knows the server's address.
            Error::Service(error) => match error.downcast::<Self>() {
                Ok(fault) => *fault,
                Err(error) => connection::fault("", error.as_ref()),
            },
            Error::HyperError(error) => connection::fault("", &error),
            Error::Auth(error) => {
                Self::Credentials(BadCredentials::Unusable(connection::chain(&error)))
            }
            // These arise from loading the TLS configuration. Handshake errors come from `Sender`.
            Error::RustlsTls(error) => Self::Config(BadConfig::Unusable(connection::tls(&error))),
            Error::InferKubeconfig(error) => {
                Self::Config(BadConfig::Unusable(connection::chain(&error)))
            }
            Error::UpgradeConnection(error) => Self::Upgrade(error.to_string()),
            other => Self::Answer(connection::chain(&other)),
        }
    }
}
