//! `completion`: installs and removes the link through which kubectl requests completions, and
//! chooses its directory (`--dir`, krew, `PATH`). `cli` generates the shell scripts.

pub(crate) mod link;

use std::ffi::OsStr;
use std::path::Path;
use std::path::PathBuf;

use clap::Args;
use clap::Subcommand;

use crate::engine::output_path_checks::folder_of;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Ui;
use crate::verbs::completion::link::LINK;
use crate::verbs::completion::link::LinkState;

/// Examples of `completion`, which needs no permissions.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "completion",
    group: Group::Other,
    place: 0,
    examples: &[
        (
            "Install tab completion for kubectl zk",
            "completion install",
        ),
        (
            "Write a bash completion script for kubectl-zk",
            "completion bash >kubectl-zk.bash",
        ),
    ],
    needs: &[],
    formats: &[],
};

/// Set up tab completion for `kubectl zk`, or print a completion script for a shell
///
/// To complete `kubectl zk`, kubectl runs a program named kubectl_complete-zk; `install` puts it where kubectl finds the plugin.
/// The shell must have kubectl's own completion enabled: see `kubectl completion --help`.
#[derive(Args, Debug)]
#[command(about = "Set up tab completion for `kubectl zk`", long_about)]
pub(crate) struct CompletionArgs {
    #[command(subcommand)]
    pub(crate) what: CompletionCommand,
}

/// What to do.
#[derive(Subcommand, Clone, Debug)]
pub(crate) enum CompletionCommand {
    /// Install the link that kubectl uses for tab completion
    Install(LinkLocation),
    /// Remove the link
    Uninstall(LinkLocation),
    /// Print a script for bash, for typing kubectl-zk instead of kubectl zk
    Bash,
    /// Print a script for zsh, for typing kubectl-zk instead of kubectl zk
    Zsh,
    /// Print a script for fish, for typing kubectl-zk instead of kubectl zk
    Fish,
    /// Print a script for PowerShell, for typing kubectl-zk instead of kubectl zk
    Powershell,
}

/// Where the link is.
#[derive(Args, Clone, Debug)]
pub(crate) struct LinkLocation {
    /// Directory of the link [default: krew's or the plugin's own]
    #[arg(long, value_name = "DIR", value_hint = clap::ValueHint::DirPath)]
    dir: Option<PathBuf>,
    /// Only show what would happen to the link
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
}

/// Installs the link. Fails if an unrelated file has its name.
pub(crate) fn install(ui: &Ui, place: LinkLocation) -> Result<Exit, Error> {
    let (program, dry_run) = (program()?, place.dry_run);
    let dir = directory(place, &program)?;
    let at = link::executable_path(&dir, LINK);
    let beside = link::executable_path(&dir, "kubectl-zk");
    // A bare file name stays valid after a package upgrade; a path may not.
    let target = if link::is_same(&beside, &program) {
        PathBuf::from(beside.file_name().unwrap_or_default())
    } else {
        program.clone()
    };
    let did = match link::inspect(&at, &program) {
        LinkState::Ours(old) if old == target => "unchanged",
        LinkState::Ours(_) => {
            change("replace", &at, dry_run, || {
                link::remove(&at)?;
                link::create(&target, &at)
            })?;
            "replaced"
        }
        LinkState::Absent => {
            change("make", &at, dry_run, || link::create(&target, &at))?;
            "installed"
        }
        LinkState::Unrelated(what) => return Err(not_ours(&at, &what)),
    };
    ui.data(&format!("{} {did}{}\n", at.display(), dry_run.suffix()))?;
    warn_unless_in_path(ui, &dir, &at);
    ui.hint(
        "tab completion then works wherever kubectl's own does: see `kubectl completion --help` \
         for how to enable it in the shell",
    );
    Ok(Exit::Success)
}

