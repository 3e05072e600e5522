//! Runs the command of `port-forward` with the address in `ZOOKEEPER`, passes signals on to it, and
//! returns its exit code as a shell would.

use std::ffi::OsStr;
use std::ffi::OsString;
use std::io;
use std::net::SocketAddr;
use std::process::ExitStatus;

use tokio::process::Command;

use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;

pub(super) async fn run(
    program: &OsStr,
    arguments: &[OsString],
    address: SocketAddr,
) -> Result<Exit, Error> {
    let mut command = Command::new(program);
    command
        .args(arguments)
        .env("ZOOKEEPER", address.to_string());
    let status = supervise(command).await.map_err(|why| {
        Error::new(Kind::Internal, format!("cannot run {}", program.display()))
            .caused_by(why)
            .hint("name a program after --; for a line of the shell, use: -- sh -c 'LINE'")
    })?;
    let code = status.code().and_then(|it| u8::try_from(it).ok());
    #[cfg(unix)]
    let code = code.or_else(|| {
        let signal = std::os::unix::process::ExitStatusExt::signal(&status)?;
        u8::try_from(128 + signal).ok()
    });
    Ok(code.map_or(Exit::Failure, Exit::OfCommand))
}

/// The plugin outlives every signal that it passes on, so that the command can close its sessions.
/// SIGHUP is left alone, because a handler would undo `nohup` for the command.
#[cfg(unix)]
async fn supervise(mut command: Command) -> io::Result<ExitStatus> {
    use futures::StreamExt as _;
    use rustix::process::Pid;
    use rustix::process::Signal;
    use tokio::signal::unix::SignalKind;

    let mut signals = futures::stream::SelectAll::new();
    for signal in [Signal::INT, Signal::QUIT, Signal::TERM] {
        let mut listener = tokio::signal::unix::signal(SignalKind::from_raw(signal.as_raw()))?;
        let arrivals = futures::stream::poll_fn(move |it| listener.poll_recv(it));
        signals.push(arrivals.map(move |()| signal).boxed());
    }
    let (mut child, mut is_first) = (command.spawn()?, true);
    loop {
        tokio::select! {
            status = child.wait() => return status,
            Some(signal) = signals.next() => {
                // The terminal sends these to the command too, and a copy may abort its clean-up. A
                // repeated one is passed on, because a script in the foreground may have sent it.
                let is_typed = [Signal::INT, Signal::QUIT].contains(&signal) && is_in_foreground();
                let pid = child.id().and_then(|it| Pid::from_raw(it.try_into().ok()?));
                if let Some(pid) = pid.filter(|_| !(is_typed && std::mem::take(&mut is_first))) {
                    // The command may just have ended.
                    let _ = rustix::process::kill_process(pid, signal);
                }
            }
        }
    }
}

#[cfg(unix)]
fn is_in_foreground() -> bool {
    std::fs::File::open("/dev/tty")
        .is_ok_and(|it| rustix::termios::tcgetpgrp(it) == Ok(rustix::process::getpgrp()))
}

/// The console sends Ctrl-C to the command too, so the plugin only has to outlive it.
#[cfg(not(unix))]
async fn supervise(mut command: Command) -> io::Result<ExitStatus> {
    let _ignored = tokio::signal::windows::ctrl_c()?;
    command.spawn()?.wait().await
}
