//! `znode quota`: prints, sets and removes quotas, and refuses a hard limit that would have no effect.
//! `znode::workflow::quotas` reads and writes them.

use crate::cluster::server::admin_report::access_settings;
use crate::engine::plan_output::print_view;
use crate::ensemble::settings::servers::CONFIG;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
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
    let enforced = is_enforced(client).await?;
    warn_unless_enforced(client, enforced).await;
    print_view(
        client.context,
        &args.output,
        &QuotaList::new(items, enforced),
    )
}

const UNENFORCED: &str = "the servers do not enforce quotas, because they lack enforceQuota=true";

async fn is_enforced(client: &mut ZnodeClient<'_>) -> Result<Option<bool>, Error> {
    let settings = client.ask_admin_server(async |it| access_settings(it).await);
    Ok(settings.await?.map(|it| it.enforces_quotas))
}

async fn enforcement_hint(client: &ZnodeClient<'_>) -> Option<Text> {
    if client.seen.is_third_party() {
        return None;
    }
    let (name, enforce) = (&client.seen.name, CONFIG.set_entry("enforceQuota", true));
    let update = client.context.look_up_advice(name, &enforce).await;
    Some(text!("to enforce them, with a rolling restart: {}", update))
}

async fn warn_unless_enforced(client: &ZnodeClient<'_>, enforced: Option<bool>) {
    let ui = client.context.ui;
    match enforced {
        Some(true) => {}
        Some(false) => {
            ui.warning(UNENFORCED);
            if let Some(hint) = enforcement_hint(client).await {
                ui.hint(&hint);
            }
        }
        None => ui.warning(
            "it is unknown whether the servers enforce quotas; they need enforceQuota=true",
        ),
    }
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetQuotaArgs) -> Result<(), Error> {
    let path = &args.path;
    let change = QuotaChange {
        count: args.count.map(|it| it.get().into()),
        bytes: args.bytes,
        is_hard: args.hard,
    };
    let enforced = is_enforced(client).await?;
    if args.hard == Some(true) && enforced == Some(false) {
        let error = Error::new(Kind::Refused, format!("no quota was set: {UNENFORCED}"));
        let hint = enforcement_hint(client).await;
        return Err(hint.into_iter().fold(error, Error::hint));
    }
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
    warn_unless_enforced(client, enforced).await;
    Ok(())
}

pub(super) async fn rm(client: &mut ZnodeClient<'_>, args: &PathArgs) -> Result<(), Error> {
    quotas::remove(client, &args.path).await?;
    report(client, &format!("quota of {} removed", args.path))
}
