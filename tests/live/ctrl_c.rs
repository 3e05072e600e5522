//! Ctrl-C at a real terminal, in the middle of a wait.

use crate::completion::installed;
use crate::harness::namespace::Namespace;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;

/// The cursor stays visible, the exit code reflects the signal, and a rerun resumes.
#[live_test(tier = full, area = create, minutes = 1)]
fn ctrl_c_gives_the_terminal_back() {
    let namespace = Namespace::new("keys");
    let dir = installed();
    let terminal = Terminal::start(Shell::Bash, &dir.path().display().to_string());
    // The JVM waits until the file is deleted, so `create` cannot end before the key is pressed.
    let pause =
        "-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile=/tmp/paused";
    let create = format!(
        "kubectl zk create zk --replicas 1 --jvm-flags='{pause}' -n {}",
        namespace.name
    );
    terminal.types(&create);
    terminal.presses("Enter");
    terminal.await_screen("starting");
    assert_eq!(terminal.cursor(), "1", "also if it is killed");
    terminal.presses("C-c");
    terminal.await_screen("hint: ");
    assert_eq!(terminal.cursor(), "1");
    terminal.types("echo \"ended: $?\"");
    terminal.presses("Enter");
    terminal.await_screen("ended: 130");
    let resume = "until rm /tmp/paused; do sleep 1; done";
    namespace
        .kubectl(&[
            "exec",
            "zk-server-1-0",
            "--",
            "timeout",
            "60",
            "sh",
            "-c",
            resume,
        ])
        .ok();
    terminal.types(&create);
    terminal.presses("Enter");
    terminal.await_screen("clients connect to");
    assert_eq!(terminal.cursor(), "1");
}
