//! ZooKeeper's protocols and formats, over any byte stream. This layer does not use Kubernetes,
//! files or the environment.
//!
//! Read in this order:
//! 1. `jute`: the binary encoding.
//! 2. [`message`]: requests and replies.
//! 3. [`error`]: error codes and session errors.
//! 4. [`session`]: a client session; `walk`: reading a subtree with it.
//! 5. [`four_letter`]: four-letter words and their responses.
//! 6. [`admin`]: AdminServer commands.
//! 7. `snapshot`: snapshots, transaction logs and the observer protocol.
//!
//! The caller chooses the server, opens the stream and acts on the response.

pub(crate) mod acl_audit;
pub(crate) mod acl_edit;
pub(crate) mod acl_text;
pub(crate) mod admin;
pub(crate) mod error;
pub(crate) mod four_letter;
pub(crate) mod jute;
pub(crate) mod message;
pub(crate) mod quota;
pub(crate) mod session;
pub(crate) mod snapshot;
pub(crate) mod system_acl;
pub(crate) mod user_acls;
pub(crate) mod walk;
pub(crate) mod znode_data;
pub(crate) mod zxid_from_logged_votes;
