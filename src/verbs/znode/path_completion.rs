//! Completes znode paths for the shell, with limits on the children that it lists and inspects.

use std::path::PathBuf;

use clap::ValueEnum as _;
use futures::future::LocalBoxFuture;

use crate::cluster::Cluster;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::member_lookup;
use crate::ensemble::znode_path::ZnodePath;
use crate::flags::value_parsers;
use crate::ui::Ui;
use crate::znode::flags::PasswordScheme;
use crate::znode::flags::SessionFlags;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::server_choice::Workload;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;

/// A key press must not make a server send a huge list.
const MAX_CHILDREN: u64 = 10_000;

/// With more matches than this, the candidates do not show whether they have children.
const MAX_INSPECTED: usize = 100;

/// Returns the paths that begin with `typed`. Those with children end with a slash. `flag` returns the values on the command line.
pub(crate) fn complete<'a>(
    cluster: &'a Cluster,
    typed: &'a str,
    flag: &'a dyn Fn(&str) -> Option<String>,
) -> LocalBoxFuture<'a, Option<Vec<String>>> {
    Box::pin(async move {
        let (parent, begun) = typed
            .rsplit_once('/')
            .or(typed.is_empty().then_some(("", "")))?;
        let parent: ZnodePath = if parent.is_empty() {
            ZnodePath::default()
        } else {
            parent.parse().ok()?
        };
        let mut name = value_parsers::ensemble_or_member(&flag("name")?).ok()?;
        let flags = SessionFlags {
            login: flag("login"),
            superuser: flag("superuser").is_some(),
            password_file: flag("password_file")
                .map(PathBuf::from)
                .filter(|it| it.is_file()),
            auth_scheme: flag("auth_scheme")
                .and_then(|it| PasswordScheme::from_str(&it, false).ok()),
            id: None,
        };
        // Messages would garble the prompt.
        let context = Context {
            ui: &Ui::capture().0,
            cluster,
        };
        member_lookup::resolve(&context, &mut name).await.ok()?;
        let mut client = ZnodeClient::new(
            &context,
            observe_pods(cluster, &name).await.ok()??,
            &flags,
            Workload::OneRead,
        );
        let paths = matching_children(client.session().await.ok()?, &parent, begun).await;
        client.close().await;
        paths
    })
}

pub(super) async fn matching_children(
    session: &mut ServerSession,
    parent: &ZnodePath,
    begun: &str,
) -> Option<Vec<String>> {
    session
        .exists(parent.as_str())
        .await
        .ok()?
        .filter(|it| it.children() <= MAX_CHILDREN)?;
    let (names, _) = session.get_children2(parent.as_str()).await.ok()?;
    let mut paths: Vec<String> = names
        .iter()
        .filter(|it| it.starts_with(begun) && is_safe_in_shell(it))
        .map(|it| format!("{}/{it}", parent.prefix()))
        .collect();
    paths.sort_unstable();
    if paths.len() <= MAX_INSPECTED {
        let stats = session
            .call_all(
                paths.iter().map(|path| Request::Exists { path }),
                reply::stat,
            )
            .await
            .ok()?;
        for (path, stat) in paths.iter_mut().zip(stats) {
            if stat.is_ok_and(|it| 0 < it.children()) {
                path.push('/');
            }
        }
    }
    Some(paths)
}

/// Any client can choose a name, and some completion scripts expand their candidates or insert them unquoted.
fn is_safe_in_shell(name: &str) -> bool {
    name.chars()
        .all(|c| c.is_alphanumeric() || "-_.:,@%+=".contains(c))
}
