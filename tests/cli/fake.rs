//! An in-memory cluster, and helpers that run commands against it.

pub(crate) mod admission;
pub(crate) mod adoption;
pub(crate) mod api_request;
pub(crate) mod api_server;
pub(crate) mod closed_port;
pub(crate) mod command_lines;
pub(crate) mod controllers;
pub(crate) mod deletion;
pub(crate) mod ensemble;
pub(crate) mod exec_connection;
pub(crate) mod faults;
pub(crate) mod field_ownership;
pub(crate) mod helper_pod;
#[cfg(unix)]
pub(crate) mod http;
pub(crate) mod kubectl;
pub(crate) mod leader_sync;
pub(crate) mod load;
pub(crate) mod manual_ensemble;
pub(crate) mod members;
pub(crate) mod merge_patch;
pub(crate) mod notifier;
pub(crate) mod objects;
pub(crate) mod operations;
pub(crate) mod permissions;
pub(crate) mod pod_delays;
pub(crate) mod preconditions;
pub(crate) mod request;
pub(crate) mod sasl;
pub(crate) mod schema;
pub(crate) mod second_context;
pub(crate) mod server;
pub(crate) mod server_responses;
pub(crate) mod session;
mod slow_link;
pub(crate) mod storage;
pub(crate) mod tls;
pub(crate) mod trace;
pub(crate) mod traffic;
pub(crate) mod tree;

use std::fmt;
use std::sync::Arc;

use kubectl_zk::testing::Capture;
use kubectl_zk::testing::Cli;
use kubectl_zk::testing::Cluster;
use kubectl_zk::testing::Connected;
use kubectl_zk::testing::Connection;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Exit;
use kubectl_zk::testing::Ui;
use kubectl_zk::testing::Warnings;
use serde_json::Value;

use crate::fake::api_server::Api;
use crate::fake::ensemble::FakeServers;

/// The API server and the servers behind it. Clones share both.
#[derive(Clone)]
pub(crate) struct World {
    pub(crate) api: Api,
    pub(crate) servers: FakeServers,
    /// The time that the plugin waits for every response.
    pub(crate) round_trip: Option<std::time::Duration>,
}

impl Default for World {
    fn default() -> Self {
        let (api, zoo) = (Api::default(), FakeServers::default());
        api.store(|store| store.controllers.zoo = zoo.clone());
        Self {
            api,
            servers: zoo,
            round_trip: None,
        }
    }
}

/// A command's exit code and output.
pub(crate) struct Outcome {
    pub(crate) exit: Exit,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    pub(crate) bytes: Vec<u8>,
}

impl World {
    /// A cluster on which `create zk` was run, with nothing in its request log.
    pub(crate) async fn with_zk() -> Self {
        let world = Self::default();
        world.zk("create zk -q").await.succeeded();
        world.api.reset();
        world
    }

    /// Runs `kubectl zk ARGUMENTS`, split at spaces, without a terminal.
    pub(crate) async fn zk(&self, arguments: &str) -> Outcome {
        self.run(arguments, |_| ()).await
    }

    /// Runs a command on a simulated terminal, and answers its prompt.
    pub(crate) async fn zk_answering(&self, answer: &str, arguments: &str) -> Outcome {
        let person = |capture: &Capture| {
            capture.pretend_terminal(120);
            capture.answer(answer);
        };
        self.run(&format!("{arguments} --color never"), person)
            .await
    }

    /// Returns the output on a terminal of this width, and asserts that every line fits.
    pub(crate) async fn on_terminal(&self, width: usize, arguments: &str) -> String {
        let arguments = format!("{arguments} --color never");
        let ran = self.run(&arguments, |it| it.pretend_terminal(width)).await;
        let mut lines = ran.succeeded().stdout.lines();
        assert!(lines.all(|it| it.chars().count() <= width), "{ran}");
        ran.stdout
    }

    /// Runs a command line that is quoted for a shell, with or without the program's name.
    pub(crate) async fn typed(&self, line: &str) -> Outcome {
        let words = shlex::split(line.trim_start_matches("kubectl zk ")).unwrap();
        self.run_words(&words, |_| ()).await
    }

    async fn run(&self, arguments: &str, prepare: impl Fn(&Capture)) -> Outcome {
        self.run_words(&arguments.split_whitespace().collect::<Vec<_>>(), prepare)
            .await
    }

