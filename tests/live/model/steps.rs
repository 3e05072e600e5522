//! The steps of a random sequence. Each changes the ensemble and its model alike.

use serde_json::json;

use crate::harness::ensemble::SMALL;
use crate::harness::testbed;
use crate::model::expected::Credential;
use crate::model::expected::GUEST;
use crate::model::expected::ROOT;
use crate::model::expected::SUPERUSER;
use crate::model::expected::Validity;
use crate::model::expected::protected_path;
use crate::model::trial::Trial;
use crate::model::verify::Settings;
use crate::model::verify::Verifier;
use crate::outside_edits::table::EDITS;
use crate::outside_edits::try_edit;

/// The size of the largest znode.
const LARGE_BYTES: usize = 1_600_000;

pub(super) type Step = (&'static str, fn(&mut Trial<'_>));

/// The cheap steps that prepare the ground for others appear twice, and the one with the most
/// variants more often.
pub(super) const STEPS: &[Step] = &[
    ("znode", change_znodes),
    ("znode", change_znodes),
    ("user-create", create_user),
    ("user-passwd", change_password),
    ("user-passwd", change_password),
    ("user-delete", delete_user),
    ("superuser", rotate_superuser),
    ("tls-rotate", |it| it.change("tls rotate zk")),
    ("tls-ca", replace_cas),
    ("tls-ca", replace_cas),
    ("tls-secret", use_or_break_tls_secret),
    ("tls-mode", change_tls_mode),
    ("require-auth", change_required_login),
    ("update", update_and_undo),
    ("harmful-update", try_harmful_updates),
    ("lower-memory", lower_memory),
    ("lower-max-buffer", lower_max_buffer),
    ("lower-connections", lower_connection_limit),
    ("outside-edit", edit_from_outside),
    ("outside-edit", edit_from_outside),
    ("outside-edit", edit_from_outside),
    ("outside-edit", edit_from_outside),
    ("outside-edit", edit_from_outside),
    ("outside-edit", edit_from_outside),
    ("restart", |it| it.change("restart zk")),
    ("scale", scale),
    ("replace", replace),
    ("repair-addresses", repair_addresses),
    ("repair-quorum", repair_quorum),
    ("backup", back_up),
    ("backup", back_up),
    ("schedule", run_scheduled_backup),
    ("restore", restore_in_place),
    ("restore-path", restore_subtree),
    ("recreate", recreate_over_disks),
    ("recover", recover_from_backup),
    ("clone", clone),
];

/// Creates the users, and the znodes that depend on the servers' settings.
pub(super) fn populate(trial: &mut Trial<'_>) {
    let superusers = protected_path(SUPERUSER);
    for (path, flags) in [
        (ROOT, ""),
        ("/model/users", ""),
        ("/model/users/super", ""),
        (&superusers, " --acl auth::cdrwa --auth-scheme digest"),
        ("/model/ttl", " --ttl 720h"),
        ("/model/ttl/child", ""),
        ("/model/container", " --container"),
        ("/model/container/child", ""),
    ] {
        create_znode(trial, path, flags);
    }
    let large: Vec<u8> = (0..LARGE_BYTES / 8)
        .flat_map(|_| trial.random.below(u64::MAX).to_be_bytes())
        .collect();
    trial.write_file("large", &large);
    trial
        .run("znode create zk /model/large -f large --superuser")
        .ok();
    trial
        .model
        .tree
        .set("/model/large", &crc32fast::hash(&large).to_string());
    add_user(trial, GUEST, "");
    create_user(trial);
    create_user(trial);
    back_up(trial);
}

fn create_znode(trial: &mut Trial<'_>, path: &str, flags: &str) {
    trial
        .run(&format!("znode create zk {path} {path} --superuser{flags}"))
        .ok();
    trial.model.tree.set(path, path);
}

fn change_znodes(trial: &mut Trial<'_>) {
    let (source, copy) = (trial.fresh("/model/data"), trial.fresh("/model/data"));
    let flags = *trial
        .random
        .pick(&["", " --container", " --ttl 720h"])
        .unwrap();
    create_znode(trial, &source, flags);
    create_znode(trial, &format!("{source}/child"), "");
    for line in [
        format!("cp zk -r zk:{source} zk:{copy}"),
        format!("set zk {copy} changed"),
        format!("acl set zk {copy} world:anyone:r -R"),
        format!("quota set zk {copy} --count 100"),
        format!("quota rm zk {copy}"),
    ] {
        trial.run(&format!("znode {line} --superuser")).ok();
    }
    trial.model.tree.set(&copy, "changed");
    trial
        .model
        .tree
        .set(&format!("{copy}/child"), &format!("{source}/child"));
    let removed = trial.random.pick(&[source, copy]).unwrap().clone();
    trial
        .run(&format!("znode rm zk -r {removed} --superuser"))
        .ok();
    trial.model.tree.remove(&removed);
}

