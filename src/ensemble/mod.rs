//! The domain types. This is the lowest layer, and it implements neither the Kubernetes nor the
//! ZooKeeper protocol.
//!
//! [`Ensemble`] is the desired state, and [`Observed`] the actual state.

pub mod addresses;
pub mod change;
pub mod chroot;
pub mod connect_string;
pub(crate) mod data_profile;
pub mod difference;
pub mod existing;
mod fact;
pub(crate) mod input;
pub mod intent;
pub mod membership;
pub mod mode;
pub mod observed;
mod peer_service;
pub(crate) mod properties;
pub mod right;
pub mod server_id;
pub(crate) mod shell;
pub mod text;
pub mod version;
pub mod zxid;

pub(crate) use chroot::Chroot;
pub use connect_string::Address;
pub(crate) use connect_string::ConnectString;
pub use intent::Ensemble;
pub(crate) use intent::name::EnsembleName;
pub(crate) use intent::quantity::Quantity;
pub use intent::size::Size;
pub(crate) use membership::Membership;
pub use mode::Mode;
pub(crate) use observed::Member;
pub(crate) use observed::Observed;
pub(crate) use peer_service::PeerService;
pub(crate) use right::Permission;
pub(crate) use server_id::ServerId;
pub use version::Version;
pub use zxid::Zxid;