    /// Runs a command whose arguments may contain spaces.
    pub(crate) async fn run_words(
        &self,
        words: &[impl AsRef<str>],
        prepare: impl Fn(&Capture),
    ) -> Outcome {
        trace::on();
        let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
        let command = command_lines::command_of(words.clone());
        let read =
            |flag: Option<&str>| Cli::read([&["kubectl-zk"], flag.as_slice(), &words].concat());
        let flag = second_context::applies_to(&words).then_some(second_context::FLAG);
        let cli = match read(flag).or_else(|_| read(None)) {
            Ok(cli) => cli,
            Err(stop) => {
                if let (Some(_), Err(with_flag)) = (flag, read(flag)) {
                    let (ui, capture) = Ui::capture();
                    let stderr = Outcome::new(with_flag.show(&ui), &capture).stderr;
                    let hints = stderr.split_once("\nhint").unwrap_or_default().1;
                    assert!(
                        second_context::unscoped_commands(hints).is_empty(),
                        "no --context: {stderr}"
                    );
                }
                let (ui, capture) = Ui::capture();
                return Outcome::new(stop.show(&ui), &capture);
            }
        };
        let (ui, capture) = Ui::capture_with(cli.ui_options());
        prepare(&capture);
        let exit = cli
            .run(&ui, async |connection| Ok(self.cluster(&connection)))
            .await;
        let mut outcome = Outcome::new(exit, &capture);
        let problems = command_lines::invalid_advice(command, &outcome.stdout, &outcome.stderr);
        assert!(problems.is_empty(), "invalid advice: {problems:?}");
        if flag.is_some() {
            let mut unscoped = second_context::unscoped_commands(&outcome.stderr);
            // The commands in alert rules are stored in the cluster, for people with other kubeconfigs.
            if command.get_name() != "monitoring" {
                unscoped.extend(second_context::unscoped_commands(&outcome.stdout));
            }
            assert!(unscoped.is_empty(), "no --context: {unscoped:?}");
            outcome.stdout = second_context::without_flag(&outcome.stdout);
            outcome.stderr = second_context::without_flag(&outcome.stderr);
        }
        outcome
    }

    pub(crate) fn cluster(&self, connection: &Connection) -> Cluster {
        let namespace = connection.namespace.clone().unwrap_or("default".to_owned());
        let warnings = Warnings::default();
        let connected = Connected {
            client: self.api.client(&namespace, warnings.clone()),
            namespace,
            context: "test".to_owned(),
            server: "https://api:6443".to_owned(),
            warnings,
        };
        let zoo = self.servers.clone();
        if let Some(round_trip) = self.round_trip {
            return slow_link::cluster(connected, zoo, round_trip);
        }
        Cluster::with_dialer(
            connected,
            Arc::new(move |_| -> Arc<dyn Dial> { Arc::new(zoo.clone()) }),
        )
    }
}

impl Outcome {
    fn new(exit: Exit, capture: &Capture) -> Self {
        let stdout = capture.stdout();
        schema::assert_matches_schema(&stdout);
        if exit != Exit::Success {
            fits_80_columns(&capture.stderr());
        }
        Self {
            exit,
            stdout,
            stderr: capture.stderr(),
            bytes: capture.stdout_bytes(),
        }
    }

    #[track_caller]
    pub(crate) fn succeeded(&self) -> &Self {
        assert_eq!(self.exit, Exit::Success, "{self}");
        self
    }

    #[track_caller]
    pub(crate) fn failed(&self) -> &Self {
        assert_eq!(self.exit, Exit::Failure, "{self}");
        self
    }
}

/// Asserts that a command's diagnostics fit an 80-column terminal.
fn fits_80_columns(said: &str) {
    let (ui, terminal) = Ui::capture();
    terminal.pretend_terminal(80);
    ui.status(said);
    let shown = terminal.stderr();
    assert!(shown.lines().all(|it| it.chars().count() <= 80), "{shown}");
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            exit,
            stdout,
            stderr,
            bytes: _,
        } = self;
        writeln!(
            f,
            "exit {}\n--- stdout\n{stdout}--- stderr\n{stderr}",
            exit.code()
        )
    }
}

/// Strips the ID of the last change from an object. No change may still be announced.
pub(crate) fn without_change(mut object: Value) -> Value {
    let Some(annotations) = object["metadata"]["annotations"].as_object_mut() else {
        object["metadata"]["annotations"] = Value::Null;
        return object;
    };
    let change = annotations.remove("kubectl-zk/change");
    let announced = change.filter(|change| change.as_str().is_some_and(|it| it.starts_with('{')));
    assert_eq!(announced, None);
    if annotations.is_empty() {
        object["metadata"]["annotations"] = Value::Null;
    }
    object
}

/// Masks configuration hashes, which change with every edit of the start script.
pub(crate) fn without_hash(text: &str) -> String {
    let mut parts = text.split("-config-");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + "-config-HASH" + &part[10..])
}
