//! That a server is spoken to by TLS, and as whom. Knows nothing of TLS itself, and never shows the key.

use std::fmt;
use std::sync::Arc;

/// A client's certificates and its private key, as PEM; empty where the server wants none.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Tls(pub(crate) Arc<[u8]>);

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Tls")
    }
}
