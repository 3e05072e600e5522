//! A real S3 server, backed by a directory, that pods and `testbed in` can reach.

use std::path::PathBuf;
use std::process::Stdio;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering;

use tempfile::TempDir;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The only account, and no other source of credentials.
pub(crate) const KEYS: [(&str, &str); 3] = [
    ("AWS_ACCESS_KEY_ID", "tester"),
    ("AWS_SECRET_ACCESS_KEY", "never-to-be-shown"),
    ("AWS_EC2_METADATA_DISABLED", "true"),
];

/// The control plane's address, for which the API server's certificate is good.
fn host() -> &'static str {
    if testbed::is_ipv6() {
        "[fd00:99::1]"
    } else {
        "10.99.0.1"
    }
}

/// A server with the bucket `backups`, at two ports: with TLS and without.
pub(crate) struct S3 {
    folder: TempDir,
    servers: Vec<Running>,
    pub(crate) plain: String,
    secure: String,
}

impl S3 {
    pub(crate) fn new() -> Self {
        // Other tests have their own servers, and one of a killed run may still hold its port.
        static STARTED: AtomicU32 = AtomicU32::new(0);
        let number = STARTED.fetch_add(1, Ordering::Relaxed);
        let port = 20_000 + (std::process::id() + number) % 5000 * 2;
        let host = host();
        let mut s3 = Self {
            folder: tempfile::tempdir().unwrap(),
            servers: Vec::new(),
            plain: format!("http://{host}:{port}"),
            secure: format!("https://{host}:{}", port + 1),
        };
        std::fs::create_dir(s3.path("")).unwrap();
        let [cert, key] = ["apiserver.crt", "apiserver.key"].map(testbed::pki);
        s3.serve(port, &[]);
        s3.serve(port + 1, &["--cert", &cert, "--key", &key]);
        s3
    }

    fn serve(&mut self, port: u32, flags: &[&str]) {
        let host = host();
        let mut server = killed_after("1800", &testbed::inside(&testbed::s3()));
        server.args(["--access", KEYS[0].1, "--secret", KEYS[1].1, "--quiet"]);
        server.arg(format!("--port={host}:{port}")).args(flags);
        server.arg("posix").arg(self.folder.path());
        server.stdout(Stdio::null());
        self.servers.push(Running::start(server));
        await_until("the server of S3 listens", || {
            let mut knock = testbed::inside("bash");
            knock.args([
                "-c",
                &format!(": </dev/tcp/{}/{port}", host.trim_matches(['[', ']'])),
            ]);
            run(knock, None).code == Some(0)
        });
    }

    /// Where the server keeps the file of this key.
    pub(crate) fn path(&self, key: &str) -> PathBuf {
        self.folder.path().join("backups").join(key)
    }

    /// The names of the files in a folder of the bucket.
    pub(crate) fn names(&self, folder: &str) -> Vec<String> {
        let files = self.path(folder).read_dir().into_iter().flatten();
        let names = files.map(|it| it.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.collect();
        names.sort();
        names
    }

    /// A signed request of the account, which must succeed. Gives what curl prints.
    pub(crate) fn request(&self, path: &str, flags: &[&str]) -> String {
        let mut curl = testbed::inside("curl");
        curl.args([
            "--silent",
            "--fail-with-body",
            "--aws-sigv4",
            "aws:amz:us-east-1:s3",
        ]);
        curl.args(["--user", &format!("{}:{}", KEYS[0].1, KEYS[1].1)]);
        curl.args(["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]);
        curl.args(flags).arg(format!("{}/{path}", self.plain));
        run(curl, None).ok()
    }

    /// `kubectl zk LINE` with TLS, the account's keys, and then these variables.
    pub(crate) fn zk(&self, namespace: &Namespace, line: &str, env: &[(&str, &str)]) -> Run {
        let mut zk = testbed::inside(env!("CARGO_BIN_EXE_kubectl-zk"));
        zk.args(line.split(' '))
            .args(["--s3-endpoint", &self.secure, "-n", &namespace.name]);
        zk.env("AWS_CA_BUNDLE", testbed::pki("ca.crt"))
            .env("AWS_SHARED_CREDENTIALS_FILE", "/nonexistent");
        zk.envs(KEYS).envs(env.iter().copied());
        run(zk, None)
    }
}

impl Drop for S3 {
    fn drop(&mut self) {
        self.servers.drain(..).for_each(|it| drop(it.kill()));
    }
}