fn add_user(trial: &mut Trial<'_>, user: &str, flags: &str) {
    trial.change(&format!("user create zk {user}{flags}"));
    trial.change(&format!("tls client zk {user} --secret"));
    trial.model.users.push(user.to_owned());
    trial.read_secrets();
}

fn create_user(trial: &mut Trial<'_>) {
    let user = trial.fresh("app");
    let (home, path) = (format!("{ROOT}/users/{user}"), protected_path(&user));
    add_user(trial, &user, &format!(" --path {home}"));
    trial.verifier().create_protected(&user);
    trial.model.tree.set(&home, "");
    trial.model.tree.set(&path, &path);
    if Settings::of(&trial.zk).has_sasl {
        trial.model.tree.sasl_entries.insert(user);
    }
}

/// Returns a user other than the guest, who is the first.
fn pick_user(trial: &mut Trial<'_>) -> String {
    if trial.model.users.len() == 1 {
        create_user(trial);
    }
    trial.random.pick(&trial.model.users[1..]).unwrap().clone()
}

/// Takes the next of the two steps that replace the selected credentials.
fn advance_rotation(
    trial: &mut Trial<'_>,
    [begin, finish]: [&str; 2],
    selected: impl Fn(&Credential) -> bool,
) {
    let is_old = |it: &Credential| selected(it) && it.validity == Validity::Superseded;
    if trial.model.credentials.iter().any(is_old) {
        trial.change(finish);
        trial.model.mark(Validity::Revoked, is_old);
    } else {
        trial.change(begin);
        trial.model.mark(Validity::Superseded, selected);
    }
}

fn change_password(trial: &mut Trial<'_>) {
    let user = pick_user(trial);
    let line = format!("user passwd zk {user}");
    advance_rotation(trial, [&line, &format!("{line} --drop-old")], |it| {
        it.is_password_of(&user)
    });
}

fn replace_cas(trial: &mut Trial<'_>) {
    advance_rotation(
        trial,
        ["tls rotate zk --ca", "tls rotate zk --drop-old-ca"],
        Credential::is_certificate,
    );
}

fn delete_user(trial: &mut Trial<'_>) {
    let user = pick_user(trial);
    trial.change(&format!("user delete zk {user}"));
    trial.model.users.retain(|it| *it != user);
    trial.model.mark(Validity::Revoked, |it| it.user == user);
}

fn rotate_superuser(trial: &mut Trial<'_>) {
    trial.change("user passwd zk --superuser");
    trial
        .model
        .mark(Validity::Revoked, |it| it.user == SUPERUSER);
}

/// Stores a certificate with a PKCS #1 key in the Secret `company`, as cert-manager would.
fn issue_company_certificate(trial: &Trial<'_>, issuer: &str) {
    let namespace = &trial.zk.namespace.name;
    trial.shell(&format!(
        "openssl genrsa -traditional -out tls.key 2048
        openssl req -x509 -key tls.key {issuer} -days 90 -addext basicConstraints=CA:FALSE -out tls.crt \
            -addext 'subjectAltName=critical,DNS:*.{namespace}.svc,DNS:*.{namespace}.svc.cluster.local'
        kubectl create secret generic company --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json |
            kubectl apply -n {namespace} -f -"
    ));
}

/// Turns `--tls-secret` off, or turns it on and starts a pod while the Secret is unusable.
fn use_or_break_tls_secret(trial: &mut Trial<'_>) {
    const COMPANY: &str = "-CA ca.crt -CAkey ca.key -subj /CN=zk";
    if Settings::of(&trial.zk).has_tls_secret {
        trial.change("update zk --unset tls-secret --force");
        return;
    }
    issue_company_certificate(trial, COMPANY);
    trial.change("update zk --tls-secret company --force");
    trial.change("tls rotate zk");
    issue_company_certificate(trial, "-subj /");
    trial
        .zk
        .namespace
        .kubectl(&["delete", "pod", &trial.zk.pod(1)])
        .ok();
    trial.run("status zk --wait=synced").ok();
    trial.shell(&format!(
        "kubectl wait --for=condition=Ready --timeout=120s pod/zk-server-1-0 -n {}",
        trial.zk.namespace.name
    ));
    let status = trial.run("status zk").ok();
    assert!(status.contains("Secret company"), "{status}");
    trial.verify(status.starts_with("healthy"));
    issue_company_certificate(trial, COMPANY);
}

