//! Observes what the findings need to judge a change, and turns their objections into a refusal.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::slice;

use crate::cluster::observe::data_comparison::compare_data;
use crate::cluster::observe::failure_causes::rejected_secrets::add_rejected_secrets;
use crate::cluster::observe::identity_secret;
use crate::cluster::observe::preflight::network_policies::add_policies;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::add_users;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::notation::Consent::Force;
use crate::ensemble::observed::Fact;
use crate::error::Error;
use crate::error::Kind;
use crate::health::declaration::Change;
use crate::health::impact;
use crate::health::impact::Objections;
use crate::health::rule::Case;
use crate::manifest::credential_secrets;
use crate::plan::incident::secrets;
use crate::text::Text;
use crate::text::text;
use crate::workflow::guard::verdict::Route;

/// Returns the warnings about a change that may proceed. No flag accepts the loss of a disk.
pub(super) fn check(
    seen: Observed,
    change: &Change<'_>,
    action: &str,
    route: Route,
) -> Result<Vec<Text>, Error> {
    let name = seen.name.clone();
    let only_restarts = seen.ensemble().is_some_and(Ensemble::is_ephemeral);
    let cure = secrets::lost(&seen).filter(|it| it.alternative.is_some());
    let Objections {
        losses,
        outages,
        warnings,
    } = impact::objections(seen, change);
    let refusal = |cases: &[Case], advice: &str| {
        let problems = Text::join(cases.iter().map(|case| &case.what), "; ");
        let text = text!("cannot {action} ensemble {name}: {}", problems);
        let mut hints: Vec<Text> = cases
            .iter()
            .filter_map(|case| Some(text!("{advice}: {}", case.fix.as_ref()?)))
            .collect();
        hints.dedup();
        hints
            .into_iter()
            .fold(Error::new(Kind::Refused, text), Error::hint)
    };
    let insists = route.is_forced() || route.is_undo();
    if !(losses.is_empty() || insists && only_restarts) {
        return Err(refusal(&losses, "first find the data to keep"));
    }
    if !outages.is_empty() && !insists {
        let mut error = refusal(&outages, "to repair it");
        if let Some(cure) = cure {
            error.hints = cure.hints();
        }
        return Err(match route {
            Route::Update { .. } => {
                error.hint(text!("or add {} to restart the servers regardless", Force))
            }
            _ => error,
        });
    }
    let describe = |case: Case| match case.fix {
        Some(fix) => text!("{}: {}", case.what, fix),
        None => case.what,
    };
    Ok([losses, outages, warnings]
        .into_iter()
        .flatten()
        .map(describe)
        .collect())
}

pub(super) async fn observe(
    context: &Context<'_>,
    mut seen: Observed,
    change: &Change<'_>,
    reissued: &RefCell<BTreeSet<String>>,
) -> Observed {
    let cluster = context.cluster;
    if change.starts_pods() {
        identity_secret::identity(cluster, &seen.namespace, &seen.name)
            .await
            .add_to(&mut seen);
        if let Ok(policies) = cluster.list_all().await {
            Box::pin(add_policies(cluster, slice::from_mut(&mut seen), policies)).await;
        }
        if seen.ensemble().is_some_and(|it| it.security.has_sasl()) {
            Box::pin(add_users(cluster, &mut seen, Logins::InDoubt)).await;
        }
        Box::pin(add_rejected_secrets(cluster, &mut seen, true)).await;
        if change.wanted.is_some() || change.adds_servers {
            Box::pin(omit_reissued(context, &mut seen, reissued)).await;
        }
    }
    if change.stops_or_erases() {
        let with_digests =
            change.removes_servers || !change.erased.is_empty() || change.goal.verb.reseeds_data();
        seen.inspection.data =
            Fact::Known(Box::pin(compare_data(cluster, &seen, with_digests)).await);
    }
    seen
}

/// Omits the pods' rejections of the plugin's own damaged Secrets, which `update` and `scale` replace.
/// `reissued` remembers their names, because a pod reports them until it has the new content.
async fn omit_reissued(
    context: &Context<'_>,
    seen: &mut Observed,
    reissued: &RefCell<BTreeSet<String>>,
) {
    let Fact::Known(reports) = &mut seen.inspection.rejected_secrets else {
        return;
    };
    for name in TrustDomain::ALL.map(|domain| domain.server_secret(&seen.name)) {
        if reports.values().any(|it| it.contains_key(&name))
            && let Ok(Some(secret)) = context.cluster.get(&name).await
            && credential_secrets::certificates(&secret).damage().is_some()
        {
            reissued.borrow_mut().insert(name);
        }
        for reasons in reports.values_mut() {
            reasons.retain(|secret, _| !reissued.borrow().contains(secret));
        }
    }
}
