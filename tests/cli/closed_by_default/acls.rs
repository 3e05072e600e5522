//! The ACLs of the root, of quotas, of users' paths and of new znodes.

use crate::closed_by_default::acl;
use crate::closed_by_default::assert_says;
use crate::fake::World;
use crate::security::created;

const OPEN: &str = "world:anyone:rwcda";

async fn with_user() -> World {
    let world = created("").await;
    let line = "user create zk solr --path /solr";
    world.zk(line).await.succeeded();
    world
}

#[tokio::test(start_paused = true)]
async fn create_closes_the_root_and_the_quotas_unless_they_have_their_own_acl() {
    let world = World::default();
    world.servers.tree(|it| {
        it.add(["/zookeeper/quota/a/zookeeper_limits", "/zookeeper/quota/b"]);
        it.protect("/zookeeper/quota/b", "world:anyone:rw");
    });
    world.zk("create zk").await.succeeded();
    assert_eq!(acl(&world, "/"), "world:anyone:rwcd");
    for path in ["", "/quota", "/quota/a", "/quota/a/zookeeper_limits"] {
        assert_eq!(acl(&world, &format!("/zookeeper{path}")), "world:anyone:r");
    }
    assert_eq!(acl(&world, "/zookeeper/quota/b"), "world:anyone:rw");
    world.zk("znode create zk /app").await.succeeded();
    assert_eq!(acl(&world, "/app"), OPEN);
}

#[tokio::test(start_paused = true)]
async fn a_quota_is_set_as_the_superuser_and_nobody_else_can_change_it() {
    let world = World::default();
    world
        .servers
        .tree(|it| it.add(["/zookeeper/quota", "/a/b"]));
    world.zk("create zk").await.succeeded();
    let set = world.zk("znode quota set zk /a/b --count 9").await;
    set.succeeded();
    for path in ["/a", "/a/b", "/a/b/zookeeper_limits"] {
        let acl = acl(&world, &format!("/zookeeper/quota{path}"));
        assert_eq!(acl, "world:anyone:r", "{path}");
    }
    world.zk("znode quota rm zk /a/b").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn new_znodes_and_uploads_get_the_acl_of_their_parent() {
    let world = with_user().await;
    let directory = tempfile::tempdir().unwrap();
    std::fs::create_dir(directory.path().join("lang")).unwrap();
    std::fs::write(directory.path().join("lang/en"), "a").unwrap();
    let local = directory.path().display();
    for line in [
        "create zk /solr/key secret".to_owned(),
        "create zk /solr/a/b -p".to_owned(),
        format!("cp -r {local} zk:/solr/configs/books"),
    ] {
        let done = world.zk(&format!("znode {line} --login solr")).await;
        assert!(!done.succeeded().stderr.contains("warning"), "{done}");
    }
    for path in ["key", "a", "a/b", "configs", "configs/books/lang/en"] {
        assert_eq!(acl(&world, &format!("/solr/{path}")), acl(&world, "/solr"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_chroot_gets_the_acl_of_its_parent() {
    let world = with_user().await;
    let line = "connection-string zk --create-chroot --chroot";
    let done = world.zk(&format!("{line} /solr/a/b --login solr")).await;
    assert!(!done.succeeded().stderr.contains("everyone"), "{done}");
    for path in ["/solr/a", "/solr/a/b"] {
        assert_eq!(acl(&world, path), acl(&world, "/solr"));
    }
    let masked = "world:anyone:rc,digest:app:hash:rwcda";
    world.servers.tree(|it| it.protect("/masked", masked));
    let refused = world.zk(&format!("{line} /masked/a")).await;
    assert_says(refused.failed(), "--acl");
}

#[tokio::test(start_paused = true)]
async fn an_acl_that_is_masked_or_lets_nobody_write_is_not_inherited() {
    let world = created("").await;
    for (parent, acl) in [
        ("/masked", "world:anyone:rc,digest:app:hash:rwcda"),
        ("/fixed", "world:anyone:rc"),
        ("/hidden", "world:anyone:wc"),
    ] {
        world.servers.tree(|it| it.protect(parent, acl));
        let line = format!("znode create zk {parent}/a");
        assert_says(world.zk(&line).await.failed(), "--acl");
        let line = format!("{line} --acl world:anyone:r");
        world.zk(&line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn nobody_else_can_delete_the_empty_path_of_a_user() {
    let world = with_user().await;
    let children = world.servers.tree(|it| it.znode("/solr").children.clone());
    assert_eq!(Vec::from_iter(children), ["kubectl-zk-placeholder"]);
    assert_eq!(
        acl(&world, "/solr/kubectl-zk-placeholder"),
        acl(&world, "/solr")
    );
}

#[tokio::test(start_paused = true)]
async fn check_warns_of_open_znodes_below_the_path_of_a_user() {
    let world = with_user().await;
    let check = async || world.zk("check zk").await;
    assert!(!check().await.stdout.contains("/solr/"));
    world
        .servers
        .tree(|it| it.add(["/solr/live/a", "/other/b"]));
    assert_says(&check().await, "may read or change /solr/live,");
    let fix = "znode acl set zk /solr/live auth::cdrwa -r --login solr";
    assert_says(&check().await, fix);
    world.zk(&format!("{fix} --yes")).await.succeeded();
    assert!(!check().await.stdout.contains("/solr/"));
}
