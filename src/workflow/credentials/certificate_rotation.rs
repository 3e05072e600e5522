//! Runs the certificate planner against an ensemble's Secrets, or against a copy for a dry run.
//! It serves `tls rotate`, limits the steps of a rotation, and waits for the servers to reload.

use std::cell::RefCell;
use std::time::Duration;

use crate::cluster::change::secret_writes::refresh_secret_volumes;
use crate::cluster::change::secret_writes::write_secret;
use crate::cluster::observe::handshakes::handshakes;
use crate::cluster::observe::handshakes::rejecting_server;
use crate::cluster::observe::observe;
use crate::cluster::observe::security_state::TlsSecrets;
use crate::cluster::observe::security_state::tls_secrets;
use crate::cluster::server::logins::key_pair;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::driver::control_loop::Decision;
use crate::engine::driver::control_loop::Reconciler;
use crate::engine::driver::control_loop::reconcile;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::executor::StepOutcome;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::observed::security_state::Handshakes;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::certificates::CertificateAction;
use crate::plan::certificates::CertificateDecision;
use crate::plan::certificates::CertificatePlanner;
use crate::plan::certificates::CertificateStep;
use crate::plan::certificates::Rotation;
use crate::plan::incident::secrets::restore_command;
use crate::poll::Pace;
use crate::ui::Progress;
use crate::workflow::credentials::certificate_checks;
use crate::workflow::credentials::certificate_issuer::secret_after;

/// An upper bound on the steps of any rotation.
const MAX_STEPS: usize = 20;

/// Performs a rotation in memory, as if the servers loaded each Secret at once.
pub(crate) fn simulate(
    ensemble: &Ensemble,
    secrets: &mut TlsSecrets,
    rotation: Rotation,
    now: i64,
) -> Result<Vec<CertificateStep>, Error> {
    let mut done: Vec<CertificateStep> = Vec::new();
    for _ in 0..MAX_STEPS {
        let stored = &secrets.certificates(ensemble);
        let planner = CertificatePlanner {
            stored,
            loaded: TrustDomain::ALL.into(),
            rotation,
            done: &done,
            now,
        };
        let CertificateDecision::Do(step) = planner.next() else {
            break;
        };
        let (name, secret) = secret_after(step, ensemble, secrets, now)?;
        secrets.by_name.insert(name, secret);
        done.push(step);
    }
    Ok(done)
}

/// One run of the certificate planner.
pub(crate) struct CertificateRun<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) ensemble: &'a Ensemble,
    pub(crate) rotation: Rotation,
    /// Whether to wait for the servers. Otherwise the run ends before any step that depends on them.
    pub(crate) waits: bool,
}

impl CertificateRun<'_> {
    /// Only `tls rotate`, which asks, may lock out the clients of servers that have had TLS.
    fn require_consent(&self, seen: &Observed) -> Result<(), Error> {
        let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
        let has_clients = seen.sealed.is(&true) && pods.any(|it| it.security.tls.is_on());
        if !has_clients || !matches!(self.rotation, Rotation::Nothing | Rotation::Due) {
            return Ok(());
        }
        let name = &seen.name;
        let text = format!(
            "the client CA of ensemble {name} is lost, and a certificate from another would lock \
             out its TLS clients"
        );
        let restore = restore_command(name).purpose("if you have an encrypted backup");
        let rotate = command!("kubectl zk tls rotate {}", name).purpose("otherwise");
        Err(Error::new(Kind::Refused, text).hint(restore).hint(rotate))
    }

    /// Returns the steps that were performed.
    pub(crate) async fn run(self, timeout: Duration) -> Result<Vec<CertificateStep>, Error> {
        let (ui, reason) = (self.context.ui, RefCell::new(String::new()));
        let name = &self.ensemble.name;
        let reconciler = CertificateReconciler {
            run: &self,
            done: Vec::new(),
            reason: &reason,
            progress: Progress::new(ui),
            refreshed_after: None,
        };
        let result = Box::pin(reconcile(
            self.context,
            name,
            None,
            &Pace::default(),
            timeout,
            reconciler,
        ))
        .await;
        result.map_err(|error| match error.kind {
            Kind::Deadline => Error::new(
                Kind::Deadline,
                format!("could not update the certificates of ensemble {name} in time"),
            )
            .caused_by(reason.take())
            .hint(command!("kubectl zk tls status {}", name))
            .hint(RUN_AGAIN),
            Kind::Interrupted | Kind::Terminated => {
                error.hint(format!("nothing is lost: {RUN_AGAIN}"))
            }
            _ => error,
        })
    }
}

struct CertificateReconciler<'a> {
    run: &'a CertificateRun<'a>,
    done: Vec<CertificateStep>,
    /// The most recent reason for waiting.
    reason: &'a RefCell<String>,
    progress: Progress<'a>,
    /// The number of steps after which the kubelets were last asked to update the volumes.
    refreshed_after: Option<usize>,
}