fn change_tls_mode(trial: &mut Trial<'_>) {
    let mode = if Settings::of(&trial.zk).is_tls_only {
        "both"
    } else {
        "only"
    };
    trial.change(&format!("update zk --tls={mode}"));
    // An adopted ensemble is degraded until the names that lead to its closed port are retired.
    let status = trial.zk.status().to_string();
    if let Some((_, advice)) = status.split_once("retire them with `") {
        assert_eq!(mode, "only", "{status}");
        trial.shell(advice.split('`').next().unwrap());
    }
}

fn change_required_login(trial: &mut Trial<'_>) {
    let choices = [
        "sasl",
        "x509 --sasl",
        "x509 --sasl=false",
        "none --sasl",
        "none --sasl=false",
    ];
    let choice = trial.random.pick(&choices).unwrap();
    trial.change(&format!("update zk --require-auth {choice}"));
}

fn update_and_undo(trial: &mut Trial<'_>) {
    let setting = trial.fresh("maxSessionTimeout=4000");
    trial.change(&format!("update zk --config {setting}"));
    trial.change("update zk --undo");
}

fn try_harmful_updates(trial: &mut Trial<'_>) {
    for (setting, change) in [
        ("extendedTypesEnabled", "--config extendedTypesEnabled-"),
        (
            "extendedTypesEnabled",
            "--config extendedTypesEnabled=false",
        ),
        ("jute.maxbuffer", "--unset jvm-flags"),
    ] {
        trial
            .run(&format!("update zk {change}"))
            .exits_with(1)
            .stderr_contains(setting);
    }
}

/// Lowers a setting. A refusal must name `reason` and restart nothing. Otherwise, the ensemble must
/// still match the model, and the update is undone. Returns whether it was accepted.
fn try_lowering(trial: &mut Trial<'_>, flag: &str, reason: &str) -> bool {
    let pods = trial.zk.uids();
    let run = trial.run(&format!("update zk {flag}"));
    if run.code != Some(0) {
        println!("  {}", run.stderr_contains(reason).error());
        assert_eq!(trial.zk.uids(), pods);
        return false;
    }
    trial.run("status zk --wait=synced").ok();
    trial.verify(true);
    trial.change("update zk --undo");
    true
}

fn lower_memory(trial: &mut Trial<'_>) {
    let size = *trial.random.pick(&[64, 128, 256, 320]).unwrap();
    let is_accepted = try_lowering(trial, &format!("--memory {size}Mi"), "memory");
    assert!(is_accepted || size < 256);
}

fn lower_max_buffer(trial: &mut Trial<'_>) {
    let limit = *trial.random.pick(&[500_000, 1_500_000, 3_500_000]).unwrap();
    let flag = format!("--jvm-flags=-Djute.maxbuffer={limit}");
    assert_eq!(
        try_lowering(trial, &flag, "jute.maxbuffer"),
        LARGE_BYTES < limit
    );
}

fn lower_connection_limit(trial: &mut Trial<'_>) {
    const SESSIONS: usize = 15;
    let limit = *trial.random.pick(&[3, 4, 40]).unwrap();
    let flag = format!("--config maxClientCnxns={limit}");
    let (marker, clients) = trial.verifier().hold_sessions(SESSIONS);
    assert_eq!(
        try_lowering(trial, &flag, "maxClientCnxns"),
        SESSIONS < limit
    );
    drop(marker);
    clients.join().unwrap();
}

fn edit_from_outside(trial: &mut Trial<'_>) {
    try_edit(&trial.zk, trial.random.pick(EDITS).unwrap());
}

/// Changes the size, checks the ensemble, and returns to three voters.
fn scale(trial: &mut Trial<'_>) {
    let size = *trial
        .random
        .pick(&["1", "1 --delete-data", "3 --observers 1", "5"])
        .unwrap();
    trial.change(&format!("scale zk --replicas {size}"));
    trial.zk.await_healthy();
    trial.verify(true);
    change_znodes(trial);
    trial.change("scale zk --replicas 3 --observers 0 --delete-data");
}

fn pick_server(trial: &mut Trial<'_>) -> u8 {
    *trial.random.pick(&[1, 2, 3]).unwrap()
}

