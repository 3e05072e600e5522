//! Counts the znodes under each top-level znode, for the confirmation prompt of a restore.
//! It holds the limit on the top-level znodes that the prompt lists.

use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::engine::Context;
use crate::engine::client_session;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ui::terminal::escape;
use crate::zookeeper::error::SessionError;

/// The number of top-level znodes listed. Each count makes the server scan all its znodes.
const MAX_LISTED: usize = 20;

/// Returns one line per top-level znode, or an empty string if no server responds.
pub(super) async fn describe(context: &Context<'_>, seen: &Observed) -> String {
    let deadline = context.cluster.deadline();
    let Ok(mut session) =
        client_session::open_any_session(context, seen, &Login::default(), deadline).await
    else {
        return String::new();
    };
    let lines = lines(&mut session).await;
    // If closing fails, the session expires.
    let _ = session.close().await;
    lines.unwrap_or_default()
}

async fn lines(session: &mut ServerSession) -> Result<String, SessionError> {
    let (mut names, _) = session.get_children2("/").await?;
    names.sort_unstable();
    let mut lines = Vec::new();
    for name in names.iter().take(MAX_LISTED) {
        lines.push(line(session, &format!("/{name}")).await?);
    }
    let more = names.len().saturating_sub(MAX_LISTED);
    lines.extend((0 < more).then(|| format!("  and {more} more\n")));
    Ok(lines.concat())
}

/// The count is unknown if an ACL denies it or the server is older than ZooKeeper 3.6.
async fn line(session: &mut ServerSession, path: &str) -> Result<String, SessionError> {
    let nodes = match session.descendants(path).await {
        Ok(below) => count(i64::from(below) + 1, "znode"),
        Err(SessionError::Server(_)) => "an unknown number of znodes".to_owned(),
        Err(why) => return Err(why),
    };
    Ok(format!("  {}: {nodes}\n", escape::line(path)))
}
