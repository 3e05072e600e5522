//! Tab completion for `kubectl zk`, using kubectl's protocol (cobra's `__complete`).
//!
//! kubectl runs `kubectl_complete-zk` with the words after `zk`; the last word is at the cursor.
//! Each output line is a candidate, `VALUE<TAB>DESCRIPTION`. The final line, `:N`, tells the shell
//! whether to offer files too. Completion never fails, never takes longer than [`DEADLINE`], and
//! never writes to stderr, which would garble the user's prompt.

pub(crate) mod cluster_lookups;
pub(super) mod cursor;
mod flag_values;

use std::ffi::OsString;
use std::path::Path;
use std::time::Duration;

use clap::Arg;
use clap::ArgAction;
use clap::Command;

use crate::cli::arguments::Cli;
use crate::cli::complete::cluster_lookups::Candidate;
use crate::cli::complete::cluster_lookups::CandidateKind;
use crate::cli::complete::cursor::PartialLine;
use crate::cli::complete::cursor::Position;
use crate::cli::complete::flag_values::ValueSource;
use crate::cli::help::summary;
use crate::cli::help::with_help_flags;
use crate::cluster::Cluster;
use crate::cluster::Connection;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::value_parsers::any_ensemble;
use crate::flags::value_parsers::ensemble_or_member;
use crate::ui::Ui;
use crate::ui::UiOptions;
use crate::ui::terminal::escape;
use crate::verbs::completion::link::LINK;
use crate::verbs::znode::path_completion;

/// The timeout for cluster lookups. A hanging shell is worse than missing candidates.
const DEADLINE: Duration = Duration::from_millis(1500);

/// cobra's `ShellCompDirective`s: whether files are also offered, and whether a space follows.
const FILES: u8 = 0;
const NO_SPACE: u8 = 2;
const NO_FILES: u8 = 4;
const DIRECTORIES: u8 = 16;

/// A completion request from a shell.
pub(crate) struct CompletionRequest {
    words: Vec<String>,
    described: bool,
}

impl CompletionRequest {
    /// Recognises a completion request in `arguments` (program name first): the program was invoked
    /// through the completion link, or with cobra's `__complete`.
    pub(crate) fn parse(arguments: &[OsString]) -> Option<Self> {
        let (program, rest) = arguments.split_first()?;
        let called = Path::new(program).file_stem()?;
        let (words, described) = match rest.split_first() {
            _ if called == LINK => (rest, true),
            Some((first, words)) if first == "__complete" => (words, true),
            Some((first, words)) if first == "__completeNoDesc" => (words, false),
            _ => return None,
        };
        let text = |word: &OsString| word.to_string_lossy().into_owned();
        Some(Self {
            words: words.iter().map(text).collect(),
            described,
        })
    }

    /// Prints the candidates to stdout. Always succeeds, if necessary without candidates.
    pub(crate) fn respond(
        &self,
        reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
    ) -> Exit {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build();
        let Ok(runtime) = runtime else {
            return Exit::Success;
        };
        let answer = runtime.block_on(self.render(reach));
        // Do not wait for a DNS lookup that is still blocked.
        runtime.shutdown_background();
        // The reader may have closed the pipe.
        let _ = Ui::new(UiOptions::default()).data(&answer);
        Exit::Success
    }

    /// Renders the response. No space is appended to a candidate such as `jsonpath=`.
    pub(crate) async fn render(
        &self,
        reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
    ) -> String {
        let (candidates, directive) = self.candidates(reach).await;
        let unfinished = |candidate: &Candidate| candidate.value.ends_with(['=', '/']);
        let directive = if candidates.iter().any(unfinished) {
            directive | NO_SPACE
        } else {
            directive
        };
        let lines = candidates
            .iter()
            .map(|candidate| line(candidate, self.described));
        lines.collect::<String>() + &format!(":{directive}\n")
    }