fn replace(trial: &mut Trial<'_>) {
    let id = pick_server(trial);
    trial.change(&format!("replace zk --id {id}"));
}

fn repair_addresses(trial: &mut Trial<'_>) {
    let id = pick_server(trial);
    trial.zk.move_service(id);
    trial.change("repair zk --addresses");
}

fn repair_quorum(trial: &mut Trial<'_>) {
    let survivor = pick_server(trial);
    let lost = [survivor % 3 + 1, (survivor + 1) % 3 + 1];
    for id in lost {
        trial.zk.scale(id, 0);
        let claim = format!("data-{}", trial.zk.pod(id));
        trial.zk.namespace.kubectl(&["delete", "pvc", &claim]).ok();
    }
    trial.zk.await_state(survivor, "looking");
    trial.change(&format!(
        "repair zk --quorum --lost {},{} --confirm zk --timeout 10m",
        lost[0], lost[1]
    ));
}

/// Returns the flags that read the new backup.
fn back_up_encrypted(trial: &mut Trial<'_>) -> String {
    let file = trial.fresh("backup") + ".tgz.age";
    trial
        .run(&format!(
            "backup zk -o {file} --encrypt-to {}",
            trial.recipient
        ))
        .ok();
    format!("--from {file} --decrypt-with key")
}

fn back_up(trial: &mut Trial<'_>) {
    let source = if trial.random.below(2) == 0 {
        back_up_encrypted(trial)
    } else {
        let file = trial.fresh("backup") + ".tgz";
        trial.run(&format!("backup zk -o {file}")).ok();
        format!("--from {file}")
    };
    trial.backups.push((source, trial.model.tree.clone()));
}

/// The schedule is created once, so its job must survive all the changes since then.
fn run_scheduled_backup(trial: &mut Trial<'_>) {
    let namespace = trial.zk.namespace;
    if namespace
        .kubectl(&["get", "cronjobs", "-o=name"])
        .ok()
        .is_empty()
    {
        namespace.apply(&json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
            "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}));
        trial.change(&format!(
            "backup zk --schedule @yearly --to pvc/backups --image {} --encrypt-to {}",
            testbed::load_plugin(),
            trial.recipient
        ));
    }
    let job = trial.fresh("backup");
    namespace
        .kubectl(&["create", "job", &job, "--from=cronjob/zk-backup"])
        .ok();
    let job = format!("job/{job}");
    let waited = namespace.kubectl(&["wait", "--for=condition=Complete", "--timeout=180s", &job]);
    assert_eq!(
        waited.code,
        Some(0),
        "{}",
        namespace.kubectl(&["logs", &job]).stdout
    );
}

fn restore_in_place(trial: &mut Trial<'_>) {
    let (source, tree) = trial.random.pick(&trial.backups).unwrap().clone();
    trial.change(&format!("restore zk {source} --confirm zk"));
    trial.model.tree = tree;
}

fn restore_subtree(trial: &mut Trial<'_>) {
    const USERS: &str = "/model/users";
    let (source, tree) = trial.random.pick(&trial.backups).unwrap().clone();
    trial
        .run(&format!("znode rm zk -r {USERS} --superuser"))
        .ok();
    trial.change(&format!("restore zk {source} --path {USERS}"));
    trial.model.tree.remove(USERS);
    trial.model.tree.values.extend(tree.subtree(USERS));
    trial.model.tree.sasl_entries = tree.sasl_entries;
}

/// The flags omit every setting on which the data and the clients depend.
fn recreate_over_disks(trial: &mut Trial<'_>) {
    trial.run("delete zk").ok();
    trial.change(&format!("create zk --replicas 3 {}", SMALL[1..3].join(" ")));
}

fn recover_from_backup(trial: &mut Trial<'_>) {
    let source = back_up_encrypted(trial);
    trial.run("delete zk --delete-data").ok();
    trial.change(&format!("create zk {source}"));
    trial.model.forget_superuser();
}

/// The copy has a superuser of its own, and admits all other clients of the source.
fn clone(trial: &mut Trial<'_>) {
    trial
        .run("clone zk copy --replicas 1 --with-credentials")
        .ok();
    let copy = trial.zk.namespace.ensemble("copy");
    copy.await_healthy();
    let mut model = trial.model.clone();
    model.forget_superuser();
    let verifier = Verifier::new(&copy, &model, &trial.company_ca);
    verifier.assert_trees();
    trial.logins += verifier.assert_credentials(true, 0);
    trial.run("delete copy --delete-data").ok();
}
