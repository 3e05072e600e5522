//! Planners that change the member list. `scale` adds and removes servers, `reconfig` computes each
//! reconfiguration, `addresses` updates stale addresses, and `unfinished` finds leftovers.

pub(crate) mod addresses;
pub(crate) mod reconfig;
pub(crate) mod scale;
pub(crate) mod unfinished;
