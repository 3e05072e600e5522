//! The flags of `create`, as accepted by `check --pre`.

use clap::ArgMatches;
use clap::Args;
use clap::Command;
use clap::FromArgMatches;

use crate::flags::create::EnsembleFlags;

/// The flags, each of which needs `--pre`. The help of `create` lists them.
#[derive(Debug)]
pub(crate) struct PreflightFlags(pub(crate) EnsembleFlags);

impl Args for PreflightFlags {
    fn augment_args(command: Command) -> Command {
        let desired = EnsembleFlags::augment_args(Command::new("create"));
        let flags = desired.get_arguments().cloned();
        command.args(flags.map(|flag| flag.hide(true).requires("pre")))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for PreflightFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        EnsembleFlags::from_arg_matches(matches).map(Self)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0.update_from_arg_matches(matches)
    }
}
