//! Runs the certificate planner and the issuer against Secrets in memory, with servers that load
//! them at different times. rustls decides who accepts whom.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use proptest::prelude::*;
use rustls::RootCertStore;
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::ring::default_provider;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::UnixTime;
use rustls::server::ParsedCertificate;
use rustls::server::WebPkiClientVerifier;

use crate::cluster::observe::security_state::TlsSecrets;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::DAY_SECONDS;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::TrustDomain::Client;
use crate::ensemble::certificate::TrustDomain::Quorum;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::security_state::StoredCertificates;
use crate::manifest::credential_secrets::with_values;
use crate::plan::certificates::CertificateDecision;
use crate::plan::certificates::CertificatePlanner;
use crate::plan::certificates::CertificateStep;
use crate::plan::certificates::Rotation;
use crate::sample::is_exhaustive;
use crate::workflow::credentials::certificate_issuer::Authority;
use crate::workflow::credentials::certificate_issuer::secret_after;
use crate::workflow::credentials::certificate_rotation::simulate;

/// 2027-01-15.
pub(crate) const NOW: i64 = 1_800_000_000;
const SERVERS: usize = 3;
const ROTATIONS: [Rotation; 4] = [
    Rotation::Nothing,
    Rotation::Certificates,
    Rotation::Authorities,
    Rotation::DropOldCa,
];

pub(crate) fn ensemble() -> Ensemble {
    let mut ensemble = Ensemble::new("zk".parse().unwrap()).protected();
    ensemble.security.tls = ClientTls::Both;
    ensemble
}

/// Returns the Secrets of an ensemble that was created `days` ago.
pub(crate) fn secrets_aged(days: i64) -> TlsSecrets {
    let mut secrets = TlsSecrets {
        by_name: BTreeMap::new(),
        required_names: ["zk-client".to_owned()].into(),
    };
    simulate(
        &ensemble(),
        &mut secrets,
        Rotation::Nothing,
        NOW - days * DAY_SECONDS,
    )
    .unwrap();
    secrets
}

/// Returns the handshake of a server that has loaded `secret`.
pub(crate) fn handshake(secret: &TlsSecret) -> Option<Handshake> {
    Some(Handshake {
        certificate: secret.certificate()?.clone(),
        issuers: secret.chain[1..].to_vec(),
        trusted: secret.trusted.iter().map(|it| it.subject.clone()).collect(),
    })
}

fn ders(certificates: &[Certificate]) -> Vec<CertificateDer<'_>> {
    certificates
        .iter()
        .map(|it| it.der.as_slice().into())
        .collect()
}

fn roots(trusted: &[Certificate]) -> RootCertStore {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(ders(trusted));
    roots
}

fn now() -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(NOW.unsigned_abs()))
}

fn accepts_server(trusted: &[Certificate], chain: &[Certificate]) -> bool {
    let chain = ders(chain);
    let leaf = ParsedCertificate::try_from(&chain[0]).unwrap();
    let algorithms = default_provider().signature_verification_algorithms.all;
    verify_server_cert_signed_by_trust_anchor(
        &leaf,
        &roots(trusted),
        &chain[1..],
        now(),
        algorithms,
    )
    .is_ok()
}

fn accepts_client(trusted: &[Certificate], chain: &[Certificate]) -> bool {
    let chain = ders(chain);
    let verifier = WebPkiClientVerifier::builder_with_provider(
        Arc::new(roots(trusted)),
        Arc::new(default_provider()),
    );
    verifier
        .build()
        .unwrap()
        .verify_client_cert(&chain[0], &chain[1..], now())
        .is_ok()
}

/// One command. It decides and writes in separate moves, so its observation can be stale.
#[derive(Default)]
struct Run {
    rotation: Rotation,
    done: Vec<CertificateStep>,
    decided: Option<(CertificateStep, TlsSecrets)>,
    has_ended: bool,
}

impl Run {
    fn new(rotation: Rotation) -> Self {
        Self {
            rotation,
            ..Self::default()
        }
    }
}

