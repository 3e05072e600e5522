//! The client credentials for a TLS connection to a server. The key is never printed.

use std::fmt;
use std::sync::Arc;

/// A client's certificates and private key in PEM format. Empty if the server requires none.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Tls(pub(crate) Arc<[u8]>);

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Tls")
    }
}
