//! `shell` on a real terminal: completion, Ctrl-C, a paste, a restart and an expiry.

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::terminal::Shell;
use crate::harness::terminal::Terminal;
use crate::harness::testbed;

#[live_test(tier = full, area = znode, minutes = 4)]
fn a_shell_keeps_its_session_and_its_terminal() {
    let namespace = Namespace::new("shell");
    let _zk = namespace.create("zk", &["--sasl"]);
    namespace
        .zk(&["user", "create", "zk", "app", "--path", "/app"])
        .ok();
    let terminal = Terminal::start(Shell::Bash, testbed::path());
    let enter = |line: &str, shown: &str| {
        terminal.types(line);
        terminal.presses("Enter");
        terminal.await_screen(shown);
    };
    let at_prompt = || {
        await_until("the prompt is back", || {
            terminal.screen().trim_end().ends_with("app@zk:/app>")
        });
        // After an error, the shell skips a line that follows its prompt at once.
        std::thread::sleep(std::time::Duration::from_millis(300));
    };
    let has_lock = || {
        namespace
            .zk(&["znode", "stat", "zk", "/app/lock", "--superuser"])
            .code
            == Some(0)
    };
    let plugin = env!("CARGO_BIN_EXE_kubectl-zk");
    let start = format!("{plugin} shell zk --login app -n {}", namespace.name);
    let pid = tempfile::NamedTempFile::new().unwrap();
    let pid = pid.path().display();
    let signal = |name: &str| run(testbed::shell(&format!("kill -{name} $(cat {pid})")), None).ok();
    // Job control would take the terminal from a stopped shell.
    enter(
        &format!("set +m; modes=$(stty -g); sh -c 'echo $$ >{pid}; exec {start}'; echo exit-$?"),
        "app@zk:/>",
    );

    terminal.types("cd ap");
    terminal.completes("cd app/");
    enter("", "app@zk:/app>");
    terminal.pastes("create -e lock hunter2\ncreate -p old/a\nget missing\ncreate skipped");
    enter("", r#"znode "/app/missing" not found"#);
    assert!(!terminal.screen().contains("/app/skipped"));
    at_prompt();
    terminal.types("cd missing\ncreate skipped\n");
    terminal.await_screen("skipped, because it was typed before");
    at_prompt();
    terminal.types("wat");
    terminal.completes("watch");
    enter(" .", "watching /app");
    terminal.presses("C-c");
    at_prompt();

    // The session must outlast the restart although a question is open.
    enter("rm -r old", "(y/N):");
    namespace.zk(&["restart", "zk"]).ok();
    assert!(has_lock());
    enter("y", "znode /app/old and 1 descendant deleted");
    at_prompt();

    signal("STOP");
    await_until("the session expires", || !has_lock());
    signal("CONT");
    enter("ls", "the session has expired");
    at_prompt();
    enter(
        "create -e lock",
        "app@zk:/app> create -e lock\nznode /app/lock created",
    );
    at_prompt();
    signal("TERM");
    terminal.await_screen("exit-143");
    assert!(!has_lock());
    enter("[ $modes = $(stty -g) ]; echo modes-$?", "modes-0");
    enter("clear; cat ~/.kube/*history", "create -e lock\n");
    assert!(!terminal.screen().contains("hunter2"));
}