/// Removes the link. Fails if an unrelated file has its name.
pub(crate) fn uninstall(ui: &Ui, place: LinkLocation) -> Result<Exit, Error> {
    let (program, dry_run) = (program()?, place.dry_run);
    let dir = directory(place, &program)?;
    let at = link::executable_path(&dir, LINK);
    let did = match link::inspect(&at, &program) {
        LinkState::Absent => "does not exist",
        LinkState::Unrelated(what) => return Err(not_ours(&at, &what)),
        LinkState::Ours(_) => {
            change("remove", &at, dry_run, || link::remove(&at))?;
            "removed"
        }
    };
    ui.data(&format!("{} {did}{}\n", at.display(), dry_run.suffix()))?;
    Ok(Exit::Success)
}

/// Changes the link. A dry run only tests with a nameless file whether its directory is writable.
fn change(
    action: &str,
    at: &Path,
    dry_run: DryRun,
    write: impl FnOnce() -> std::io::Result<()>,
) -> Result<(), Error> {
    let result = match dry_run {
        DryRun::None => write(),
        _ => tempfile::tempfile_in(folder_of(at)).map(drop),
    };
    result.map_err(|error| failed(action, at, error))
}

/// Returns the canonical path of the running executable, without the prefix `\\?\` of Windows.
fn program() -> Result<PathBuf, Error> {
    let program = std::env::current_exe().and_then(dunce::canonicalize);
    program.map_err(|error| {
        Error::new(Kind::Internal, "cannot find the plugin's own file").caused_by(error)
    })
}

/// Chooses the link's directory: `--dir`, krew's `bin` for a krew install, the plugin's directory
/// in `PATH`, or the executable's directory, in that order.
fn directory(place: LinkLocation, program: &Path) -> Result<PathBuf, Error> {
    let beside = program.parent().unwrap_or(Path::new("."));
    let krews = || krew_root(program).map(|root| root.join("bin"));
    let dir = place
        .dir
        .or_else(krews)
        .or_else(|| directory_in_path(program));
    let dir = dir.unwrap_or(beside.to_owned());
    if dir.is_dir() {
        Ok(dir)
    } else {
        Err(Error::new(
            Kind::NotFound,
            format!("{} is not a directory", dir.display()),
        )
        .hint("name one that kubectl searches: --dir DIR, one of $PATH"))
    }
}

/// The first directory of `PATH` whose `kubectl-zk` is this program.
fn directory_in_path(program: &Path) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut dirs = std::env::split_paths(&path);
    dirs.find(|dir| link::is_same(&link::executable_path(dir, "kubectl-zk"), program))
}

/// krew's root, if this is a plugin that it installed: `ROOT/store/zk/VERSION/kubectl-zk` (krew's `Paths`).
fn krew_root(program: &Path) -> Option<PathBuf> {
    let root = program.ancestors().nth(4)?;
    let store = root.join("store").join("zk");
    (program.starts_with(store) && root.join("bin").is_dir()).then(|| root.to_owned())
}

fn warn_unless_in_path(ui: &Ui, dir: &Path, at: &Path) {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let name = at.file_name().unwrap_or(OsStr::new(LINK));
    let first = std::env::split_paths(&path)
        .find(|it| link::is_same(it, dir) || link::exists(&it.join(name)));
    let dir = dir.display();
    match first {
        None => ui.warning(&format!("kubectl does not find it: {dir} is not in $PATH")),
        Some(first) if !link::is_same(&first, at.parent().unwrap_or(&first)) => {
            let other = first.join(name);
            ui.warning(&format!(
                "kubectl finds another one first: {}",
                other.display()
            ));
        }
        Some(_) => {}
    }
}

fn not_ours(at: &Path, what: &str) -> Error {
    Error::new(
        Kind::Refused,
        format!(
            "{} does not belong to the plugin: it is {what}",
            at.display()
        ),
    )
    .hint("remove it yourself if nothing needs it, or name another directory: --dir DIR")
}

fn failed(to: &str, at: &Path, error: std::io::Error) -> Error {
    let message = format!("cannot {to} {}", at.display());
    Error::new(Kind::Internal, message)
        .caused_by(error)
        .hint("name a directory in $PATH that you can write to: --dir DIR")
}
