//! `shell`: runs the subcommands of `znode` in one session, from a terminal or a script.
//! It has the prompt and the name of the history file, and decides what an error or a signal ends.
//! `grammar` parses a line, and `completion` answers a Tab.

mod completion;
mod grammar;
mod words;

use std::io;
use std::iter;

use clap::Args;
use futures::FutureExt as _;

use crate::cluster::Env;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::member_lookup;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::poll::Ended;
use crate::poll::cancellation::interruptible;
use crate::poll::signal;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::text::text;
use crate::ui::line_editor::LineEditor;
use crate::ui::line_editor::Typed;
use crate::ui::terminal::escape;
use crate::verbs::znode::NEEDS;
use crate::verbs::znode::ZnodeCommand;
use crate::verbs::znode::args::SessionArgs;
use crate::verbs::znode::execute;
use crate::verbs::znode::read::print_data;
use crate::verbs::znode::shell::grammar::Action;
use crate::verbs::znode::shell::grammar::Builtin;
use crate::verbs::znode::shell::grammar::Grammar;
use crate::verbs::znode::shell::grammar::Line;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::server_choice::Workload;

/// It is in the directory of the default kubeconfig.
const HISTORY_FILE: &str = "kubectl-zk-shell-history";

/// The most reads of a script that are sent together. Their answers wait in memory.
const MOST_READS: usize = 64;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "shell",
    group: Group::Look,
    place: 2,
    examples: &[
        (
            "Look around as an application's user",
            "shell zk --login shop",
        ),
        (
            "Run a script, and confirm its deletions",
            "shell zk --yes < commands.txt",
        ),
    ],
    needs: NEEDS,
    formats: &[],
};

/// Read and change znodes in one session, with cd, relative paths and completion
///
/// The commands are those of `znode`, without NAME; `help` lists them. Without a terminal, it runs
/// the lines of standard input, and stops at the first error.
#[derive(Args, Debug)]
#[command(about = "Read and change znodes in one session", long_about)]
pub(crate) struct ShellArgs {
    #[command(flatten)]
    session: SessionArgs,
}

pub(crate) async fn run(context: &Context<'_>, args: ShellArgs) -> Result<Exit, Error> {
    let SessionArgs { mut name, flags } = args.session;
    member_lookup::resolve(context, &mut name).await?;
    let Some(seen) = observe_pods(context.cluster, &name).await? else {
        return Err(not_found_for_verb(context, &name, NEEDS).await);
    };
    let history = Env::from_process().default_kubeconfig();
    let history = history.map(|it| it.with_file_name(HISTORY_FILE));
    let editor = context
        .ui
        .stdin_is_terminal()
        .then(|| LineEditor::new(history));
    let editor = editor.transpose().map_err(input_error)?;
    let client = Box::pin(ZnodeClient::for_shell(
        context,
        seen,
        &flags,
        editor.as_ref(),
    ));
    let mut shell = Shell {
        client: client.await?,
        grammar: Grammar::new(),
        editor: editor.as_ref(),
    };
    // The editor puts back the signal handlers that it finds, so they must exist before its first prompt.
    let work = async {
        tokio::task::yield_now().await;
        Ok::<_, Error>(())
    };
    let result = match (interruptible(work).await, &editor) {
        (Err(error), _) => Err(error),
        (Ok(()), Some(editor)) => Box::pin(shell.converse(editor)).await,
        (Ok(()), None) => Box::pin(shell.run_script()).await,
    };
    Box::pin(shell.client.leave_shell()).await;
    result.map(|()| Exit::Success)
}

/// A command, an empty line, or the reason why a line is invalid.
type Parsed = Result<Option<Line>, Error>;

struct Shell<'a> {
    client: ZnodeClient<'a>,
    grammar: Grammar,
    editor: Option<&'a LineEditor>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Then {
    Continue,
    Exit,
}

