//! One server with `--tls`: whom its ports admit, and how its certificates are repaired and replaced.

use std::path::Path;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::security::certificate_faults;
use crate::security::client::Client;
use crate::security::client::LOGIN_REQUIRED;
use crate::security::client::NO_AUTH;
use crate::security::external_certificate;
use crate::security::fixture;
use crate::security::fixture::await_fix;
use crate::security::fixture::plugin;
use crate::security::quorum_ports;

#[live_test(tier = full, area = tls, minutes = 4)]
fn protect_the_ports_and_are_healed_by_the_printed_commands() {
    let namespace = Namespace::new("certificates");
    let zk = &namespace.create("zk", &["--replicas=1", "--tls"]);
    let directory = fixture::client_files(zk);
    let files = directory.path();
    plugin(zk, "user create zk app --path /app").ok();
    Client::new(zk).x509(files).create("/app/data", "value");
    assert_eq!(Client::new(zk).tls(files).get("/app/data"), NO_AUTH);
    quorum_ports::admit_only_the_quorum_certificate(zk, files);

    let container = fixture::container(zk, 1);
    certificate_faults::wrong(zk, files);
    certificate_faults::expired(zk, files);
    certificate_faults::missing(zk, files);
    certificate_faults::deleted_authorities(zk, files);
    load_balancer_gets_into_the_certificate(zk, files);
    assert_eq!(fixture::container(zk, 1), container);

    certificate_faults::deleted_secrets(zk, files);
    require_x509(zk, files);
    external_certificate::is_converted_renewed_and_replaced(zk, files);
}

fn load_balancer_gets_into_the_certificate(zk: &Ensemble<'_>, files: &Path) {
    zk.roll("update --service-type LoadBalancer --network-policy=open")
        .ok();
    let address = await_some("the load balancer has an address", || {
        let service = zk.namespace.get("service", "zk-client");
        service["status"]["loadBalancer"]["ingress"][0]["ip"]
            .as_str()
            .map(str::to_owned)
    });
    // The address may be assigned after the update has ended.
    if plugin(zk, "status zk -o json")
        .ok()
        .contains("certificate-names")
    {
        run_hint(&await_fix(zk, "certificate-names", &address));
    }
    fixture::await_verified(zk, files, &address, "zk-client");
}

fn require_x509(zk: &Ensemble<'_>, files: &Path) {
    let (plain, update) = (Client::new(zk).hold(), "update --require-auth x509");
    zk.roll(update)
        .exits_with(1)
        .stderr_contains(&format!("client {} uses the plaintext port", plain.address))
        .stderr_contains("1 client would be cut off");
    plain.close(zk);

    let client = Client::new(zk).x509(files);
    let _connected = client.hold();
    let anonymous = Client::new(zk).tls(files).hold();
    zk.roll(update)
        .exits_with(1)
        .stderr_contains("has no certificate in its server's log");
    anonymous.close(zk);
    zk.roll(update)
        .exits_with(0)
        .stderr_contains("does not report whether it has a certificate");
    assert_eq!(client.get("/app/data"), "value");
    assert_eq!(Client::new(zk).get("/"), LOGIN_REQUIRED);
    assert_eq!(Client::new(zk).tls(files).get("/"), LOGIN_REQUIRED);
    // The plugin itself logs in with a certificate.
    plugin(zk, "user create zk other --path /other").ok();
    assert_eq!(client.get("/other"), NO_AUTH);
}
