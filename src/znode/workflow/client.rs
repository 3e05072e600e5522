//! The session of a `znode` command. It is opened on first use, and again after a long pause such as a pager.
//! `kept_session` has the other kind, which lasts for a whole shell.

mod kept_session;

use std::time::Duration;

use futures::FutureExt as _;
use futures::future::try_join;

use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::client_session::announce_huge_list;
use crate::engine::client_session::first_session;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::ui::line_editor::LineEditor;
use crate::znode::flags::SessionFlags;
use crate::znode::workflow::errors;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::login::SessionCredentials;
use crate::znode::workflow::server_choice;
use crate::znode::workflow::server_choice::Workload;
use crate::znode::workflow::stale_hashes;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::message::watch_event::WatchEvent;

const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// A child list of this length costs the leader less than a second session would cost the user.
const SHORT_LIST: u64 = 1_000;

pub(crate) struct ZnodeClient<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) seen: Observed,
    pub(crate) flags: &'a SessionFlags,
    /// Whether changes are only checked and described.
    pub(crate) is_dry_run: bool,
    workload: Workload,
    /// Whether the session for one list may be with the leader, although another server could serve it.
    may_lead: bool,
    credentials: Option<SessionCredentials>,
    /// The server of the last session.
    pub(crate) pod: Pod,
    session: Option<ServerSession>,
    shell: Option<Shell<'a>>,
}

/// What a client needs that serves many commands in one session.
struct Shell<'a> {
    /// The terminal, unless the commands come from a script.
    editor: Option<&'a LineEditor>,
    /// Whether the session has expired, and the user has yet to be told.
    has_expired: bool,
}

impl<'a> ZnodeClient<'a> {
    pub(crate) fn new(
        context: &'a Context<'a>,
        seen: Observed,
        flags: &'a SessionFlags,
        workload: Workload,
    ) -> Self {
        Self {
            context,
            seen,
            flags,
            workload,
            is_dry_run: false,
            may_lead: false,
            credentials: None,
            pod: Pod::default(),
            session: None,
            shell: None,
        }
    }

    pub(crate) fn is_anonymous(&self) -> bool {
        !self.flags.superuser && self.flags.login.is_none()
    }