struct World {
    secrets: TlsSecrets,
    stored: StoredCertificates,
    loaded: BTreeMap<(TrustDomain, usize), TlsSecret>,
    /// Whether the servers must accept each other after every load.
    keeps_quorum: bool,
    /// The files of a client that must be able to connect after every load.
    client: Option<TlsSecret>,
}

impl World {
    fn new(secrets: TlsSecrets) -> Self {
        let stored = secrets.certificates(&ensemble());
        let mut world = Self {
            secrets,
            stored,
            loaded: BTreeMap::new(),
            keeps_quorum: false,
            client: None,
        };
        world.load_everywhere();
        world
    }

    fn healthy() -> Self {
        let world = Self::new(secrets_aged(1));
        Self {
            keeps_quorum: true,
            client: Some(world.new_client()),
            ..world
        }
    }

    fn edit(&mut self, change: impl FnOnce(&mut TlsSecrets)) {
        change(&mut self.secrets);
        self.stored = self.secrets.certificates(&ensemble());
    }

    fn new_client(&self) -> TlsSecret {
        let authority = Authority::load(&self.secrets, &ensemble().name, Client, NOW).unwrap();
        let issued = authority.issue_client("app", 30).unwrap();
        TlsSecret {
            trusted: self.stored.client_trust().into_iter().cloned().collect(),
            ..TlsSecret::parse(issued.certificate.as_bytes(), issued.key.as_bytes(), b"")
        }
    }

    fn servers(&self, domain: TrustDomain) -> impl Iterator<Item = &TlsSecret> {
        (0..SERVERS).map(move |id| &self.loaded[&(domain, id)])
    }

    /// Whether a mutual handshake with every server succeeds.
    fn admits(&self, domain: TrustDomain, peer: &TlsSecret) -> bool {
        self.servers(domain).all(|it| {
            accepts_server(&peer.trusted, &it.chain) && accepts_client(&it.trusted, &peer.chain)
        })
    }

    fn load(&mut self, domain: TrustDomain, id: usize) {
        let Some(secret) = &self.stored.of(domain).server else {
            return;
        };
        if self.loaded.insert((domain, id), secret.clone()).as_ref() == Some(secret) {
            return;
        }
        let peer = match domain {
            Quorum => self.keeps_quorum.then_some(secret),
            Client => self.client.as_ref(),
        };
        assert!(
            peer.is_none_or(|it| self.admits(domain, it)),
            "a handshake fails after server {id} loaded the {domain:?} Secret"
        );
    }

    fn load_everywhere(&mut self) {
        for id in 0..SERVERS {
            self.load(Quorum, id);
            self.load(Client, id);
        }
    }

    fn is_loaded(&self, domain: TrustDomain) -> bool {
        self.servers(domain)
            .all(|it| handshake(it).is_some_and(|it| self.stored.is_own_loaded(domain, &it)))
    }

    /// Makes the run's next move, and returns the domain that it waits for, if any.
    fn advance(&mut self, run: &mut Run) -> Option<TrustDomain> {
        if let Some((step, read)) = run.decided.take() {
            let (name, secret) = secret_after(step, &ensemble(), &read, NOW).unwrap();
            if self.secrets.by_name.get(&name) == read.by_name.get(&name) {
                self.edit(|it| drop(it.by_name.insert(name, secret)));
                run.done.push(step);
            }
        } else if !run.has_ended {
            let planner = CertificatePlanner {
                stored: &self.stored,
                loaded: TrustDomain::ALL
                    .into_iter()
                    .filter(|it| self.is_loaded(*it))
                    .collect(),
                rotation: run.rotation,
                done: &run.done,
                now: NOW,
            };
            match planner.next() {
                CertificateDecision::Do(step) => run.decided = Some((step, self.secrets.clone())),
                CertificateDecision::Wait(domain) => return Some(domain),
                CertificateDecision::Done => run.has_ended = true,
            }
        }
        None
    }

    /// Advances the runs in turn until each has ended or made `limit` writes. The first server
    /// loads every Secret at once, and the others only when a run waits for them.
    fn drive(&mut self, runs: &mut [Run], limit: usize) {
        for _ in 0..100 {
            if runs.iter().all(|it| it.has_ended || it.done.len() == limit) {
                return;
            }
            for run in &mut *runs {
                if let Some(domain) = self.advance(run) {
                    (1..SERVERS).for_each(|id| self.load(domain, id));
                }
                self.load(Quorum, 0);
                self.load(Client, 0);
            }
        }
        panic!("the rotation does not end: {:?}", runs[0].done);
    }

