//! Tests for the stored record, and for the names of what an adoption inherits.

use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::adoption::tests::fixture::record;

#[test]
fn a_record_is_read_back_unless_it_has_unknown_fields() {
    for adoption in [record(Method::Copy, 1..=1), record(Method::Seats, 0..=2)] {
        let text = serde_json::to_string(&adoption).unwrap();
        assert_eq!(serde_json::from_str::<Adoption>(&text).unwrap(), adoption);
        assert!(serde_json::from_str::<Adoption>(&text.replace("stopped", "paused")).is_err());
    }
}

#[test]
fn every_adopted_user_has_a_secret_of_its_own() {
    let name = new_ensemble(3).name;
    for (user, secret) in [
        ("app-1", "zk-user-app-1"),
        ("A", "zk-user-hex.41"),
        ("a_b", "zk-user-hex.615f62"),
        ("hex.41", "zk-user-hex.6865782e3431"),
    ] {
        assert_eq!(name.user_secret(user), secret);
        assert_eq!(name.user_of_secret(secret).as_deref(), Some(user));
    }
    for secret in [
        "zk-identity",
        "other-user-a",
        "zk-user-hex.4",
        "zk-user-hex.zz",
    ] {
        assert_eq!(name.user_of_secret(secret), None, "{secret}");
    }
}
