//! Sends four-letter words to one server, with its AdminServer as a fallback.
//! It has the hint for a word that is not on the whitelist, and a starting server's probe timeout.

use std::time::Duration;

use crate::cluster::Unreachable;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::ensemble::Member;
use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::protection::WHITELIST;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::settings::servers::CONFIG;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::text;
use crate::ui::format::serialize;
use crate::zookeeper::admin;
use crate::zookeeper::four_letter::cons;
use crate::zookeeper::four_letter::from_admin;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::word::Word;

/// The probe timeout for a server that is starting.
pub(crate) const STARTUP_PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// A four-letter-word client for one server.
pub(crate) struct FourLetterClient<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) seen: &'a Observed,
    pub(crate) server: Access<'a>,
    pub(crate) id: ServerId,
}

impl FourLetterClient<'_> {
    /// Sends `word` and returns the response. Falls back to the AdminServer if the word is not
    /// whitelisted or the server drops the connection.
    pub(crate) async fn query(&self, word: Word) -> Result<Vec<u8>, Error> {
        let dialled = self.server.client().await;
        let stream = dialled.map_err(|why| self.dial_error(word, &why))?;
        match query_word(stream, word, self.server.deadline()).await {
            Ok(answer) => Ok(self
                .add_tls_port(word, answer.clone())
                .await
                .unwrap_or_else(|why| {
                    self.context.ui.warning(&text!(
                        "the connections of the TLS port are missing, because {}",
                        why
                    ));
                    answer
                })),
            Err(QueryError::NotWhitelisted) => {
                let why = format!("{} is not in 4lw.commands.whitelist", word.as_str());
                match self
                    .query_admin(word, &why, self.not_whitelisted(word))
                    .await
                {
                    Err(error) => Err(error.hint(self.whitelist_hint(word).await)),
                    answer => answer,
                }
            }
            // Before its 128th transaction, a server has no digest to report.
            Err(QueryError::Empty) if word == Word::Hash => Ok(Vec::new()),
            Err(silence @ (QueryError::Empty | QueryError::Broken(_))) => {
                let failed = self.query_error(word, &silence);
                self.query_admin(word, &silence.to_string(), failed).await
            }
            Err(silence) => Err(self.query_error(word, &silence)),
        }
    }

    /// Repeats a word about connections at the TLS port, because each port knows only its own.
    async fn add_tls_port(&self, word: Word, answer: Vec<u8>) -> Result<Vec<u8>, Error> {
        let is_per_port = matches!(word, Word::Cons | Word::Stat | Word::Crst);
        let Some(server) = self.server.at_tls_port().filter(|_| is_per_port) else {
            return Ok(answer);
        };
        let stream = server
            .client()
            .await
            .map_err(|why| self.dial_error(word, &why))?;
        let secure = query_word(stream, word, server.deadline())
            .await
            .map_err(|why| self.query_error(word, &why))?;
        Ok(cons::merge(
            &String::from_utf8_lossy(&answer),
            &String::from_utf8_lossy(&secure),
        )
        .into_bytes())
    }

    /// Queries the AdminServer, which has no whitelist and no connection limit. Returns `failed` if
    /// that fails too.
    async fn query_admin(&self, word: Word, why: &str, failed: Error) -> Result<Vec<u8>, Error> {
        let command = word.admin_command();
        let stream = match self.server.admin().await {
            Ok(stream) => stream,
            Err(error) => return Err(self.unless_not_serving(word, failed.caused_by(error)).await),
        };
        let answer = match admin::command(stream, command, self.server.deadline()).await {
            Ok(answer) => answer,
            Err(error) => return Err(self.unless_not_serving(word, failed.caused_by(error)).await),
        };
        if let Some(text) = from_admin::text(word, &answer).filter(|_| !self.seen.is_third_party())
        {
            return Ok(text.into_bytes());
        }
        self.context.ui.status(&format!(
            "server {}: {why}; this is the AdminServer's {command} instead",
            self.id,
        ));
        Ok(serialize::json(&answer)?.into_bytes())
    }

    /// A server that keeps failing to join its leader answers `mntr` with a `NullPointerException`,
    /// so only `srvr` tells that it does not serve.
    async fn unless_not_serving(&self, word: Word, error: Error) -> Error {
        let Ok(stream) = self.server.client().await else {
            return error;
        };
        match query_word(stream, Word::Srvr, self.server.deadline()).await {
            Err(why @ QueryError::NotServing) => self.query_error(word, &why),
            _ => error,
        }
    }

    fn not_whitelisted(&self, word: Word) -> Error {
        let text = format!(
            "server {} does not answer {}: the word is not in its 4lw.commands.whitelist, and its AdminServer does not provide it either",
            self.id,
            word.as_str()
        );
        Error::new(Kind::Cluster, text)
    }

    /// Explains how to whitelist the word. Only pods were observed, so a managed server is
    /// recognised by its pod's owner.
    async fn whitelist_hint(&self, word: Word) -> Text {
        let name = &self.seen.name;
        let pod = self
            .seen
            .members
            .get(&self.id)
            .and_then(|it| it.pod.as_ref());
        let set = name.stateful_set(self.id);
        let ours = ObjectRef::new("statefulset", &set);
        if self.seen.is_third_party() || pod.and_then(Pod::owner_ref) != Some(ours) {
            return "add the word to 4lw.commands.whitelist in zoo.cfg".into();
        }
        let words = match minimal_pod_observation::intent(self.context.cluster, name).await {
            Ok((Intent::Known(ensemble), _)) => ensemble.effective_config().remove(WHITELIST),
            _ => None,
        };
        let words = words.as_deref().unwrap_or("PRESENT_WORDS");
        let update = CONFIG.set_entry(WHITELIST, format!("{words},{word}"));
        text!(
            "to allow it, with a rolling restart: {}",
            self.context.look_up_advice(name, &update).await
        )
    }

    fn dial_error(&self, word: Word, why: &Unreachable) -> Error {
        let error = self.query_error(word, why);
        match why {
            Unreachable::Forbidden(denied) => error.lacking(denied),
            _ => error,
        }
    }

    fn query_error(&self, word: Word, why: &dyn std::error::Error) -> Error {
        Error::new(
            Kind::Cluster,
            format!(
                "server {} does not answer {}: {why}",
                self.id,
                word.as_str()
            ),
        )
    }
}

/// Fails if the user lacks the permission to probe the servers, because waiting would be pointless.
pub(crate) async fn require_probe_permission(
    context: &Context<'_>,
    seen: &Observed,
) -> Result<(), Error> {
    let forbidden = |member: &Member| matches!(member.probe, Probe::Forbidden(_));
    let member = seen.members.values().find(|it| forbidden(it));
    let Some((member, pod)) = member.and_then(|member| Some((member, member.pod.as_ref()?))) else {
        return Ok(());
    };
    let dial = context.cluster.dial(&seen.namespace);
    let asker = FourLetterClient {
        seen,
        context,
        server: Access::new(
            &*dial,
            pod,
            context.cluster.patience.of(STARTUP_PROBE_TIMEOUT),
        ),
        id: member.id,
    };
    match asker.query(Word::Srvr).await {
        Err(error) if error.lacks.is_some() => Err(error),
        _ => Ok(()),
    }
}