    fn rotate(&mut self, rotation: Rotation) -> Vec<String> {
        let mut runs = [Run::new(rotation)];
        self.drive(&mut runs, usize::MAX);
        runs[0].done.iter().map(ToString::to_string).collect()
    }

    fn assert_settled(&mut self, case: &str) {
        assert!(self.is_loaded(Quorum) && self.is_loaded(Client), "{case}");
        assert!(
            self.loaded.values().all(|it| it.load_problem.is_none()),
            "{case}"
        );
        let member = &self.loaded[&(Quorum, 0)];
        assert!(self.admits(Quorum, member), "{case}");
        assert_eq!(member.trusted.len(), 1, "{case}");
        assert!(self.admits(Client, &self.new_client()), "{case}");
        assert_eq!(self.rotate(Rotation::Nothing), [""; 0], "{case}");
    }
}

#[test]
fn a_client_certificate_opens_only_the_client_port() {
    let world = World::healthy();
    let client = world.new_client();
    assert!(world.admits(Client, &client));
    assert!(!accepts_server(&client.trusted, &client.chain));
    for chain in [&client.chain, &world.loaded[&(Client, 0)].chain] {
        assert!(!accepts_client(&world.loaded[&(Quorum, 0)].trusted, chain));
    }
}

#[test]
fn a_rotation_that_is_cut_off_after_any_step_is_completed_by_the_next_run() {
    for (rotation, steps) in [(Rotation::Certificates, 2), (Rotation::Authorities, 7)] {
        assert_eq!(World::healthy().rotate(rotation).len(), steps);
        for cut in 0..=steps {
            let case = format!("{rotation:?} cut off after {cut} steps");
            let mut world = World::healthy();
            let before = world.loaded.clone();
            world.drive(&mut [Run::new(rotation)], cut);
            world.rotate(rotation);
            world.assert_settled(&case);
            for (server, old) in &before {
                let new = &world.loaded[server];
                assert!(new.chain[0] != old.chain[0], "{case}");
                assert_eq!(
                    new.is_issued_by_any(&old.trusted),
                    rotation == Rotation::Certificates,
                    "{case}"
                );
            }
        }
    }
}

#[test]
fn old_clients_work_until_the_old_ca_is_dropped() {
    for cut in 0..=3 {
        let mut world = World::healthy();
        world.rotate(Rotation::Authorities);
        world.rotate(Rotation::Authorities);
        world.rotate(Rotation::Certificates);
        let new = world.new_client();
        let old = world.client.replace(new).unwrap();
        assert!(world.admits(Client, &old));
        world.drive(&mut [Run::new(Rotation::DropOldCa)], cut);
        world.rotate(Rotation::DropOldCa);
        world.assert_settled(&format!("cut off after {cut} steps"));
        for server in world.servers(Client) {
            assert!(!accepts_client(&server.trusted, &old.chain));
            assert!(!accepts_server(&old.trusted, &server.chain));
        }
    }
}

#[test]
fn only_a_new_ca_revokes_an_earlier_quorum_key() {
    let mut world = World::healthy();
    let earlier = world.loaded[&(Quorum, 0)].chain.clone();
    for (rotation, is_accepted) in [
        (Rotation::Certificates, true),
        (Rotation::Authorities, false),
    ] {
        world.rotate(rotation);
        for server in world.servers(Quorum) {
            assert_eq!(accepts_client(&server.trusted, &earlier), is_accepted);
        }
    }
}

