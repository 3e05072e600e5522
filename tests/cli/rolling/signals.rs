//! SIGINT and SIGTERM: an interrupted restart reports that nothing is lost and how to resume. They
//! also end a watch.

use std::io::BufRead as _;
use std::io::BufReader;
use std::process::Command;
use std::process::Stdio;

use crate::fake::http::listen;
use crate::rolling::ensemble;
use crate::subprocess::zk;

/// Signals a restart. Returns its exit code, and its output from the first wait on.
fn ended_by(signal: &str, server: &str) -> (Option<i32>, String) {
    let mut command = zk(&["restart", "zk", "--v=1", "-s", server]);
    let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
    let stderr = child.stderr.take().unwrap();
    let mut lines = BufReader::new(stderr).lines().map_while(Result::ok);
    let wait = lines.find(|line| line.starts_with("waiting: ")).unwrap();
    let pid = child.id().to_string();
    let kill = Command::new("kill").args([signal, &pid]).status();
    assert!(kill.unwrap().success());
    let rest: Vec<String> = std::iter::once(wait).chain(lines).collect();
    (
        child.wait().unwrap().code(),
        rest.join("\n").replace(server, "URL"),
    )
}

#[tokio::test(start_paused = true)]
async fn a_signal_stops_a_change_with_a_resume_hint() {
    let world = ensemble(3, 0).await;
    let server = listen(&world.api);
    let (code, said) = ended_by("-INT", &server);
    insta::assert_snapshot!(said, @"
    waiting: server 1 is not in sync under the ensemble's member list: no running pod
    error: interrupted
    hint: nothing is lost: run the same command again to continue
    hint: kubectl zk status zk -n default --server URL
    ");
    assert_eq!(code, Some(130));
    let (code, said) = ended_by("-TERM", &server);
    assert!(
        said.contains("hint: nothing is lost: run the same command again to continue"),
        "{said}"
    );
    assert_eq!(code, Some(143));
}

#[tokio::test(start_paused = true)]
async fn a_signal_ends_a_watch() {
    let world = ensemble(3, 0).await;
    let server = listen(&world.api);
    for (signal, code) in [("-INT", 130), ("-TERM", 143)] {
        let mut command = zk(&["status", "zk", "--watch", "-s", &server]);
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let stdout = child.stdout.take().unwrap();
        let mut lines = BufReader::new(stdout).lines().map_while(Result::ok);
        let head = lines.next().unwrap();
        assert!(head.starts_with("zk · namespace default · "), "{head}");
        lines.find(|line| line.starts_with("SERVER")).unwrap();
        let pid = child.id().to_string();
        let kill = Command::new("kill").args([signal, &pid]).status();
        assert!(kill.unwrap().success());
        assert_eq!(child.wait().unwrap().code(), Some(code), "{signal}");
    }
}
