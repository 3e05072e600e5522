//! `tls rotate`: replaces the servers' certificates, and optionally their CAs.
//! It has the flags, the default timeout and the confirmation questions.
//! `workflow::credentials::certificate_rotation` does the work.

use std::time::Duration;

use clap::Args;

use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::plan_output::print_view;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::duration::duration;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::flags::value_parsers;
use crate::plan::certificates::CertificateAction;
use crate::plan::certificates::Rotation;
use crate::plan::incident::secrets::restore_command;
use crate::text::text;
use crate::verbs::tls::client_renewal::ClientRenewal;
use crate::view::steps::StepView;
use crate::view::steps::StepsView;
use crate::workflow::credentials::certificate_checks;
use crate::workflow::credentials::certificate_rotation;
use crate::workflow::credentials::certificate_rotation::CertificateRun;

/// Replace the servers' certificates, without a restart
///
/// Also repairs missing, expired and wrong certificates, and renews the Secrets of `tls client`. It
/// succeeds once every running server accepts the new certificates in a mutual handshake. Clients
/// need no change unless their CA has expired or is lost. Earlier keys stay valid until their CA is
/// replaced. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
pub(super) struct RotateArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(super) name: EnsembleName,
    /// Replace both CAs too. Clients can use the old client CA until --drop-old-ca
    #[arg(long)]
    ca: bool,
    /// Stop accepting the old client CA, once every client has new files from `tls client`
    #[arg(long, conflicts_with = "ca")]
    drop_old_ca: bool,
    #[command(flatten)]
    steps: StepFlags,
    /// Maximum time for the operation
    #[arg(long, default_value = "15m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

pub(super) async fn run(
    context: &Context<'_>,
    seen: &Observed,
    ensemble: &Ensemble,
    args: &RotateArgs,
) -> Result<(), Error> {
    let (cluster, name, ui) = (context.cluster, &args.name, context.ui);
    let rotation = match (args.ca, args.drop_old_ca) {
        (true, _) => Rotation::Authorities,
        (_, true) => Rotation::DropOldCa,
        _ => Rotation::Certificates,
    };
    require_probe_permission(context, seen).await?;
    let mut secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
    let before = secrets.certificates(ensemble);
    if args.ca && before.client.retains_old_ca() {
        ui.warning(
            "the client CA was replaced already, and is not replaced again before --drop-old-ca",
        );
    }
    let planned =
        certificate_rotation::simulate(ensemble, &mut secrets, rotation, cluster.api_time())?;
    let after = secrets.certificates(ensemble);
    let locks_out = before.renewal_locks_clients_out();
    if locks_out || !args.drop_old_ca && replaces_every_client_ca(&before, &after) {
        ui.warning(
            "the client CA has expired or is lost, and is replaced: every client needs new files \
             from `tls client`, and a restart",
        );
    }
    let mut clients = Box::pin(ClientRenewal::plan(context, ensemble, rotation, &after)).await?;

    let is_dry_run = args.steps.dry_run != DryRun::None;
    let drops_ca = planned
        .iter()
        .any(|it| it.action == CertificateAction::RetireOldCa);
    if drops_ca {
        clients.require_exported_renewed()?;
    }
    let question = format!(
        "Drop the old client CA of ensemble {name}? Clients that still have its files cannot reconnect."
    );
    if drops_ca && !is_dry_run {
        context.confirm(&question, "changed")?;
    } else if locks_out && !is_dry_run {
        let restore = restore_command(name).purpose("to keep that CA, use an encrypted backup");
        ui.hint(&restore);
        let question = format!(
            "Replace the client CA of ensemble {name}? Its TLS clients cannot reconnect until they \
             have new files."
        );
        context.confirm(&question, "changed")?;
    }
    // Clients leave a CA before it is dropped, and get a new one after the servers trust it.
    let mut steps: Vec<StepView> = Vec::new();
    if is_dry_run {
        steps.extend(planned.into_iter().map(StepView::from));
        let at = if drops_ca { 0 } else { steps.len() };
        steps.splice(at..at, clients.steps().into_iter().map(StepView::from));
    } else {
        if drops_ca {
            steps.extend(clients.run().await?.into_iter().map(StepView::from));
        }
        let servers = CertificateRun {
            context,
            ensemble,
            rotation,
            waits: true,
        };
        steps.extend(
            Box::pin(servers.run(args.timeout))
                .await?
                .into_iter()
                .map(StepView::from),
        );
        steps.extend(clients.run().await?.into_iter().map(StepView::from));
    }
    let result = report(context, seen, ensemble, args, &after, steps);
    clients.exported_hints().for_each(|it| ui.hint(&it));
    result
}

fn replaces_every_client_ca(before: &StoredCertificates, after: &StoredCertificates) -> bool {
    let earlier = before.client.ca.iter().chain(&before.client.server);
    let accepted = after.accepted_client_cas().unwrap_or_default();
    !after.is_quorum_only
        && !earlier
            .flat_map(|it| &it.trusted)
            .any(|it| accepted.contains(it))
}

/// Prints the result, and what is left to do.
fn report(
    context: &Context<'_>,
    seen: &Observed,
    ensemble: &Ensemble,
    args: &RotateArgs,
    after: &StoredCertificates,
    steps: Vec<StepView>,
) -> Result<(), Error> {
    let (cluster, name, ui) = (context.cluster, &args.name, context.ui);
    let (client, is_dry_run) = (&after.client, args.steps.dry_run != DryRun::None);
    let drop = command!("kubectl zk tls rotate {} --drop-old-ca", name);
    let drop_hint = text!(
        "give every client new files from `tls client`, restart it, and then run: {}",
        drop
    );
    if client
        .server
        .as_ref()
        .and_then(TlsSecret::certificate)
        .is_some_and(|it| it.expires_soon(cluster.api_time()))
    {
        let hint = if client.retains_old_ca() {
            drop_hint
        } else {
            command!("kubectl zk tls rotate {} --ca", name).into()
        };
        return Err(Error::new(
            Kind::Refused,
            "the certificate of the client ports expires within 30 days, and its CA cannot renew \
             it",
        )
        .hint(hint));
    }
    let result = if steps.is_empty() {
        "unchanged"
    } else {
        "rotated"
    };
    if is_dry_run || !args.steps.output.is_human_readable() {
        let mut view = StepsView::done(name, &cluster.namespace, steps, None);
        view.dry_run = is_dry_run;
        print_view(context, &args.steps.output, &view)?;
    }
    ui.status(&format!(
        "ensemble/{name}: certificates {result}{}",
        args.steps.dry_run.suffix()
    ));
    if let Some(external) = &ensemble.security.tls_secret {
        if let Some(secret) = after.presented()
            && let Err(error) = certificate_checks::require_tidy(seen, external, secret)
        {
            ui.warning(&error.message);
            for hint in &error.hints {
                ui.hint(hint);
            }
        } else {
            ui.status(&format!(
                "the client port presents the certificate in Secret {external}, which the plugin \
                 does not renew"
            ));
        }
        if !is_dry_run {
            certificate_checks::require_loadable(context, external, after.presented())?;
        }
        if let Some(why) = after
            .presented()
            .and_then(|it| it.rejection(cluster.api_time()))
        {
            certificate_checks::warn(context, external, &why);
        }
    }
    if client.lacks_cross_certificate() {
        ui.warning(
            "the key of the old client CA is lost, so clients need the new CA before the \
             certificate of the client port can be renewed",
        );
    }
    if client.retains_old_ca() && !is_dry_run {
        ui.hint(&drop_hint);
    }
    Ok(())
}
