//! A fake API server over in-memory objects, with a request log and fault injection.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::time::Duration;

use http::Request;
use http::Response;
use jiff::SignedDuration;
use jiff::Timestamp;
use kube::Client;
use kube::client::Body;
use kubectl_zk::testing::Sender;
use kubectl_zk::testing::Warnings;
use serde_json::Value;
use serde_json::json;
use tower::BoxError;

use crate::fake::api_request::ApiRequest;
use crate::fake::exec_connection;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::notifier::Notifier;
use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::fake::pod_delays::REVISIONS;

/// The fake API server. Clones share its state.
#[derive(Clone, Default)]
pub(crate) struct Api(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    store: Store,
    log: Vec<ApiRequest>,
    faults: Vec<(Trigger, ApiFault)>,
    bell: Notifier,
    /// The permission that the caller lacks.
    lacking: Option<String>,
    /// All permissions that requests have needed.
    needed: BTreeSet<String>,
    clock_offset: SignedDuration,
    /// The output of `pods/exec` for a URL that contains both texts.
    exec_outputs: Vec<([String; 2], Vec<u8>)>,
    /// Whether the requests for the history are served like others. They are sent beside a command's
    /// own, so by default they are answered without a trace, and counted here if they write.
    keeps_history: bool,
    discarded_records: usize,
}

impl Api {
    /// Returns a client with the real client's middleware.
    pub(crate) fn client(&self, namespace: &str, warnings: Warnings) -> Client {
        let api = self.clone();
        let service = tower::service_fn(move |request| api.clone().serve_with_date(request));
        let sender = Sender {
            transport: Client::new(service, namespace),
            server: "api:6443".into(),
            deadline: Some(Duration::from_secs(30)),
            warnings,
            login: None,
        };
        Client::new(
            tower::service_fn(move |request| sender.clone().send(request)),
            namespace,
        )
    }

    /// Makes the `Date` header of responses differ from this machine's clock.
    pub(crate) fn set_clock_ahead(&self, hours: i64) {
        self.state().clock_offset = SignedDuration::from_hours(hours);
    }

    async fn serve_with_date(self, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let mut response = self.clone().serve(request).await?;
        let now = Timestamp::now() + self.state().clock_offset;
        let date = now.strftime("%a, %d %b %Y %T GMT").to_string();
        response.headers_mut().insert("date", date.parse()?);
        Ok(response)
    }

    /// Sets the output of a pod's commands whose URL contains `text`.
    pub(crate) fn answer_exec(&self, pod: &str, text: &str, output: Vec<u8>) {
        let texts = [format!("{pod}/exec"), text.to_owned()];
        self.state().exec_outputs.push((texts, output));
    }

    fn exec_output(&self, url: &str) -> Option<Vec<u8>> {
        let state = self.state();
        let mut all = state.exec_outputs.iter();
        let found = all.find(|(texts, _)| texts.iter().all(|it| url.contains(it)));
        found.map(|(_, output)| output.clone())
    }

    /// Stores the history and the Events from now on.
    pub(crate) fn keep_history(&self) {
        self.state().keeps_history = true;
    }

    /// Injects a fault.
    pub(crate) fn fault(&self, when: Trigger, how: ApiFault) {
        self.state().faults.push((when, how));
    }

    /// Denies the caller a permission, such as `patch statefulsets.apps`.
    pub(crate) fn deny(&self, right: &str) {
        self.state().lacking = Some(right.to_owned());
    }

    /// Returns the permissions needed since the last call.
    pub(crate) fn take_needed_permissions(&self) -> BTreeSet<String> {
        std::mem::take(&mut self.state().needed)
    }

    /// Clears the faults and the request log.
    pub(crate) fn reset(&self) {
        let mut state = self.state();
        state.faults.clear();
        state.log.clear();
        state.discarded_records = 0;
    }

    /// All requests, one per line.
    pub(crate) fn log(&self) -> String {
        lines(self.state().log.iter())
    }

    /// The mutating requests, one per line.
    pub(crate) fn changes(&self) -> String {
        lines(self.state().log.iter().filter(|asked| asked.is_mutating()))
    }

    /// The mutating requests that were not dry runs.
    pub(crate) fn applied_changes(&self) -> String {
        let state = self.state();
        let done = state
            .log
            .iter()
            .filter(|it| it.is_mutating() && !it.is_dry_run());
        lines(done)
    }

    /// The body of the last mutating request.
    pub(crate) fn last_change(&self) -> Option<Value> {
        let state = self.state();
        let last = state
            .log
            .iter()
            .rfind(|it| it.is_mutating() && !it.is_dry_run());
        last.map(|it| it.body.clone())
    }

    /// The number of requests so far.
    pub(crate) fn count(&self) -> usize {
        self.state().log.len()
    }

    /// Waits until `count` requests have arrived.
    pub(crate) async fn await_requests(&self, count: usize) {
        let bell = self.state().bell.clone();
        bell.until(|| count <= self.count()).await;
    }

    /// Whether every mutating request was a dry run.
    pub(crate) fn was_dry(&self) -> bool {
        let state = self.state();
        let mut writes = state.log.iter().filter(|asked| asked.is_mutating());
        state.discarded_records == 0 && writes.all(ApiRequest::is_dry_run)
    }

