//! The state that both actors share: API objects, disks, servers and the request log. Executes
//! requests in the order given.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::hash::DefaultHasher;
use std::hash::Hash as _;
use std::hash::Hasher as _;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::MutexGuard;
use std::time::Duration;

use bytes::Bytes;
use kubectl_zk::testing::Unreachable;
use serde_json::Value;

use crate::fake::api_request::ApiRequest;
use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::fake::operations::Client;
use crate::fake::preconditions::without_preconditions;
use crate::fake::request::Request;
use crate::fake::session;
use crate::fake::tree::Tree;
use crate::search::ensemble_model::EnsembleModel;
use crate::search::events::Event;
use crate::search::events::ObjectKey;
use crate::search::events::all_of_kind;
use crate::search::events::question;
use crate::search::events::read_by_containers;
use crate::search::events::reads;
use crate::search::handover::Handover;
use crate::search::helper_pod::Helper;
use crate::search::model_sync::HELPER;
use crate::search::model_sync::one;
use crate::search::old_servers;
use crate::search::platform::Platform;
use crate::search::request_gate::Gate;
use crate::search::request_gate::Waiting;
use crate::search::response_cache::ResponseCache;
use crate::search::response_cache::shape;
use crate::search::safeguards;
use crate::search::safeguards::LeaseFilter;
use crate::search::safeguards::Safeguards;

#[derive(Default)]
pub(crate) struct World {
    pub(crate) store: Store,
    pub(crate) disks: EnsembleModel,
    /// The votes of an adoption whose old servers are in the model.
    pub(crate) handover: Option<Handover>,
    /// Nodes, volumes and their faults. Without them, every pod runs.
    pub(crate) platform: Option<Platform>,
    pub(crate) knobs: Safeguards,
    pub(crate) gates: [Gate; 2],
    pub(crate) log: Vec<Event>,
    /// A change was announced at some point.
    pub(crate) announced: bool,
    /// An actor deleted the helper pod of the other one, whose change was announced at that time.
    pub(crate) deleted_foreign_helper: bool,
    /// The actor that gave the announced change its id.
    announcer: Option<usize>,
    /// The actor that created the last helper pod.
    helper_creator: Option<usize>,
    answers: ResponseCache,
    slot: LeaseFilter,
    pub(crate) tree: Tree,
    /// The hours that have passed.
    pub(crate) hours: u32,
    idle: [Idle; 2],
}

/// An actor's reads and pod lists since the last change.
#[derive(Clone, Copy, Debug, Default)]
struct Idle {
    reads: u32,
    looked: u32,
}

/// A shared handle to the world.
#[derive(Clone, Default)]
pub(crate) struct Shared(Arc<Mutex<World>>);

impl Shared {
    pub(crate) fn new(world: World) -> Self {
        Self(Arc::new(Mutex::new(world)))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, World> {
        self.0.lock().unwrap()
    }
}

fn change_in(intent: &Value) -> Value {
    let text = intent["metadata"]["annotations"][safeguards::CHANGE].as_str();
    serde_json::from_str(text.unwrap_or_default()).unwrap_or_default()
}

impl World {
    /// Returns an independent copy with an empty request log.
    pub(crate) fn copy(&self, knobs: Safeguards) -> Self {
        Self {
            store: self.store.clone(),
            disks: self.disks.clone(),
            handover: self.handover.clone(),
            platform: self.platform.clone(),
            tree: self.tree.clone(),
            answers: self.answers.clone(),
            knobs,
            ..Self::default()
        }
    }

