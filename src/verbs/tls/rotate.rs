//! `tls rotate`: replaces the servers' certificates, and optionally their CAs.

use std::time::Duration;

use clap::Args;

use crate::engine::Context;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::plan_output::print_view;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TlsSecret;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::flags::value_parsers;
use crate::flags::value_parsers::duration;
use crate::plan::certificates::CertificateAction;
use crate::plan::certificates::Rotation;
use crate::view::steps::StepsView;
use crate::workflow::security::certificate_rotation;
use crate::workflow::security::certificate_rotation::CertificateRun;

/// Replace the servers' certificates, without a restart
///
/// Also repairs missing, expired and wrong certificates. A step that depends on the one before waits
/// until a handshake with each running server confirms it. Clients need no change. If interrupted,
/// run the same command again to continue.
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
    let mut secrets = cluster.tls_secrets(&cluster.namespace, ensemble).await?;
    let retained_old_ca = secrets.certificates(ensemble).client.retains_old_ca();
    if args.ca && retained_old_ca {
        ui.warning(
            "the client CA was replaced already, and is not replaced again before --drop-old-ca",
        );
    }
    let mut steps =
        certificate_rotation::simulate(ensemble, &mut secrets, rotation, cluster.now())?;
    let is_dry_run = args.steps.dry_run != DryRun::None;
    if !is_dry_run {
        let question = format!(
            "Drop the old client CA of ensemble {name}? Clients that still have its files cannot reconnect."
        );
        if steps
            .iter()
            .any(|it| it.action == CertificateAction::RetireOldCa)
            && !ui.confirm(&question)?
        {
            return Err(Error::new(Kind::Refused, "nothing was changed"));
        }
        steps = Box::pin(
            CertificateRun {
                context,
                ensemble,
                rotation,
                waits: true,
            }
            .run(args.timeout),
        )
        .await?;
    }
    let client = secrets.certificates(ensemble).client;
    let drop = context.in_namespace(&format!("kubectl zk tls rotate {name} --drop-old-ca"));
    let drop_hint =
        format!("give every client new files from `tls client`, restart it, and then run: {drop}");
    if client
        .server
        .as_ref()
        .and_then(TlsSecret::certificate)
        .is_some_and(|it| it.expires_soon(cluster.now()))
    {
        let hint = if client.retains_old_ca() {
            drop_hint
        } else {
            context.in_namespace(&format!("kubectl zk tls rotate {name} --ca"))
        };
        return Err(Error::new(Kind::Refused, "the certificate of the client ports expires within 30 days, and its CA cannot renew it").hint(hint));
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
        ui.status(&format!("the client port presents the certificate in Secret {external}, which the plugin does not renew"));
    }
    if client.lacks_cross_certificate() {
        ui.warning("the key of the old client CA is lost, so clients need the new CA before the certificate of the client port can be renewed");
    }
    if client.retains_old_ca() && !is_dry_run {
        ui.hint(&drop_hint);
    }
    Ok(())
}
