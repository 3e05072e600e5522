//! `znode quota`: prints, sets and removes quotas, and warns of those that have no effect.
//! `znode::workflow::quotas` reads and writes them.

use crate::cluster::server::admin_report::access_settings;
use crate::engine::plan_output::print_view;
use crate::ensemble::settings::servers::CONFIG;
use crate::error::Error;
use crate::text::text;
use crate::verbs::znode::args::PathArgs;
use crate::verbs::znode::args::SetQuotaArgs;
use crate::verbs::znode::args::SubtreeArgs;
use crate::verbs::znode::change::report;
use crate::znode::view::quotas::QuotaList;
use crate::znode::view::quotas::QuotaView;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::quotas;
use crate::zookeeper::quota::QuotaChange;

pub(super) async fn get(client: &mut ZnodeClient<'_>, args: &SubtreeArgs) -> Result<(), Error> {
    let all = quotas::related(client, &args.path).await?;
    let items: Vec<QuotaView> = all
        .iter()
        .filter_map(|it| {
            Some(QuotaView::new(
                &it.path,
                it.limits?.0,
                it.usage.unwrap_or_default().0,
            ))
        })
        .collect();
    if items.is_empty() && args.output.is_human_readable() {
        client.context.ui.status(&format!(
            "there is no quota at, above or below {}",
            args.path
        ));
        return Ok(());
    }
    let enforced = check_enforcement(client).await?;
    print_view(
        client.context,
        &args.output,
        &QuotaList::new(items, enforced),
    )
}

/// Returns whether the server enforces quotas, and warns unless it does.
async fn check_enforcement(client: &mut ZnodeClient<'_>) -> Result<Option<bool>, Error> {
    let enforced = client
        .ask_admin_server(async |it| access_settings(it).await)
        .await?
        .map(|it| it.enforces_quotas);
    let context = client.context;
    match enforced {
        Some(true) => {}
        Some(false) => {
            context
                .ui
                .warning("the servers do not enforce quotas, because they lack enforceQuota=true");
            if !client.seen.is_third_party() {
                let enforce = CONFIG.set_entry("enforceQuota", true);
                let update = context.look_up_advice(&client.seen.name, &enforce).await;
                context.ui.hint(&text!(
                    "to enforce them, with a rolling restart: {}",
                    update
                ));
            }
        }
        None => context.ui.warning(
            "it is unknown whether the servers enforce quotas; they need enforceQuota=true",
        ),
    }
    Ok(enforced)
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetQuotaArgs) -> Result<(), Error> {
    let path = &args.path;
    let change = QuotaChange {
        count: args.count.map(|it| it.get().into()),
        bytes: args.bytes,
        is_hard: args.hard,
    };
    quotas::set(client, path, change).await?;
    report(client, &format!("quota of {path} set"))?;
    let usage = quotas::usage(client, path).await?;
    if change.is_exceeded_by(usage) {
        client
            .context
            .ui
            .warning("the subtree already exceeds this quota");
    }
    if client.is_anonymous() {
        let flags = if client.seen.is_third_party() {
            client.privileged_flags()
        } else {
            "--superuser or --login"
        };
        client.context.ui.warning(&format!(
            "any client can change this quota, because it was not set with {flags}"
        ));
    }
    check_enforcement(client).await.map(drop)
}

pub(super) async fn rm(client: &mut ZnodeClient<'_>, args: &PathArgs) -> Result<(), Error> {
    quotas::remove(client, &args.path).await?;
    report(client, &format!("quota of {} removed", args.path))
}