    /// Gives access to the stored objects.
    pub(crate) fn store(&self, change: impl FnOnce(&mut Store)) {
        change(&mut self.state().store);
    }

    /// Returns an object of the default namespace.
    pub(crate) fn object(&self, resource: &str, name: &str) -> Option<Value> {
        let key: Key = (resource.to_owned(), "default".to_owned(), name.to_owned());
        self.state().store.objects.get(&key).cloned()
    }

    /// The number of requests that `create` sent before it began to wait, which is when it first
    /// lists pods.
    pub(crate) fn requests_before_wait(&self) -> usize {
        let log = self.log();
        let waits = |line: &str| line.starts_with("list pods");
        log.lines().take_while(|line| !waits(line)).count()
    }

    /// The names of all objects, such as `configmaps/zk`.
    pub(crate) fn names(&self) -> Vec<String> {
        let state = self.state();
        let keys = state.store.objects.keys();
        let keys = keys.filter(|(resource, _, _)| resource != REVISIONS);
        keys.map(|(resource, _, name)| format!("{resource}/{name}"))
            .collect()
    }

    pub(crate) async fn serve(self, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let websocket_key = request.headers().get("sec-websocket-key").cloned();
        let exec = websocket_key
            .and_then(|key| Some((key, self.exec_output(&request.uri().to_string())?)));
        let asked = ApiRequest::read(request).await;
        if let Some(denied) = asked.denied_watch() {
            return Ok(denied);
        }
        if asked.is_for_history() && !self.state().keeps_history {
            self.state().discarded_records += usize::from(asked.is_mutating());
            return Ok(asked.empty_response());
        }
        // Yield, so that concurrent commands can interleave between any two requests.
        tokio::task::yield_now().await;
        let (how, answer) = self.answer(&asked);
        match how {
            Some(ApiFault::Hangs) => std::future::pending().await,
            Some(ApiFault::Slow(time)) => tokio::time::sleep(time).await,
            _ => {}
        }
        if let Some((key, output)) = exec.filter(|_| !matches!(answer, None | Some((403, _)))) {
            return exec_connection::respond(&key, &output).await;
        }
        match answer {
            Some((code, body)) => Ok(Response::builder()
                .status(code)
                .body(Body::from(written(&body)))?),
            None => Err(io::Error::from(io::ErrorKind::ConnectionReset).into()),
        }
    }

    /// Returns the injected fault, if any, and the response.
    fn answer(&self, asked: &ApiRequest) -> (Option<ApiFault>, Option<(u16, Value)>) {
        let mut state = self.state();
        state.log.push(asked.clone());
        state.bell.notify();
        let number = state.log.len();
        if let Some(denied) = state.denied(asked) {
            return (None, Some(denied));
        }
        if asked.resource == "selfsubjectaccessreviews" {
            return (None, Some((201, state.reviewed(&asked.body))));
        }
        let found = state
            .faults
            .iter()
            .position(|(when, how)| when.matches(asked, number) && how.fits(asked));
        let Some(index) = found else {
            return (None, Some(state.store.answer(asked)));
        };
        let how = match state.faults[index].0 {
            Trigger::Once(_) => state.faults.remove(index).1,
            _ => state.faults[index].1.clone(),
        };
        if let ApiFault::Meanwhile(change) = how {
            change(&mut state.store);
            return (None, Some(state.store.answer(asked)));
        }
        if let ApiFault::Slow(_) = how {
            return (Some(how), Some(state.store.answer(asked)));
        }
        if matches!(how, ApiFault::DropResponse | ApiFault::Gone) {
            state.store.answer(asked);
        }
        let answer = how.answer(asked);
        (Some(how), answer)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }
}

impl State {
    /// Responds to a `SelfSubjectAccessReview`.
    fn reviewed(&self, review: &Value) -> Value {
        let about = &review["spec"]["resourceAttributes"];
        let text = |key: &str| about[key].as_str().filter(|text| !text.is_empty());
        let part = text("subresource").map(|part| format!("/{part}"));
        let group = text("group").map(|group| format!(".{group}"));
        let (verb, resource) = (text("verb").unwrap(), text("resource").unwrap());
        let [part, group] = [part, group].map(Option::unwrap_or_default);
        let allowed = self.lacking != Some(format!("{verb} {resource}{part}{group}"));
        json!({"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview", "spec": {}, "status": {"allowed": allowed}})
    }

    /// Returns RBAC's error response if the request needs the denied permission.
    fn denied(&mut self, asked: &ApiRequest) -> Option<(u16, Value)> {
        let needed = self.store.needed(asked);
        let lacking = needed
            .iter()
            .find(|one| Some(one.permission()) == self.lacking);
        let answer = lacking.and_then(|lacking| ApiFault::Forbidden.answer(lacking));
        self.needed
            .extend(needed.iter().map(ApiRequest::permission));
        answer
    }
}

/// Objects are JSON; a log is text.
fn written(body: &Value) -> Vec<u8> {
    match body {
        Value::String(text) => text.clone().into_bytes(),
        object => object.to_string().into_bytes(),
    }
}

fn lines<'a>(asked: impl Iterator<Item = &'a ApiRequest>) -> String {
    asked.fold(String::new(), |text, asked| {
        text + &asked.to_string() + "\n"
    })
}
