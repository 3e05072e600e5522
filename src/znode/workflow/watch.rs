//! `znode watch`: follows the events of a persistent watch, and marks the gaps between sessions.
//! It holds the timeout and the interval for reconnecting.

use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::znode::view::event::EventView;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::zookeeper::message::watch_event::ZnodeChange;

const RECONNECT_TIMEOUT: Duration = Duration::from_secs(5 * 60);
const RECONNECT_INTERVAL: Duration = Duration::from_secs(1);

/// The time after which printing a line counts as blocked.
const BLOCKED: Duration = Duration::from_secs(2);

/// Runs until no server can be reached, or `print` fails.
pub(crate) async fn follow(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    recursive: bool,
    with_data: bool,
    print: &dyn Fn(EventView) -> Result<(), Error>,
) -> Result<(), Error> {
    let ui = client.context.ui;
    // A server accepts a watch on a protected znode, and then drops its events.
    let stat = client
        .request(Action::Watch, path, async |it, path| it.exists(path).await)
        .await?;
    subscribe(client, path, recursive).await?;
    ui.status(&format!(
        "watching {path}{}",
        stat.map_or(", which does not exist yet", |_| "")
    ));
    loop {
        let mut last_event = Timestamp::now();
        // Events that waited for a blocked reader are older than their timestamps.
        let mut blocked_since: Option<Timestamp> = None;
        let why = loop {
            match client.next_event().await {
                Ok(event) => {
                    last_event = Timestamp::now();
                    let mut view = EventView::of_change(last_event, &event);
                    let has_data = matches!(
                        event.change,
                        ZnodeChange::Created | ZnodeChange::DataChanged
                    );
                    if with_data && has_data {
                        view = view.with_data(client.read_in_same_session(&event.path).await);
                    }
                    let began = Instant::now();
                    print(view)?;
                    if BLOCKED < began.elapsed() {
                        blocked_since.get_or_insert(last_event);
                    }
                }
                Err(why) => break describe_session_error(why),
            }
        };
        print(EventView::new(Timestamp::now(), "disconnected", path))?;
        ui.status(&format!(
            "lost the session with pod {}: {why}",
            client.pod.name
        ));
        if let Some(time) = blocked_since {
            ui.hint(
                "the output was blocked, which ends the session; write it to a file instead of a \
                 pager",
            );
            last_event = time;
        }
        resubscribe(client, path, recursive).await?;
        let now = Timestamp::now();
        print(EventView::new(now, "reconnected", path))?;
        ui.warning(&format!(
            "events between {last_event:.3} and {now:.3} may be missing"
        ));
    }
}

async fn subscribe(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    recursive: bool,
) -> Result<(), Error> {
    client
        .request(Action::Watch, path, async |it, path| {
            it.add_watch(path, recursive).await
        })
        .await
}

async fn resubscribe(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    recursive: bool,
) -> Result<(), Error> {
    let name = client.seen.name.clone();
    let deadline = Instant::now() + RECONNECT_TIMEOUT;
    loop {
        if let Ok(Some(seen)) = Box::pin(observe_pods(client.context.cluster, &name)).await {
            client.seen = seen;
        }
        match subscribe(client, path, recursive).await {
            Err(error)
                if error.lacks.is_none()
                    && error.kind != Kind::Refused
                    && Instant::now() < deadline =>
            {
                tokio::time::sleep(RECONNECT_INTERVAL).await;
            }
            result => return result,
        }
    }
}
