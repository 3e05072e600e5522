//! An ensemble with users, its backups, and the ACLs that a restore sends.

use std::collections::BTreeMap;

use age::secrecy::ExposeSecret as _;
use base64::prelude::*;
use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Part;
use kubectl_zk::testing::Reader;
use serde_json::Value;
use sha1::Digest as _;
use tempfile::TempDir;

use crate::fake::World;
use crate::fake::tls::decoded;

/// The ensemble `zk`, with the users `app` and `gone` and an application that is no user.
pub(super) struct Source {
    pub(super) world: World,
    pub(super) folder: TempDir,
}

impl Source {
    pub(super) async fn new(flags: &str) -> Self {
        Self::on(World::default(), flags).await
    }

    pub(super) async fn on(world: World, flags: &str) -> Self {
        run(&world, &format!("create zk {flags}")).await;
        run(&world, "user create zk app --path /own").await;
        run(&world, "user create zk gone --path /gone").await;
        if flags.contains("--tls") {
            run(&world, "tls client zk app --secret").await;
        }
        world
            .servers
            .tree(|it| it.protect("/solr", "digest:solr:hash:rwcda"));
        let folder = tempfile::tempdir().unwrap();
        Self { world, folder }
    }

    pub(super) fn file(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    /// Takes a backup, and returns the flag that reads it.
    pub(super) async fn backup(&self) -> String {
        let file = self.file("zk.tgz");
        run(&self.world, &format!("backup zk -o {file}")).await;
        format!("--from {file}")
    }

    pub(super) async fn encrypted_backup(&self, name: &str) -> String {
        self.encrypted_backup_with(name, "").await
    }

    pub(super) async fn encrypted_backup_with(&self, name: &str, flags: &str) -> String {
        let (key, file) = (age::pq::Identity::generate(), self.file(name));
        std::fs::write(format!("{file}.key"), key.to_string().expose_secret()).unwrap();
        let line = format!(
            "backup zk -o {file}.age --encrypt-to {} {flags}",
            key.to_public()
        );
        run(&self.world, &line).await;
        format!("--from {file}.age --decrypt-with {file}.key")
    }

    /// Replaces the password of `app`, and deletes `gone`.
    pub(super) async fn revoke(&self) {
        for line in [
            "passwd zk app",
            "passwd zk app --drop-old",
            "delete zk gone",
        ] {
            run(&self.world, &format!("user {line}")).await;
        }
    }
}

/// Runs a command that must succeed, and returns its messages.
pub(super) async fn run(world: &World, line: &str) -> String {
    world
        .zk(&format!("{line} --yes"))
        .await
        .succeeded()
        .stderr
        .clone()
}

pub(super) fn data(world: &World, secret: &str) -> Value {
    world.api.object("secrets", secret).unwrap_or_default()["data"].clone()
}

/// The ACL entry for the password in a Secret.
pub(super) fn digest(world: &World, user: &str, secret: &str) -> String {
    let password = decoded(&world.api.object("secrets", secret).unwrap(), "password");
    let hash = sha1::Sha1::digest(format!("{user}:{password}"));
    format!("digest:{user}:{}", BASE64_STANDARD.encode(hash))
}

/// The identities that a znode admits in the snapshot that was last sent to a disk.
pub(super) fn sent_acl(world: &World, path: &str) -> Vec<String> {
    let sent = world.servers.helper_pod(|it| it.sent.clone());
    let mut reader = Reader::new(&sent[..]).unwrap();
    let (mut lists, mut number) = (BTreeMap::new(), None);
    loop {
        match reader.part().unwrap() {
            Part::Acl(id, acl) => drop(lists.insert(id, acl)),
            Part::Node(node) if node.path == path => number = Some(node.acl),
            Part::End => break,
            _ => {}
        }
    }
    reader.digest().unwrap();
    identities(&lists[&number.unwrap()])
}

pub(super) fn live_acl(world: &World, path: &str) -> Vec<String> {
    world.servers.tree(|it| identities(&it.nodes[path].acl))
}

fn identities(acl: &[Acl]) -> Vec<String> {
    assert!(acl.iter().all(|it| it.perms == Acl::ALL));
    acl.iter()
        .map(|it| format!("{}:{}", it.scheme, it.id))
        .collect()
}