impl Shell<'_> {
    async fn run_script(&mut self) -> Result<(), Error> {
        let mut input = self.client.context.ui.input_lines().map_err(input_error)?;
        let mut number = 0_u64;
        loop {
            let next = interruptible(async { Ok::<_, Error>(input.recv().await) });
            let Some(first) = self.client.while_waiting(next).await? else {
                return self.client.check_expiry();
            };
            let arrived = iter::once(first).chain(iter::from_fn(|| input.try_recv().ok()));
            for line in interruptible(self.read_ahead(arrived).map(Ok::<_, Error>)).await? {
                number += 1;
                let work = async {
                    self.client.check_expiry()?;
                    self.run_line(line).await
                };
                let then = work.await.map_err(|error| Error {
                    message: text!("line {number}: {}", error.message),
                    ..error
                })?;
                if then == Then::Exit {
                    return self.client.check_expiry();
                }
            }
        }
    }

    /// Parses the lines up to the first that is not a `get`, and sends their reads together.
    async fn read_ahead(&mut self, input: impl Iterator<Item = io::Result<String>>) -> Vec<Parsed> {
        let mut lines: Vec<Parsed> = Vec::new();
        for text in input.take(MOST_READS) {
            let text = text.map_err(input_error);
            lines.push(text.and_then(|it| self.grammar.parse(it.trim_start_matches('\u{feff}'))));
            if lines.last().and_then(path_to_get).is_none() {
                break;
            }
        }
        let paths: Vec<&str> = lines.iter().map_while(path_to_get).collect();
        if 1 < paths.len() {
            let answers = self.client.read_ahead(&paths).await;
            for (line, (data, stat)) in lines.iter_mut().flatten().flatten().zip(answers) {
                line.action = Action::Print(data, stat);
            }
        }
        lines
    }

    async fn converse(&mut self, editor: &LineEditor) -> Result<(), Error> {
        let ui = self.client.context.ui;
        ui.status("`help` lists the commands, and Ctrl-D ends the shell");
        let mut has_failed = false;
        while let Some(text) = self.read(editor, has_failed).await? {
            has_failed = false;
            if let Err(error) = self.client.check_expiry() {
                ui.warning(&text!("{}; this is a new one", error));
            }
            for line in text.lines() {
                let line = self.grammar.parse(line);
                match self.run_line(line).await {
                    Ok(Then::Continue) => {}
                    Ok(Then::Exit) => return Ok(()),
                    Err(error) if matches!(error.kind, Kind::Terminated | Kind::BrokenPipe) => {
                        return Err(error);
                    }
                    // The rest of a paste may rely on this line.
                    Err(error) => {
                        error.print(ui);
                        has_failed = true;
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns what was typed at a prompt, or `None` at the end. After a failure, it skips the lines
    /// that were typed ahead.
    async fn read(
        &mut self,
        editor: &LineEditor,
        has_failed: bool,
    ) -> Result<Option<String>, Error> {
        let flags = self.client.flags;
        let other = if flags.superuser {
            "superuser"
        } else {
            "anonymous"
        };
        let (login, name) = (
            flags.login.as_deref().unwrap_or(other),
            &self.client.seen.name,
        );
        let prompt = format!("{login}@{name}:{}> ", self.grammar.directory());
        editor.prompt(&prompt);
        loop {
            let next = interruptible(async { Ok::<_, Ended>(editor.next().await) });
            match self.client.while_waiting(next).await {
                Ok(Typed::Ahead(_)) if has_failed => {
                    let ui = self.client.context.ui;
                    ui.status("skipped, because it was typed before that error");
                    editor.prompt(&prompt);
                }
                Ok(Typed::Text(text) | Typed::Ahead(text)) => return Ok(Some(text)),
                Ok(Typed::Tab(text, answer)) => {
                    let found = completion::complete(&mut self.client, &self.grammar, &text);
                    drop(answer.send(Box::pin(found).await));
                }
                Ok(Typed::Cancel) => return Ok(Some(String::new())),
                Ok(Typed::End) => return Ok(None),
                Ok(Typed::Failure(why)) => return Err(input_error(why)),
                Err(Ended::Interrupted) => {}
                Err(ended) => return Err(ended.into()),
            }
        }
    }

    async fn run_line(&mut self, line: Parsed) -> Result<Then, Error> {
        let Some(line) = line? else {
            return Ok(Then::Continue);
        };
        if let Some(editor) = self.editor {
            editor.remember(&line.without_data);
        }
        let ui = self.client.context.ui;
        ui.assume_yes(line.has_consent);
        let is_edit =
            matches!(&line.action, Action::Znode(it) if matches!(**it, ZnodeCommand::Edit(_)));
        if is_edit && self.editor.is_none() {
            return Err(Error::new(Kind::Usage, "edit needs a terminal").hint("use set"));
        }
        // Ctrl-C belongs to an editor, which would otherwise outlive its file.
        let stop = async {
            loop {
                match signal().await {
                    Ended::Interrupted if is_edit => {}
                    ended => return ended,
                }
            }
        };
        // The command comes first, because it can say how far it has got.
        let result = tokio::select! {
            biased;
            result = self.perform(&line.action) => result,
            ended = stop => Err(ended.into()),
        };
        let is_watch =
            matches!(&line.action, Action::Znode(it) if matches!(**it, ZnodeCommand::Watch(_)));
        if is_watch {
            self.client.disconnect();
        }
        match result {
            // That is the ordinary end of a watch.
            Err(error) if is_watch && error.kind == Kind::Interrupted && self.editor.is_some() => {
                ui.status("");
                Ok(Then::Continue)
            }
            Err(error) if error.kind == Kind::Cluster => self.client.check_expiry().and(Err(error)),
            result => result,
        }
    }

    async fn perform(&mut self, action: &Action) -> Result<Then, Error> {
        let (ui, client) = (self.client.context.ui, &mut self.client);
        match action {
            Action::Help(text) => ui.data(text)?,
            Action::Print(data, stat) => print_data(client, data.as_deref(), stat).await?,
            Action::Builtin(Builtin::Exit) => return Ok(Then::Exit),
            Action::Builtin(Builtin::Pwd) => {
                ui.data(&(escape::name(self.grammar.directory().as_str()) + "\n"))?;
            }
            Action::Builtin(Builtin::Cd { path }) => {
                require_existing(client, path).await?;
                self.grammar.change_directory(path.clone());
            }
            Action::Znode(command) => {
                let was_connected = client.is_connected();
                let is_repeatable =
                    matches!(command.workload(), Workload::OneRead | Workload::OneList);
                match execute(client, command).await {
                    // Its server has stopped before it answered.
                    Err(_) if is_repeatable && was_connected && !client.is_connected() => {
                        execute(client, command).await?;
                    }
                    result => result?,
                }
            }
        }
        Ok(Then::Continue)
    }
}

fn path_to_get(line: &Parsed) -> Option<&str> {
    line.as_ref().ok()?.as_ref()?.path_to_get()
}

/// A znode that the session may not read can have children that it may.
async fn require_existing(client: &mut ZnodeClient<'_>, path: &ZnodePath) -> Result<(), Error> {
    if !client.exists(path).await? {
        client.stat(path).await?;
    }
    Ok(())
}

fn input_error(why: io::Error) -> Error {
    Error::new(Kind::Usage, "cannot read the commands").caused_by(why)
}
