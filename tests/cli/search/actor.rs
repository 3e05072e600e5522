//! Runs one of the two commands on its own clock, which is paused while the other runs.

use std::cell::LazyCell;
use std::future::poll_fn;
use std::panic::AssertUnwindSafe;
use std::panic::catch_unwind;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use http::Request;
use http::Response;
use kube::Client;
use kube::client::Body;
use kubectl_zk::testing::Cli;
use kubectl_zk::testing::Cluster;
use kubectl_zk::testing::Connected;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Fault;
use kubectl_zk::testing::Ui;
use kubectl_zk::testing::Warnings;
use tempfile::TempDir;
use tokio::runtime::Builder;
use tokio::runtime::Runtime;
use tower::BoxError;

use crate::fake::api_request::ApiRequest;
use crate::fake::exec_connection;
use crate::search::data;
use crate::search::request_gate::Pass;
use crate::search::request_gate::Waiting;
use crate::search::server_connection::ModelDialer;
use crate::search::world::Shared;

/// A command that sends this many requests counts as non-terminating.
const ENDLESS: usize = 6000;

/// How a command ended.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ended {
    /// The exit code, or `None` if it panicked or never ended.
    pub(crate) code: Option<u8>,
    /// The output.
    pub(crate) said: String,
}

/// A command that can be paused before any request.
pub(crate) struct Actor {
    world: Shared,
    number: usize,
    runtime: Runtime,
    verb: Option<Pin<Box<dyn Future<Output = Ended>>>>,
    pub(crate) ended: Option<Ended>,
}

impl Actor {
    pub(crate) fn new(world: &Shared, number: usize, line: &str) -> Self {
        let (shared, line) = (world.clone(), line.to_owned());
        Self::running(world, number, async move {
            let folder: LazyCell<TempDir> = LazyCell::new(|| TempDir::new().unwrap());
            let words = line.split_whitespace().map(|word| argument(word, &folder));
            run(shared, number, words.collect(), None).await
        })
    }

    /// A command on a terminal, which shows both streams and has these answers to its prompts.
    pub(crate) fn on_terminal(world: &Shared, words: &[String], answers: &[&'static str]) -> Self {
        Self::running(
            world,
            0,
            run(world.clone(), 0, words.to_vec(), Some(answers.to_vec())),
        )
    }

    fn running(world: &Shared, number: usize, verb: impl Future<Output = Ended> + 'static) -> Self {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build();
        Self {
            world: world.clone(),
            number,
            runtime: runtime.unwrap(),
            verb: Some(Box::pin(verb)),
            ended: None,
        }
    }

    /// Runs until just before request `until`, counted from 0, or to the end.
    pub(crate) fn go(&mut self, until: usize) {
        let Some(verb) = &mut self.verb else {
            return;
        };
        let (world, number, until) = (&self.world, self.number, until.min(ENDLESS));
        let mut opened = false;
        let step = poll_fn(|context: &mut Context<'_>| {
            if !opened {
                opened = true;
                world.lock().gates[number].open(until, context.waker());
            }
            match verb.as_mut().poll(context) {
                Poll::Ready(ended) => Poll::Ready(Some(ended)),
                Poll::Pending if world.lock().gates[number].is_shut() => Poll::Ready(None),
                Poll::Pending => Poll::Pending,
            }
        });
        let ended = match catch_unwind(AssertUnwindSafe(|| self.runtime.block_on(step))) {
            Ok(None) if until < ENDLESS => return,
            Ok(None) => failed("it never ends"),
            Ok(Some(ended)) => ended,
            Err(_) => failed("it panicked"),
        };
        self.ended = Some(ended);
        self.kill();
    }

    pub(crate) fn kill(&mut self) {
        let _guard = self.runtime.enter();
        self.verb = None;
    }
}

fn failed(how: &str) -> Ended {
    Ended {
        code: None,
        said: how.to_owned(),
    }
}

/// Replaces the word `FOLDER` with a folder of this command's own, and `BACKUP=N` with a backup whose last write is N.
fn argument(word: &str, folder: &LazyCell<TempDir>) -> String {
    if let Some(last) = word.strip_prefix("BACKUP=") {
        let file = folder.path().join("backup.tgz");
        std::fs::write(&file, data::archive(1, last.parse().unwrap())).unwrap();
        file.display().to_string()
    } else if word == "FOLDER" {
        folder.path().display().to_string()
    } else {
        word.to_owned()
    }
}

async fn run(
    world: Shared,
    number: usize,
    words: Vec<String>,
    answers: Option<Vec<&'static str>>,
) -> Ended {
    let Ok(cli) = Cli::read(std::iter::once("kubectl-zk".to_owned()).chain(words)) else {
        return failed("it is no command");
    };
    let (ui, capture) = Ui::capture_with(cli.ui_options());
    for answer in answers.iter().flatten() {
        capture.pretend_terminal(10_000);
        capture.answer(answer);
    }
    let verb = cli.run(&ui, async |_| Ok(cluster(&world, number)));
    let exit = tokio::time::timeout(Duration::from_secs(86_400), verb).await;
    match exit {
        Ok(exit) => Ended {
            code: Some(exit.code()),
            said: capture.stderr() + &answers.map(|_| capture.stdout()).unwrap_or_default(),
        },
        Err(_) => failed("it never ends"),
    }
}

fn cluster(world: &Shared, actor: usize) -> Cluster {
    let served = world.clone();
    let service = tower::service_fn(move |request| serve(served.clone(), actor, request));
    let connected = Connected {
        client: Client::new(service, "default"),
        namespace: "default".to_owned(),
        context: "test".to_owned(),
        server: "https://api:6443".to_owned(),
        warnings: Warnings::default(),
    };
    let ways = Arc::new(ModelDialer {
        world: world.clone(),
        actor,
    });
    Cluster::with_dialer(
        connected,
        Arc::new(move |_| -> Arc<dyn Dial> { ways.clone() }),
    )
}

async fn serve(
    world: Shared,
    actor: usize,
    request: Request<Body>,
) -> Result<Response<Body>, BoxError> {
    let websocket_key = request.headers().get("sec-websocket-key").cloned();
    let asked = ApiRequest::read(request).await;
    if let Some(denied) = asked.denied_watch() {
        return Ok(denied);
    }
    // Permissions never change, so an access review is not a scheduling point.
    if asked.resource == "selfsubjectaccessreviews" {
        let allowed = br#"{"spec": {}, "status": {"allowed": true}}"#;
        return Ok(Response::new(Body::from(allowed.to_vec())));
    }
    // No command decides by the history.
    if asked.is_for_history() {
        return Ok(asked.empty_response());
    }
    let latency = world.lock().latency(actor, &asked);
    if !latency.is_zero() {
        tokio::time::sleep(latency).await;
    }
    let waiting = || Waiting::Api(Box::new(asked.clone()));
    let pass = poll_fn(|context| world.lock().gates[actor].enter(context, waiting)).await;
    if pass == Pass::Lost {
        world.lock().lost(actor, &asked.to_string());
        let fault = Fault::TimedOut {
            server: "api:6443".to_owned(),
            after: Duration::from_secs(30),
        };
        return Err(fault.into());
    }
    let (code, body) = world.lock().api(actor, asked);
    if let Some(key) = websocket_key.filter(|_| code == 200) {
        return exec_connection::respond(&key, &body).await;
    }
    Ok(Response::builder().status(code).body(Body::from(body))?)
}
