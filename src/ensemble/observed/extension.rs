//! The extensible part of an observation. `Observed`, `Member` and `Pod` cannot gain a field without
//! breaking programs that construct them, so new facts belong in the opaque type of
//! `Observed::security`. A fact about each server is a map by server id.

use crate::ensemble::observed::security_state::SecurityState;

/// The facts that have no public field in `Observed`. The default means that none was observed.
#[derive(Clone, Debug, Default)]
pub struct ObservedExtension {
    pub(crate) security: Option<SecurityState>,
}