    async fn candidates(
        &self,
        reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
    ) -> (Vec<Candidate>, u8) {
        let mut program = with_help_flags(Cli::definition());
        program.build();
        let typed = cursor::read(&program, &self.words);
        let word = self.words.last().map(String::as_str).unwrap_or_default();
        match &typed.position {
            Position::Unknown => (Vec::new(), NO_FILES),
            Position::Verb => (filter_by_prefix(verbs(typed.command), word), NO_FILES),
            Position::Flag => (filter_by_prefix(flags(&typed, word), word), NO_FILES),
            Position::Value {
                arg,
                typed: begun,
                prefix,
            } => {
                let again = typed.value(arg.get_id().as_str()).is_some();
                // A subcommand can have the name of a verb, as in `tls status`.
                let is_verb = program
                    .get_subcommands()
                    .any(|it| std::ptr::eq(it, typed.command));
                let existing =
                    match flag_values::source_for(typed.command.get_name(), is_verb, arg, again) {
                        ValueSource::Files => return (Vec::new(), FILES),
                        ValueSource::Directories => return (Vec::new(), DIRECTORIES),
                        ValueSource::Znodes => znodes(&typed, "", begun, reach).await,
                        // The name of the ensemble is optional in `znode cp`.
                        _ if arg.is_positional()
                            && typed.command.get_name() == "cp"
                            && (arg.get_id() != "name" || begun.contains(['/', ':'])) =>
                        {
                            let Some(colon) = begun.find(':') else {
                                return (Vec::new(), FILES);
                            };
                            znodes(&typed, &begun[..=colon], &begun[colon + 1..], reach).await
                        }
                        ValueSource::Fixed(candidates) => candidates,
                        // Whatever opens a client session works on third-party ensembles too.
                        ValueSource::Lookup(CandidateKind::Ensembles)
                            if typed
                                .command
                                .get_arguments()
                                .any(|it| it.get_id() == "password_file") =>
                        {
                            look_up(&typed, CandidateKind::AnyEnsembles, reach).await
                        }
                        ValueSource::Lookup(wanted) => look_up(&typed, wanted, reach).await,
                    };
                let put = |candidate: Candidate| Candidate {
                    value: format!("{prefix}{}", candidate.value),
                    ..candidate
                };
                let existing = filter_by_prefix(existing, begun).into_iter().map(put);
                (existing.collect(), NO_FILES)
            }
        }
    }
}

/// Looks up candidates in the kubeconfig or cluster selected by the flags typed so far. Returns
/// none on timeout.
async fn look_up(
    typed: &PartialLine<'_>,
    wanted: CandidateKind,
    reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
) -> Vec<Candidate> {
    let Some(connection) = cursor::connection(typed) else {
        return Vec::new();
    };
    let name = typed.value("name");
    let name = name.and_then(|name| any_ensemble(name).ok());
    let asked = cluster_lookups::fetch(wanted, name, connection, reach);
    // Boxed because the connection future is large.
    tokio::time::timeout(DEADLINE, Box::pin(asked))
        .await
        .unwrap_or_default()
}

/// Formats a candidate. Control characters are escaped, since the text may come from the cluster.
fn line(candidate: &Candidate, described: bool) -> String {
    let value = escape::cell(&candidate.value);
    if candidate.description.is_empty() || !described {
        format!("{value}\n")
    } else {
        format!("{value}\t{}\n", escape::cell(&candidate.description))
    }
}

fn filter_by_prefix(candidates: Vec<Candidate>, typed: &str) -> Vec<Candidate> {
    let mut candidates = candidates;
    candidates.retain(|candidate| candidate.value.starts_with(typed));
    candidates
}

fn verbs(program: &Command) -> Vec<Candidate> {
    let told = program.get_subcommands().filter(|verb| !verb.is_hide_set());
    told.map(|verb| Candidate::new(verb.get_name(), summary(verb)))
        .collect()
}

/// Returns the flags that can still be given. Short flags are offered only after a lone hyphen.
fn flags(typed: &PartialLine<'_>, word: &str) -> Vec<Candidate> {
    let again = |arg: &Arg| matches!(arg.get_action(), ArgAction::Append);
    let open = |arg: &Arg| {
        !arg.is_hide_set() && (again(arg) || typed.value(arg.get_id().as_str()).is_none())
    };
    let mut offered = Vec::new();
    for arg in typed.command.get_arguments().filter(|it| open(it)) {
        let meaning = first_line(arg.get_help());
        let long = arg.get_long().map(|long| format!("--{long}"));
        let letter = arg.get_short().filter(|_| word == "-");
        let letter = letter.map(|letter| format!("-{letter}"));
        offered.extend(long.map(|flag| Candidate::new(flag, meaning.clone())));
        offered.extend(letter.map(|flag| Candidate::new(flag, meaning.clone())));
    }
    offered
}

fn first_line(text: Option<&clap::builder::StyledStr>) -> String {
    let text = text.map(ToString::to_string).unwrap_or_default();
    text.lines().next().unwrap_or_default().to_owned()
}

/// `scheme` is the `NAME:` before a path of `znode cp`, or empty.
async fn znodes(
    typed: &PartialLine<'_>,
    scheme: &str,
    path: &str,
    reach: impl AsyncFnOnce(Connection) -> Result<Cluster, Error>,
) -> Vec<Candidate> {
    let name = typed
        .value("name")
        .filter(|it| matches!(scheme, "" | "zk:") && ensemble_or_member(it).is_ok())
        .or(scheme.strip_suffix(':'));
    let flag = |id: &str| {
        let value = if id == "name" { name } else { typed.value(id) };
        value.map(str::to_owned)
    };
    let lookup = async {
        let cluster = reach(cursor::connection(typed)?).await.ok()?;
        path_completion::complete(&cluster, path, &flag).await
    };
    let paths = tokio::time::timeout(DEADLINE, Box::pin(lookup)).await;
    paths
        .into_iter()
        .flatten()
        .flatten()
        .map(|it| Candidate::new(format!("{scheme}{it}"), ""))
        .collect()
}