#[test]
fn every_damaged_secret_is_repaired() {
    let (foreign, expired) = (secrets_aged(1), secrets_aged(4000));
    for name in TrustDomain::all_secrets(&ensemble().name) {
        for damage in [
            "missing", "expired", "foreign", "tls.crt", "tls.key", "ca.crt",
        ] {
            // A rotation reissues certificates, which can hide damage that was not detected.
            let rotations = ROTATIONS.into_iter();
            for rotation in
                rotations.filter(|it| matches!(it, Rotation::Nothing) || is_exhaustive())
            {
                let case = format!("{name}: {damage}, {rotation:?}");
                let mut world = World::healthy();
                let client = world.client.take().unwrap();
                // No server reads a CA's Secret, so its loss must not disturb the quorum.
                world.keeps_quorum = name != "zk-quorum-tls" || damage == "missing";
                world.edit(|secrets| {
                    let own = secrets.by_name.remove(&name).unwrap();
                    let damaged = match damage {
                        "missing" => return,
                        "expired" => expired.by_name[&name].clone(),
                        "foreign" => foreign.by_name[&name].clone(),
                        key => with_values(&own, &[(key, Some("garbage"))]),
                    };
                    secrets.by_name.insert(name.clone(), damaged);
                });
                world.load_everywhere();
                world.rotate(rotation);
                world.assert_settled(&case);
                let replaces_client_ca = name == "zk-client-ca"
                    && damage != "ca.crt"
                    && (damage == "foreign" || rotation == Rotation::DropOldCa);
                assert_eq!(world.admits(Client, &client), !replaces_client_ca, "{case}");
            }
        }
    }
}

#[test]
fn certificates_are_renewed_when_due() {
    let renewal = ["issue the certificate of the client ports"];
    for (days, expected) in [
        (335, &[][..]),
        (336, &renewal),
        (366, &renewal),
        (3640, &renewal),
    ] {
        let mut world = World::new(secrets_aged(days));
        assert_eq!(world.rotate(Rotation::Nothing), expected, "{days} days");
        world.assert_settled(&format!("{days} days"));
        let expiry = |it: &Option<TlsSecret>| it.as_ref().unwrap().chain[0].not_after;
        assert!(expiry(&world.stored.client.server) <= expiry(&world.stored.client.ca));
    }
    let mut world = World::new(secrets_aged(4000));
    world.rotate(Rotation::Nothing);
    world.assert_settled("everything expired");
}

#[test]
fn a_clock_that_is_behind_replaces_no_ca() {
    let before = secrets_aged(-2);
    assert!(before.by_name.contains_key("zk-client-ca"));
    for rotation in ROTATIONS {
        let mut secrets = before.clone();
        let result = simulate(&ensemble(), &mut secrets, rotation, NOW);
        assert!(
            secrets.by_name == before.by_name,
            "{rotation:?} changed a Secret"
        );
        let error = result.unwrap_err();
        assert!(
            error.message.shown().contains("is not valid yet"),
            "{error:?}"
        );
    }
}

#[test]
fn new_names_need_only_a_new_certificate() {
    let mut world = World::healthy();
    let names = ["10.0.0.7", "fd00::7", "*.example.com"].map(str::to_owned);
    world.edit(|it| it.required_names.extend(names));
    assert_eq!(
        world.rotate(Rotation::Nothing),
        ["issue the certificate of the client ports"]
    );
    let certificate = &world.loaded[&(Client, 0)].chain[0];
    for host in ["zk-client", "10.0.0.7", "fd00:0::7", "ZK.example.com."] {
        assert!(certificate.covers(host), "{host}");
    }
    for host in ["10.0.0.8", "example.com", "a.b.example.com"] {
        assert!(!certificate.covers(host), "{host}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: if is_exhaustive() { 32 } else { 4 }, max_shrink_iters: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn concurrent_runs_never_make_a_handshake_fail(
        other in 0..ROTATIONS.len(),
        moves in prop::collection::vec((0..16_u8, 0..2_usize, 0..SERVERS), 0..120),
    ) {
        let mut world = World::healthy();
        world.client.take_if(|_| ROTATIONS[other] == Rotation::DropOldCa);
        let mut runs = [Rotation::Authorities, ROTATIONS[other]].map(Run::new);
        for (kind, which, server) in moves {
            match kind {
                0 => runs[which] = Run::new(runs[which].rotation),
                1 => world.load_everywhere(),
                2..8 => world.load(TrustDomain::ALL[which], server),
                _ => _ = world.advance(&mut runs[which]),
            }
        }
        world.drive(&mut runs, usize::MAX);
        world.assert_settled("two runs");
    }
}