    /// The API latency, which grows while nothing changes, so that a waiting command polls less
    /// often.
    pub(crate) fn latency(&mut self, actor: usize, asked: &ApiRequest) -> Duration {
        // An observation also asks for each missing pod by its name.
        let is_lookup = self.platform.is_some() && asked.parameter("fieldSelector").is_some();
        let looks = asked.verb == "list" && asked.resource == "pods" && !is_lookup;
        let Idle { reads, looked } = &mut self.idle[actor];
        *reads += 1;
        *looked += u32::from(looks);
        Duration::from_secs(match (looks, *looked, *reads) {
            (true, 0..7, _) => 3,
            (true, 7..10, _) => 8,
            // A wait must end by its own timeout, so that it prints its advice.
            _ if self.platform.is_some() => 25 * u64::from(looks),
            (true, _, _) => 200,
            (false, _, 0..200) => 0,
            (false, _, _) => 10,
        })
    }

    /// Executes a delayed request.
    pub(crate) fn deliver(&mut self, actor: usize, waiting: Waiting) {
        match waiting {
            Waiting::Api(asked) => drop(self.api(actor, *asked)),
            Waiting::Session(pod, request) => drop(self.session(actor, &pod, &request)),
            Waiting::Upload(pod, bytes) => drop(self.upload(actor, &pod, &bytes)),
        }
    }

    /// Executes an API request and returns the response.
    pub(crate) fn api(&mut self, actor: usize, mut asked: ApiRequest) -> (u16, Bytes) {
        if let Some(output) = self.exec(actor, &asked) {
            return (200, output.into());
        }
        if let Some((code, body)) = self
            .platform
            .as_ref()
            .and_then(|it| it.answer(&self.store, &asked))
        {
            return (code, body.into());
        }
        let text = asked.to_string();
        let question = question(&asked, &text);
        let known = self
            .answers
            .known(&asked, &question)
            .filter(|_| self.knobs.slot);
        if let Some((code, bytes)) = known {
            self.looked(actor, &asked, &text, code);
            return (code, bytes);
        }
        if asked.verb == "list" && self.knobs.slot {
            let bytes = self.answers.list(&self.store, &asked);
            self.answers.remember(&asked, &question, 200, &bytes);
            self.looked(actor, &asked, &text, 200);
            return (200, bytes);
        }
        let changes =
            asked.is_mutating() && !asked.is_dry_run() && asked.resource != "selfsubjectreviews";
        let before = changes.then(|| (self.shapes(), self.intent()));
        self.disks.write();
        let (code, mut body) = self.answer(actor, &mut asked);
        match before {
            None => self.looked(actor, &asked, &text, code),
            Some((shapes, intent)) => {
                self.note(actor, &text, code, true, reads(&asked));
                self.changed(&shapes);
                self.slot.note(actor, &intent, &self.intent());
                if change_in(&intent)["id"] != self.change()["id"] {
                    self.announcer = Some(actor);
                }
                if code < 300 && text.contains(&format!("pods/{HELPER}")) {
                    self.helper_changed(actor, asked.verb);
                }
            }
        }
        if !self.knobs.slot {
            self.slot.hide(actor, &mut body);
        }
        (code, self.answers.keep(&asked, &question, code, body))
    }

    /// Returns the output if the request runs one of the scripts by which `adopt` inspects a pod.
    fn exec(&mut self, actor: usize, asked: &ApiRequest) -> Option<String> {
        let name = asked.name.as_deref()?.strip_suffix("/exec")?;
        let (pod, list) = (
            one(&self.store, "pods", name)?,
            self.disks.list_of(self.disks.process(name)?),
        );
        let output = old_servers::script_output(pod, &list, asked.parameter("command")?)?;
        self.looked(actor, asked, &format!("exec pods/{name}"), 200);
        Some(output)
    }

    /// Checks what the last request has done to an adoption's votes.
    fn follow_votes(&mut self) {
        if let Some(mut handover) = self.handover.take() {
            handover.is_given_up |= self.change()["goal"]["verb"] == "delete"
                && self.change()["goal"]["deleteData"] == true;
            self.log.last_mut().unwrap().moves_votes = handover.observe(&self.store, &self.disks);
            self.handover = Some(handover);
        }
    }