    /// Returns the flags that a hint offers to a session that lacks permissions.
    pub(crate) fn privileged_flags(&self) -> &'static str {
        if self.seen.is_third_party() {
            errors::THIRD_PARTY_LOGIN
        } else {
            "--superuser"
        }
    }

    /// Whether an ACL entry matches the credentials of `--login`. They are known once a session was opened.
    pub(crate) fn is_named_by(&self, entry: &Acl) -> bool {
        let login = self.credentials.as_ref().zip(self.flags.login.as_ref());
        login.is_some_and(|(credentials, user)| credentials.matches(user, &self.pod, entry))
    }

    pub(crate) async fn session(&mut self) -> Result<&mut ServerSession, Error> {
        let session = match self.session.take_if(|it| it.is_fresh()) {
            Some(session) => session,
            None if self.shell.is_some() => self.resume().boxed_local().await?,
            None => self.connect().boxed_local().await?,
        };
        Ok(self.session.insert(session))
    }

    async fn connect(&mut self) -> Result<ServerSession, Error> {
        self.close().await;
        let (context, name) = (self.context, &self.seen.name);
        let credentials = match &mut self.credentials {
            Some(credentials) => credentials,
            unread => {
                unread.insert(SessionCredentials::read(context, &self.seen, self.flags).await?)
            }
        };
        let servers =
            server_choice::candidates(context, &self.seen, self.flags.id, self.workload).await?;
        let failure = format!("cannot open a session with ensemble {name}");
        let open = async |pod: &Pod| credentials.open(context, pod).await;
        let opening = first_session(context, &self.seen, servers.clone(), failure, open);
        // The session opens while the servers are probed, and is abandoned if they must be ranked.
        let probe = async {
            if self.workload != Workload::OneList || servers.len() < 2 {
                return Ok(None);
            }
            server_choice::mode_of_first(context, &servers)
                .await
                .map(Some)
                .ok_or(())
        };
        let Ok((opened, mode)) = try_join(opening.map(Ok), probe).await else {
            self.workload = Workload::ManyReads;
            return self.connect().boxed_local().await;
        };
        let (session, pod) = opened?;
        self.may_lead = mode.is_some_and(|it| it == Mode::Leader || servers[0].1.name != pod.name);
        self.pod.clone_from(pod);
        Ok(session)
    }

    /// Closes the session, unless it is a shell's. If that fails, the session expires.
    pub(crate) async fn close(&mut self) {
        if let Some(session) = self.session.take_if(|_| self.shell.is_none()) {
            drop(tokio::time::timeout(CLOSE_TIMEOUT, session.close()).await);
        }
    }

    /// Waits for an event. It opens no new session, because that would have no watch.
    pub(crate) async fn next_event(&mut self) -> Result<WatchEvent, SessionError> {
        self.session
            .as_mut()
            .ok_or(SessionError::Unusable)?
            .next_event()
            .await
    }

    /// Returns `None` if the znode is gone or cannot be read. Unlike `request`, it never opens
    /// another session, which would lack the watches of this one.
    pub(crate) async fn read_in_same_session(
        &mut self,
        path: &ZnodePath,
    ) -> Option<(Option<Vec<u8>>, Stat)> {
        let session = self.session.as_mut()?;
        session.get_data_or_null(path.as_str()).await.ok()
    }

    /// A znode that the session may not read exists too.
    pub(crate) async fn exists(&mut self, path: &ZnodePath) -> Result<bool, Error> {
        self.request(Action::Read, path, async |it, path| {
            match it.exists(path).await {
                Err(SessionError::Server(Code::NoAuth)) => Ok(true),
                found => Ok(found?.is_some()),
            }
        })
        .await
    }

    /// Runs requests for one znode, and explains their failure.
    pub(crate) async fn request<T>(
        &mut self,
        action: Action,
        path: &ZnodePath,
        requests: impl AsyncFnOnce(&mut ServerSession, &str) -> Result<T, SessionError>,
    ) -> Result<T, Error> {
        match requests(self.session().await?, path.as_str()).await {
            Ok(value) => Ok(value),
            Err(why) => Err(self.error(action, path, why).await),
        }
    }

    /// Returns the `Stat` of a znode, which must exist.
    pub(crate) async fn stat(&mut self, path: &ZnodePath) -> Result<Stat, Error> {
        self.request(Action::Read, path, async |it, path| {
            it.exists(path).await?.ok_or(Code::NoNode.into())
        })
        .await
    }

    /// Returns the names of a znode's children, sorted.
    pub(crate) async fn children(&mut self, path: &ZnodePath) -> Result<Vec<String>, Error> {
        let stat = self.stat(path).await?;
        if stat.children() == 0 {
            return Ok(Vec::new());
        }
        if self.may_lead && SHORT_LIST < stat.children() {
            self.workload = Workload::ManyReads;
            self.close().await;
        }
        announce_huge_list(self.context.ui, path, &stat);
        let listed = self.request(Action::Read, path, async |it, path| {
            it.get_children2(path).await
        });
        let (mut names, _) = listed.await?;
        names.sort_unstable();
        Ok(names)
    }

    pub(crate) async fn data(
        &mut self,
        path: &ZnodePath,
    ) -> Result<(Option<Vec<u8>>, Stat), Error> {
        self.request(Action::Read, path, async |it, path| {
            it.get_data_or_null(path).await
        })
        .await
    }

    pub(crate) async fn acl(&mut self, path: &ZnodePath) -> Result<(Vec<Acl>, Stat), Error> {
        self.request(Action::Read, path, async |it, path| it.get_acl(path).await)
            .await
    }

    /// Creates the znode and its ancestors where they are missing.
    pub(crate) async fn ensure_path(&mut self, path: &ZnodePath, acl: &[Acl]) -> Result<(), Error> {
        for path in path.with_ancestors().map(ZnodePath::from_server) {
            // A server checks the permission to create before it checks whether the znode exists.
            self.request(Action::Create, &path, async |session, path| {
                match session.exists(path).await {
                    Ok(None) => match session
                        .create_with(path, None, acl, ZnodeKind::Persistent { sequential: false })
                        .await
                    {
                        Err(SessionError::Server(Code::NodeExists)) => Ok(()),
                        created => created.map(drop),
                    },
                    Err(SessionError::Server(Code::NoAuth)) => Ok(()),
                    found => found.map(drop),
                }
            })
            .await?;
        }
        Ok(())
    }

    /// Returns the ACL entries that give `perms` to the user who logged in.
    pub(crate) async fn own_acl(&mut self, perms: i32) -> Result<Vec<Acl>, Error> {
        if self.is_anonymous() {
            return Err(Error::new(
                Kind::Usage,
                "the auth scheme stands for the session's login, and this session is anonymous",
            )
            .hint(if self.seen.is_third_party() {
                format!("use {}", errors::THIRD_PARTY_LOGIN)
            } else {
                "use --login USER, or --superuser".to_owned()
            }));
        }
        self.session().await?;
        let identities = match &self.credentials {
            // The auth scheme would include the plugin's own login, which anonymous sessions have too.
            Some(credentials) if self.pod.security.require_auth.is_some() => {
                credentials.identities(self.flags, &self.pod)
            }
            _ => vec![("auth", String::new())],
        };
        Ok(identities
            .into_iter()
            .map(|(scheme, id)| Acl {
                perms,
                scheme: scheme.to_owned(),
                id,
            })
            .collect())
    }

    /// Asks before a change. `action` is the beginning of the question.
    pub(crate) async fn confirm(&mut self, action: &str) -> Result<(), Error> {
        let cluster = self.context.cluster;
        let question = format!(
            "{action} of ensemble {} in namespace {}, context {}?",
            self.seen.name, cluster.namespace, cluster.context
        );
        self.ask(&question).await
    }

    /// Fails unless the user agrees.
    pub(crate) async fn ask(&mut self, question: &str) -> Result<(), Error> {
        if self.context.ui.has_consent() {
            return Ok(());
        }
        if let Some(editor) = self.shell.as_ref().and_then(|it| it.editor) {
            let agrees = self.while_waiting(editor.confirm(question)).await;
            return agrees
                .then_some(())
                .ok_or_else(|| Error::declined("changed"));
        }
        // The session would expire while the user considers the prompt.
        self.close().await;
        self.context.confirm(question, "changed")
    }

    pub(crate) fn command(&self, verb: &str, path: &ZnodePath) -> Text {
        errors::command(&self.seen.name, self.flags, verb, path)
    }

    pub(crate) async fn error(
        &mut self,
        action: Action,
        path: &ZnodePath,
        why: SessionError,
    ) -> Error {
        let is_refused = matches!(why, SessionError::Server(Code::NoAuth));
        let error =
            errors::request_error(self.context, &self.seen.name, self.flags, action, path, why)
                .boxed_local()
                .await;
        if is_refused {
            self.with_access_hints(error, &action.guarded_by(path))
                .boxed_local()
                .await
        } else {
            error
        }
    }

    pub(crate) async fn with_access_hints(&mut self, error: Error, guard: &ZnodePath) -> Error {
        let Ok(session) = self.session().await else {
            return error;
        };
        let mut acl = session.get_acl(guard.as_str()).await.ok().map(|it| it.0);
        let identities = session.identities().await.ok();
        // Servers hide an ACL from those whom it excludes, and its hashes from those who may not change it.
        let hides_own_hash = |it: &Acl| {
            acl_text::masked_user(it).is_some_and(|it| Some(it) == self.flags.login.as_deref())
        };
        if acl.as_ref().is_none_or(|it| it.iter().any(hides_own_hash))
            && let Some(superuser) =
                SessionCredentials::superuser(self.context, &self.seen.name).await
            && let Ok(Ok(mut session)) = superuser.open(self.context, &self.pod).await
        {
            acl = session
                .get_acl(guard.as_str())
                .await
                .ok()
                .map(|it| it.0)
                .or(acl);
            drop(session.close().await);
        }
        let error = errors::with_access_hints(
            error,
            self.flags,
            guard,
            acl.as_deref(),
            identities.as_deref(),
            self.seen.is_third_party(),
            self.pod.security.has_own_jaas,
        );
        let stale = stale_hashes::explain_refusal(
            self.context,
            &self.seen.name,
            self.flags,
            guard,
            &acl.unwrap_or_default(),
        )
        .await;
        stale.into_iter().flatten().fold(error, Error::hint)
    }

    /// Queries the AdminServer of the session's server.
    pub(crate) async fn ask_admin_server<T>(
        &mut self,
        query: impl AsyncFnOnce(&Access<'_>) -> Option<T>,
    ) -> Result<Option<T>, Error> {
        self.session().await?;
        let cluster = self.context.cluster;
        let port = Box::pin(admin_port_of(cluster, &cluster.namespace, &self.pod)).await;
        let dial = cluster.dial(&cluster.namespace);
        Ok(query(&Access::new(&*dial, &self.pod, cluster.deadline()).with_admin_port(port)).await)
    }
}
