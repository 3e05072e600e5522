//! Keys and certificates for the tests of the secure script, and a stub for its test server.

use std::collections::BTreeMap;
use std::fs;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::sync::Mutex;

use rcgen::CertificateParams;
use rcgen::DnType;
use rcgen::Issuer;
use rcgen::KeyPair;

use crate::pod::Pod;

/// Returns `tls.key`, `tls.crt` and `ca.crt`, which are always the same for one version. Those of a
/// version that starts with `q` or `c` look like the plugin's for the quorum or the clients.
pub(crate) fn files(version: &str) -> [String; 3] {
    static ISSUED: Mutex<BTreeMap<String, [String; 3]>> = Mutex::new(BTreeMap::new());
    let mut issued = ISSUED.lock().unwrap();
    issued
        .entry(version.to_owned())
        .or_insert_with(|| issue(version))
        .clone()
}

fn issue(version: &str) -> [String; 3] {
    let name = match &version[..1] {
        "q" => "zk quorum CA 1",
        "c" => "zk client CA 1",
        _ => "company",
    };
    let [key, ca_key] = [(); 2].map(|()| KeyPair::generate().unwrap());
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    let ca = params.self_signed(&ca_key).unwrap();
    let leaf = CertificateParams::default().signed_by(&key, &Issuer::new(params, ca_key));
    [key.serialize_pem(), leaf.unwrap().pem(), ca.pem()]
}

pub(crate) fn key_store(version: &str) -> String {
    files(version)[..2].concat()
}

pub(crate) fn ca(version: &str) -> String {
    let [.., ca] = files(version);
    ca
}

/// Stubs `java` with a script that prints this log. `tests/live` has the real one.
pub(crate) fn java_logs(pod: &Pod, log: &str) {
    pod.mount("java.log", log);
    pod.mount(
        "java",
        "#!/bin/sh\necho >>\"$0.runs\"\nexec cat \"$0.log\"\n",
    );
    fs::set_permissions(pod.root().join("java"), Permissions::from_mode(0o755)).unwrap();
}

pub(crate) fn java_runs(pod: &Pod) -> usize {
    fs::read(pod.root().join("java.runs")).map_or(0, |it| it.len())
}
