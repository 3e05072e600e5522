//! No verb prints the superuser's password, even with full tracing.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;

#[live_test(tier = gate, area = users, minutes = 1)]
fn no_verb_tells_the_password() {
    let namespace = Namespace::new("secrets");
    let mut said = String::new();
    let mut zk = |args: &[&str]| {
        let run = namespace.zk(&[args, &["-v9"]].concat()).exits_with(0);
        said += &(run.stdout + &run.stderr);
    };
    zk(&create("zk", &["--replicas", "1"]));
    let secrets = ["password", "superDigest"].map(|key| {
        let encoded = namespace.field("secret", "zk-identity", &format!(".data.{key}"));
        let bare = String::from_utf8(STANDARD.decode(&encoded).unwrap()).unwrap();
        [encoded, bare.trim_start_matches("super:").to_owned()]
    });
    zk(&["create", "zk", "-o", "yaml"]);
    zk(&["status", "zk", "-o", "yaml"]);
    zk(&["exec", "zk", "conf", "envi", "mntr"]);
    zk(&["user", "create", "zk", "app", "--path", "/app"]);
    zk(&[
        "znode",
        "create",
        "zk",
        "/own",
        "--acl=digest:super:x:cdrwa",
    ]);
    zk(&["znode", "acl", "get", "zk", "/", "-R", "--superuser"]);
    zk(&["user", "passwd", "zk", "app"]);
    zk(&["user", "delete", "zk", "app", "--yes"]);
    let report = Path::new(env!("CARGO_TARGET_TMPDIR")).join("secrets.tgz");
    zk(&["report", "zk", "-o", report.to_str().unwrap()]);
    let mut texts = String::new();
    let mut report = GzDecoder::new(File::open(&report).unwrap());
    report.read_to_string(&mut texts).unwrap();
    zk(&["delete", "zk", "--yes"]);
    zk(&["create", "zk"]);
    zk(&["delete", "zk", "--delete-data", "--yes"]);
    assert!(said.contains("POST "), "nothing was traced: {said}");
    assert!(texts.contains("zk-identity"), "the report has the pods");
    said += &texts;
    for secret in secrets.concat() {
        assert!(
            16 < secret.len() && !said.contains(&secret),
            "{secret} in {said}"
        );
    }
}
