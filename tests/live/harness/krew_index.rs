//! A local krew setup: release archives and an index served on loopback, and an install directory.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::path::PathBuf;
use std::process::Child;
use std::process::Command;
use std::process::Stdio;

use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::command_within;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The packing timeout in seconds. Packing asks Cargo for the licences of all crates.
const PACK_TIMEOUT: &str = "600";

/// The servers and directories of a local krew setup.
pub(crate) struct KrewIndex {
    dir: tempfile::TempDir,
    archives: u16,
    index: u16,
    servers: Vec<Child>,
}

impl KrewIndex {
    pub(crate) fn open() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let mut krew = Self {
            dir,
            archives: free_port(),
            index: free_port(),
            servers: Vec::new(),
        };
        fs::create_dir_all(krew.path("served")).unwrap();
        fs::create_dir_all(krew.path("index/plugins")).unwrap();
        fs::create_dir_all(krew.path("krew")).unwrap();
        krew.git(&["init", "--quiet", "--initial-branch=main"]);
        let (archives, index) = (krew.archives, krew.index);
        let (base, served) = (krew.dir.path().display(), krew.path("served"));
        let served = served.display();
        let http = format!("-m http.server --bind 127.0.0.1 --directory {served} {archives}");
        let git = format!(
            "--listen=127.0.0.1 --port={index} --base-path={base} --export-all --reuseaddr"
        );
        krew.serve(Path::new("python3"), &http, archives);
        // Run it directly, as the child of `git daemon` would outlive its parent.
        let exec_path = Command::new("git").arg("--exec-path").output().unwrap();
        let exec_path = String::from_utf8(exec_path.stdout).unwrap();
        let daemon = Path::new(exec_path.trim()).join("git-daemon");
        krew.serve(&daemon, &git, index);
        krew
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Starts a server, and waits until its port answers.
    fn serve(&mut self, program: &Path, args: &str, port: u16) {
        let mut command = Command::new(program);
        command
            .args(args.split(' '))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        let mut server = command.spawn().unwrap();
        await_until("it serves", || {
            assert!(
                server.try_wait().unwrap().is_none(),
                "{} ended",
                program.display()
            );
            std::net::TcpStream::connect(("127.0.0.1", port)).is_ok()
        });
        self.servers.push(server);
    }

    fn git(&self, args: &[&str]) {
        let index = self.path("index").display().to_string();
        let who = "-c user.name=tests -c user.email=tests@localhost -C";
        let mut git = testbed::admin("git");
        git.args(who.split(' ')).arg(&index).args(args);
        run(git, None).ok();
    }

    /// Packs the plugin as this version, with a local download URL. Returns the archive's path.
    pub(crate) fn pack(&self, version: &str, out: &str) -> PathBuf {
        let mut pack = command_within(
            PACK_TIMEOUT,
            concat!(env!("CARGO_MANIFEST_DIR"), "/hack/krew"),
        );
        for name in ["PATH", "HOME", "CARGO_HOME", "RUSTUP_HOME"] {
            if let Some(value) = std::env::var_os(name) {
                pack.env(name, value);
            }
        }
        let uri = format!("http://127.0.0.1:{}/{version}", self.archives);
        let binary = format!("linux/amd64={}", testbed::stripped_plugin().display());
        pack.args([
            "--binary",
            &binary,
            "--version",
            version,
            "--uri",
            &uri,
            "--out",
        ])
        .arg(self.path(out))
        .arg("--manifest")
        .arg(self.path("zk.yaml"));
        let said = run(pack, None).ok();
        assert!(said.contains("zk.yaml"), "{said}");
        self.path(out).join("kubectl-zk_linux_amd64.tar.gz")
    }

    /// Publishes a version's archive and manifest.
    pub(crate) fn publish(&self, version: &str) {
        self.pack(version, &format!("served/{version}"));
        let manifest = self.path("index/plugins/zk.yaml");
        fs::copy(self.path("zk.yaml"), manifest).unwrap();
        self.git(&["add", "--all"]);
        self.git(&["commit", "--quiet", "--message", version]);
    }

    /// Runs a program in a krew user's environment.
    pub(crate) fn user(&self, program: &str, args: &[&str]) -> Run {
        let mut command = testbed::admin(program);
        let path = format!("{}:{}", self.bin().display(), testbed::path());
        let index = format!("git://127.0.0.1:{}/index", self.index);
        command
            .env("KREW_ROOT", self.path("krew"))
            .env("KREW_DEFAULT_INDEX_URI", index)
            .env("KREW_NO_UPGRADE_CHECK", "1")
            .env("PATH", path)
            .args(args);
        run(command, None)
    }

    pub(crate) fn kubectl(&self, args: &[&str]) -> Run {
        self.user("kubectl", args)
    }

    pub(crate) fn bin(&self) -> PathBuf {
        self.path("krew/bin")
    }

    /// What is left in the folders that krew fills.
    pub(crate) fn left(&self) -> Vec<PathBuf> {
        let folders = ["krew/bin", "krew/store", "krew/receipts"];
        let entries = folders.map(|folder| fs::read_dir(self.path(folder)));
        let entries = entries.into_iter().flatten().flatten();
        entries.map(|entry| entry.unwrap().path()).collect()
    }
}

impl Drop for KrewIndex {
    fn drop(&mut self) {
        for server in &mut self.servers {
            let _ = server.kill();
            let _ = server.wait();
        }
    }
}

fn free_port() -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.local_addr().unwrap().port()
}