    fn helper_changed(&mut self, actor: usize, verb: &str) {
        let other = Some(1 - actor);
        if verb == "create" {
            self.helper_creator = Some(actor);
        } else if self.helper_creator == other && self.announcer == other {
            self.deleted_foreign_helper |= !self.change().is_null();
        }
    }

    /// Sends a snapshot to the helper pod with this uid. Returns whether it is on the disk.
    pub(crate) fn upload(&mut self, actor: usize, pod: &str, bytes: &[u8]) -> bool {
        let before = self.shapes();
        let helper = Helper::running(&self.store).filter(|it| it.uid == pod);
        let done = helper.is_some_and(|it| it.receive(&mut self.store, &mut self.disks, bytes));
        let reads = [
            ("pods".to_owned(), HELPER.to_owned()),
            all_of_kind("servers"),
        ];
        let code = if done { 200 } else { 500 };
        self.note(actor, &format!("upload {pod}"), code, true, reads.into());
        self.changed(&before);
        done
    }

    /// Changes objects before a run begins.
    pub(crate) fn prepare(&mut self, change: impl FnOnce(&mut Store)) {
        change(&mut self.store);
        self.answers = ResponseCache::default();
        self.reconcile();
    }

    fn reconcile(&mut self) {
        match &mut self.platform {
            Some(platform) => platform.reconcile(&mut self.store, &mut self.disks),
            None => self.disks.sync_with_store(&self.store),
        }
    }

    pub(crate) fn dial_error(&self, pod: &str) -> Option<Unreachable> {
        self.platform.as_ref()?.dial_error(&self.store, pod)
    }

    /// The announced change, or null.
    pub(crate) fn change(&self) -> Value {
        one(&self.store, "configmaps", "zk").map_or(Value::Null, change_in)
    }

    /// Records a read. Listing pods advances time.
    fn looked(&mut self, actor: usize, asked: &ApiRequest, text: &str, code: u16) {
        self.disks.write();
        self.note(actor, text, code, false, reads(asked));
        if asked.verb == "list" && asked.resource == "pods" {
            let shape = self.disks.shape();
            self.disks.tick();
            if self.disks.shape() != shape {
                self.wrote(all_of_kind("servers"));
                if self.platform.is_some() {
                    let before = self.shapes();
                    self.changed(&before);
                }
            }
        }
        self.disks.write();
    }

    /// Records which objects changed, and updates the model to match.
    fn changed(&mut self, before: &BTreeMap<Key, u64>) {
        if let Some(handover) = &self.handover {
            old_servers::reconcile(&mut self.store, handover.size);
        }
        self.reconcile();
        self.follow_votes();
        Helper::start(&mut self.store, &mut self.disks);
        let now = self.shapes();
        let differs = |key: &&Key| before.get(*key) != now.get(*key);
        let keys: BTreeSet<&Key> = before.keys().chain(now.keys()).filter(differs).collect();
        for key in keys {
            self.answers.changed(&key.0);
            self.wrote(all_of_kind(&key.0));
            self.wrote((key.0.clone(), key.2.clone()));
            if key.0 == "pods" {
                self.log
                    .last_mut()
                    .unwrap()
                    .reads
                    .extend(read_by_containers());
            }
        }
        self.disks.write();
    }

    fn answer(&mut self, actor: usize, asked: &mut ApiRequest) -> (u16, Value) {
        safeguards::postdate(&mut asked.body);
        if !self.knobs.compare_and_set && asked.verb == "patch" {
            asked.body = without_preconditions(&asked.body);
        }
        if !self.knobs.fence {
            if safeguards::only_marks(asked) {
                let name = asked.name.clone().unwrap_or_default();
                if let Some(object) = one(&self.store, &asked.resource, &name) {
                    return (200, object.clone());
                }
            }
            safeguards::without_version(asked);
        }
        if !self.knobs.slot && asked.resource == "configmaps" && asked.name.as_deref() == Some("zk")
        {
            let now = self.intent();
            let now = now["metadata"]["resourceVersion"].as_str();
            self.slot.forgive(actor, now.unwrap_or_default(), asked);
        }
        self.store.answer(asked)
    }

