//! Generates clap's shell completion scripts, for users who type `kubectl-zk` instead of
//! `kubectl zk`.

use clap_complete::Shell;

use crate::cli::arguments::Cli;
use crate::cli::help::with_help_flags;
use crate::error::Error;
use crate::error::Exit;
use crate::ui::Ui;
use crate::verbs::completion;
use crate::verbs::completion::CompletionArgs;
use crate::verbs::completion::CompletionCommand;

/// Runs `completion`: prints a script, or delegates installing and uninstalling to the verb.
pub(crate) fn run(ui: &Ui, args: CompletionArgs) -> Result<Exit, Error> {
    let shell = match args.what {
        CompletionCommand::Install(place) => return completion::install(ui, place),
        CompletionCommand::Uninstall(place) => return completion::uninstall(ui, place),
        CompletionCommand::Bash => Shell::Bash,
        CompletionCommand::Zsh => Shell::Zsh,
        CompletionCommand::Fish => Shell::Fish,
        CompletionCommand::Powershell => Shell::PowerShell,
    };
    ui.data(&script(shell))?;
    Ok(Exit::Success)
}

fn script(shell: Shell) -> String {
    let mut script = Vec::new();
    let mut program = with_help_flags(Cli::definition());
    clap_complete::generate(shell, &mut program, "kubectl-zk", &mut script);
    let script = String::from_utf8_lossy(&script);
    // clap_complete 4.6 treats the hyphen in the name as a subcommand separator in only some parts
    // of the bash script, which breaks completion after a verb (clap-rs/clap#6421).
    script.replace("kubectl__subcmd__zk", "kubectl__zk")
}