impl CertificateReconciler<'_> {
    /// Asks the kubelets to update the volumes after a write. A failure only costs time.
    async fn refresh_volumes(&mut self, seen: &Observed) {
        let context = self.run.context;
        let before = self.refreshed_after.replace(self.done.len());
        if before != Some(self.done.len())
            && let Err(fault) = refresh_secret_volumes(context.cluster, seen).await
            && fault.is_forbidden()
            && before.is_none()
        {
            context.ui.warning(
                "the servers can take two minutes to receive each certificate; this right is \
                 missing: patch pods",
            );
        }
    }

    /// ZooKeeper reloads its key and its CAs in two threads. If both change at once, it can keep
    /// the old key beside the new CA until the key changes again.
    fn second_issue(
        &self,
        domain: TrustDomain,
        handshakes: &Handshakes,
    ) -> Option<CertificateStep> {
        let [create, issue] = [
            CertificateAction::CreateCa,
            CertificateAction::IssueCertificate,
        ]
        .map(|action| CertificateStep { action, domain });
        let done = self.done.iter().filter(|it| it.domain == domain);
        let is_own =
            domain == TrustDomain::Quorum || self.run.ensemble.security.tls_secret.is_none();
        let is_torn = handshakes.iter().any(|((of, _), result)| {
            *of == domain
                && result
                    .as_ref()
                    .is_ok_and(|it| !it.trusted.contains(&it.certificate.issuer))
        });
        (is_own && is_torn && done.copied().eq([create, issue])).then_some(issue)
    }

    /// Ends the run once every server accepts the certificates that it presents.
    async fn confirm(&mut self, seen: &Observed) -> Result<Decision<Self>, Error> {
        let context = self.run.context;
        for &domain in self.run.ensemble.security.domains() {
            let name = domain.server_secret(&seen.name);
            let identity = match key_pair(context.cluster, &seen.namespace, &name).await {
                Err(fault) if fault.is_transient() => return Ok(self.wait(fault.to_string())),
                identity => identity?,
            };
            if let Some((id, why)) =
                rejecting_server(context.cluster, seen, domain, &identity).await
            {
                return Ok(self.wait(format!(
                    "server {id} does not accept the certificate in Secret {name} ({why}); check \
                     the clock of its node"
                )));
            }
        }
        if seen.tls_servers(TrustDomain::Quorum).next().is_none() {
            context.ui.warning(
                "no server is running with TLS, so no handshake has confirmed the certificates",
            );
        }
        Ok(Decision::Done(self.done.clone()))
    }

    fn wait(&mut self, reason: String) -> Decision<Self> {
        self.progress.wait(Vec::new(), &reason);
        self.reason.replace(reason);
        Decision::Wait
    }
}

impl Reconciler for CertificateReconciler<'_> {
    type Observation = TlsSecrets;
    type Step = CertificateStep;
    type Output = Vec<CertificateStep>;

    async fn decide(&mut self) -> Result<Decision<Self>, Error> {
        let CertificateRun {
            context,
            ensemble,
            rotation,
            waits,
        } = *self.run;
        let cluster = context.cluster;
        let observed = futures::try_join!(
            tls_secrets(cluster, &cluster.namespace, ensemble),
            Box::pin(observe(cluster, &ensemble.name, ProbeOptions::nobody()))
        );
        let (secrets, seen) = match observed {
            Err(fault) if fault.is_transient() => return Ok(self.wait(fault.to_string())),
            observed => observed?,
        };
        let seen = seen.ok_or_else(|| deleted_error(&ensemble.name))?;
        let stored = &secrets.certificates(ensemble);
        let handshakes = if waits {
            handshakes(cluster, &seen).await
        } else {
            Handshakes::new()
        };
        let pending = |domain: TrustDomain| {
            seen.tls_servers(domain)
                .find_map(|(id, _)| match handshakes.get(&(domain, id)) {
                    Some(Ok(handshake)) if stored.is_own_loaded(domain, handshake) => None,
                    Some(Err(why)) => Some(format!(
                        "server {id} completes no TLS handshake at its {} port ({why})",
                        domain.as_str()
                    )),
                    _ => Some(format!(
                        "server {id} has not loaded Secret {} yet",
                        domain.server_secret(&ensemble.name)
                    )),
                })
        };
        let loaded = TrustDomain::ALL
            .into_iter()
            .filter(|it| pending(*it).is_none())
            .collect();
        let domain = match (CertificatePlanner {
            stored,
            loaded,
            rotation,
            done: &self.done,
            now: cluster.api_time(),
        })
        .next()
        {
            CertificateDecision::Do(step) => {
                if step.domain == TrustDomain::Client && stored.renewal_locks_clients_out() {
                    self.run.require_consent(&seen)?;
                }
                return Ok(Decision::Do(step, secrets));
            }
            CertificateDecision::Done if waits => return Box::pin(self.confirm(&seen)).await,
            CertificateDecision::Done => return Ok(Decision::Done(self.done.clone())),
            CertificateDecision::Wait(domain) => domain,
        };
        if let Some(step) = self.second_issue(domain, &handshakes) {
            return Ok(Decision::Do(step, secrets));
        }
        if waits || !self.done.is_empty() {
            self.refresh_volumes(&seen).await;
        }
        if !waits {
            return Ok(Decision::Done(self.done.clone()));
        }
        if let (TrustDomain::Client, Some(name)) = (domain, &ensemble.security.tls_secret)
            && handshakes.values().any(Result::is_err)
        {
            let secret =
                certificate_checks::require_loadable(context, name, stored.external.as_ref())?;
            certificate_checks::require_tidy(&seen, name, secret)?;
        }
        Ok(self.wait(pending(domain).unwrap_or_default()))
    }

    fn is_immediate(_: &CertificateStep) -> bool {
        true
    }

    async fn perform(
        &mut self,
        step: CertificateStep,
        secrets: TlsSecrets,
    ) -> Result<StepOutcome, Error> {
        let cluster = self.run.context.cluster;
        let (name, secret) = secret_after(step, self.run.ensemble, &secrets, cluster.api_time())?;
        match write_secret(cluster, secrets.by_name.get(&name), &secret).await {
            Ok(_) => {
                self.done.push(step);
                Ok(StepOutcome::Done)
            }
            Err(fault)
                if fault.is_transient() || fault.is_conflict() || fault.is_already_exists() =>
            {
                self.reason.replace(fault.to_string());
                Ok(StepOutcome::Unconfirmed(fault.to_string()))
            }
            Err(fault) => Err(fault.into()),
        }
    }
}
