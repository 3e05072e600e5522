//! Checks that the plugin connects as kubectl does. Each case runs the real kubectl and the built
//! plugin against loopback servers and proxies that record their requests.
//!
//! kubectl runs `get pods`, which resolves the namespace; its discovery requests are answered but
//! not recorded. The plugin runs `status`, with the flags after the verb and before it. The tests
//! need kubectl and openssl, which the test bed has, but no cluster. A case with a deliberate
//! difference gives the reason.

#![expect(clippy::unwrap_used, reason = "a test fails by it")]

mod case;
mod certificates;
mod loopback;
mod normalize;
mod proxy_servers;
mod recorder;
mod run;
mod x509_v1;

mod credential_plugins;
mod credentials;
mod empty_fields;
mod flags;
mod kubeconfigs;
mod proxy_selection;
mod responses;

use crate::run::assert_outcomes;
use crate::run::assert_same_outcomes;

#[test]
fn answers() {
    assert_outcomes(&responses::cases());
}

#[test]
fn flags() {
    assert_outcomes(&flags::cases());
}

#[test]
fn kubeconfigs() {
    assert_outcomes(&kubeconfigs::cases());
}

#[test]
fn variants() {
    assert_same_outcomes(&empty_fields::cases());
}

#[test]
fn plugins() {
    assert_outcomes(&credential_plugins::cases());
}

#[test]
fn proxies() {
    assert_outcomes(&proxy_selection::cases());
}

#[test]
fn users() {
    assert_outcomes(&credentials::cases());
}

#[test]
fn v1_certificates() {
    assert_outcomes(&credentials::v1_cases());
}