    /// Executes a session request. Returns `None` if the connection breaks.
    pub(crate) fn session(
        &mut self,
        actor: usize,
        pod: &str,
        request: &Request,
    ) -> Option<Vec<u8>> {
        self.disks.write();
        let serves = self.disks.process(pod).is_some_and(|server| server.synced);
        let change = (request.kind == "reconfig").then_some(request.path.as_str());
        let answer = match change {
            _ if !serves => None,
            Some(change) => self.disks.reconfigure(pod, change).map(|done| match done {
                Ok(list) => {
                    let body = [session::text(&list), vec![0; 68]].concat();
                    (0, session::reply(0, &body))
                }
                Err(error) => (error, session::reply(error, &[])),
            }),
            None => Some((0, Client::superuser().answer(&mut self.tree, request))),
        };
        let code = answer.as_ref().map_or(-4, |(code, _)| *code);
        let text = format!("session {pod} {request}");
        let changes = change.is_some() || ["create", "setacl"].contains(&request.kind);
        let all = [all_of_kind("servers")].into();
        self.note(
            actor,
            &text,
            u16::try_from(code.unsigned_abs()).unwrap_or(0),
            changes,
            all,
        );
        if request.kind == "setacl" {
            self.wrote(all_of_kind("servers"));
        }
        if change.is_some() && code == 0 {
            self.follow_votes();
            self.wrote(all_of_kind("servers"));
        }
        self.disks.write();
        answer.map(|(_, bytes)| bytes)
    }

    /// Logs a request that is delayed in transit.
    pub(crate) fn lost(&mut self, actor: usize, text: &str) {
        self.note(actor, &format!("(late) {text}"), 0, true, BTreeSet::new());
    }

    /// Ages the announcement by an hour. Returns whether there was one.
    pub(crate) fn age(&mut self) -> bool {
        self.hours += 1;
        self.answers.changed("configmaps");
        let key = (
            "configmaps".to_owned(),
            "default".to_owned(),
            "zk".to_owned(),
        );
        self.store
            .objects
            .get_mut(&key)
            .is_some_and(safeguards::aged)
    }

    fn intent(&self) -> Value {
        one(&self.store, "configmaps", "zk")
            .cloned()
            .unwrap_or_default()
    }

    fn note(
        &mut self,
        actor: usize,
        text: &str,
        code: u16,
        changes: bool,
        reads: BTreeSet<ObjectKey>,
    ) {
        if changes {
            self.idle = <[Idle; 2]>::default();
        }
        // Consecutive similar changes count as one series.
        let kind = |text: &str| text.split(['/', ' ']).take(2).collect::<String>();
        let mut mine = self.log.iter().rev().filter(|event| event.actor == actor);
        let like = mine
            .next()
            .is_some_and(|last| last.changes && kind(&last.text) == kind(text));
        self.log.push(Event {
            actor,
            text: format!("{text} -> {code}"),
            changes,
            goes_on: if changes {
                like
            } else {
                !text.starts_with("list pods")
            },
            moves_votes: false,
            reads,
            writes: BTreeSet::new(),
        });
    }

    fn wrote(&mut self, thing: ObjectKey) {
        if let Some(event) = self.log.last_mut() {
            event.writes.insert(thing);
        }
    }

    /// The fingerprints of all objects and of the servers.
    fn shapes(&mut self) -> BTreeMap<Key, u64> {
        let object = |(key, object): (&Key, &Value)| (key.clone(), shape(object));
        let mut shapes: BTreeMap<Key, u64> = self.store.objects.iter().map(object).collect();
        let mut hasher = DefaultHasher::new();
        self.disks.shape().hash(&mut hasher);
        let servers = ("servers".to_owned(), String::new(), String::new());
        shapes.insert(servers, hasher.finish());
        let change = &self.intent()["metadata"]["annotations"][safeguards::CHANGE];
        self.announced |= !change.is_null();
        shapes
    }
}
