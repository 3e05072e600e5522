//! Adds an ensemble's Secrets to an encrypted backup, and names those that a backup leaves out.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::Seek as _;

use k8s_openapi::api::core::v1::Secret;

use crate::archive::archive_writer::Backup;
use crate::archive::manifest::Manifest;
use crate::archive::saved_secrets;
use crate::archive::saved_secrets::SavedSecrets;
use crate::cluster::observe::backup_schedule::identity_metadata;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::identity_secret;
use crate::manifest::scheduled_backup_access::secrets_to_save;
use crate::ui::Ui;
use crate::verbs::backup::earlier_secrets::EarlierSecrets;
use crate::zookeeper::snapshot::file_format::Reader;
use crate::zookeeper::snapshot::tree_records::Part;

const ENCRYPT_HINT: &str = "to include the CAs and users, encrypt the backup: create a key with `age-keygen -o key.txt`, and add --encrypt-to with its public key";

/// Adds the Secrets that can be read, and fails if there are others. The backup is usable either way.
pub(super) async fn include(
    context: &Context<'_>,
    name: &EnsembleName,
    manifest: &mut Manifest,
    secrets: &mut Option<SavedSecrets>,
    earlier: &mut EarlierSecrets,
) -> Result<(), Error> {
    let (ui, settings) = (context.ui, manifest.settings());
    if settings.is_none()
        && matches!(
            minimal_pod_observation::intent(context.cluster, name).await,
            Ok((Intent::Absent, _))
        )
    {
        ui.warning(&format!(
            "the backup has no Secrets, because kubectl zk does not manage an ensemble {name}"
        ));
        return Ok(());
    }
    let ensemble = settings.unwrap_or_else(|| Ensemble::new(name.clone()));
    let collected = saved_secrets::collect(context.cluster, &ensemble).await;
    if !collected.missing.is_empty() {
        let names = collected.missing.join(", ");
        ui.warning(&format!(
            "the backup lacks these Secrets, because they are empty or do not exist: {names}"
        ));
    }
    warn_of_external_secret(ui, &ensemble);
    let readable = collected.require_readable();
    manifest.unread_secrets = collected.unreadable_names();
    manifest.record_users(name, &collected.identity);
    manifest.missing_secrets = collected.missing;
    *secrets = Some(collected.secrets);
    if !manifest.unread_secrets.contains(&name.identity()) {
        record_forgotten(context, name, manifest, &collected.identity, earlier);
    }
    readable
}

/// Counts as missing the passwords whose record in the identity was lost.
fn record_forgotten(
    context: &Context<'_>,
    name: &EnsembleName,
    manifest: &mut Manifest,
    identity: &Secret,
    earlier: &mut EarlierSecrets,
) {
    let (ui, record) = (context.ui, name.identity());
    if identity.metadata.name.is_none() || earlier.note_older_than(name, identity) {
        ui.warning(&format!(
            "the backup may lack passwords, because Secret {record}, which lists the users, is \
             missing or was recreated"
        ));
        manifest.missing_secrets.push(record.clone());
    }
    for user in earlier.forgotten_users(name, manifest) {
        let secret = name.user_secret(&user);
        ui.warning(&format!(
            "the backup lacks Secret {secret}, which an earlier one has: {record} no longer lists \
             user {user}, and records no deletion"
        ));
        ui.hint(
            &command!("kubectl zk user create {} {}", name, user)
                .purpose("restore that Secret if it is lost, and then"),
        );
        manifest.missing_secrets.push(secret);
    }
}

/// Records only the users' names, and names the Secrets that the backup leaves out.
pub(super) async fn leave_out(
    context: &Context<'_>,
    backup: &mut Backup,
    is_job: bool,
) -> Result<(), Error> {
    let (cluster, Some(ensemble)) = (context.cluster, backup.manifest.settings()) else {
        return Ok(());
    };
    let name = &ensemble.name;
    let identity = identity_metadata(cluster, &cluster.namespace, name).await;
    if identity.is_err()
        && (ensemble.security.has_client_credentials() || has_digest_acl(&backup.snapshot)?)
    {
        // A job's Role withholds the identity on purpose, because it has the superuser's password.
        let why = if is_job {
            "its schedule does not encrypt".to_owned()
        } else {
            format!("Secret {} could not be read (get secrets)", name.identity())
        };
        context.ui.warning(&format!(
            "the backup has no passwords or keys, and may not name every user, because {why}"
        ));
    }
    let identity = identity.unwrap_or_default();
    backup.manifest.record_users(name, &identity);
    let registered = identity_secret::registered(&identity);
    warn_of_omitted(context.ui, &ensemble, &registered);
    warn_of_external_secret(context.ui, &ensemble);
    Ok(())
}

pub(super) fn print_included(ui: &Ui, secrets: Option<&SavedSecrets>) {
    if let Some(secrets) = secrets.filter(|it| !it.is_empty()) {
        let names = secrets.names().join(", ");
        ui.status(&format!("the backup includes these Secrets: {names}"));
    }
}

/// Names the Secrets that only an encrypted backup would have.
pub(super) fn warn_of_omitted(ui: &Ui, ensemble: &Ensemble, registered: &BTreeSet<String>) {
    let names: Vec<String> = secrets_to_save(ensemble, registered).into_keys().collect();
    if !names.is_empty() {
        ui.warning(&format!(
            "an unencrypted backup leaves out these Secrets, and if they are lost, clients need \
             new passwords or certificates: {}",
            names.join(", ")
        ));
        ui.hint(ENCRYPT_HINT);
    }
}

pub(super) fn warn_of_external_secret(ui: &Ui, ensemble: &Ensemble) {
    if let Some(secret) = &ensemble.security.tls_secret {
        ui.warning(&format!(
            "no backup includes your own Secret {secret} (--tls-secret): it must exist before a \
             restore"
        ));
    }
}

/// Reads the ACLs, which precede the znodes, and rewinds the file.
fn has_digest_acl(mut snapshot: &File) -> Result<bool, Error> {
    let found = Reader::new(snapshot).is_ok_and(|mut reader| {
        std::iter::from_fn(|| reader.part().ok())
            .take_while(|it| matches!(it, Part::Session(..) | Part::Acl(..)))
            .any(|it| matches!(it, Part::Acl(_, acl) if acl.iter().any(|it| it.scheme == "digest")))
    });
    let failed = |why| Error::new(Kind::Internal, "cannot read a temporary file").caused_by(why);
    snapshot.rewind().map(|()| found).map_err(failed)
}
