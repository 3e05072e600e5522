//! The printed Role suffices for an adoption, and the inherited names survive the other verbs.

use crate::adopt::adoption::Adoption;
use crate::adopt::adoption::assert_old_names_serve;
use crate::adopt::adoption::assert_taken_over;
use crate::adopt::helm;
use crate::harness::namespace::Namespace;

#[live_test(tier = full, area = adopt, minutes = 4)]
fn after_an_adoption_with_the_printed_role() {
    let namespace = Namespace::new("adopt-verbs");
    let source = helm::install(&namespace, 3, &["networkPolicy=true"]);
    let user = namespace.user_for("adopter", &["adopt"]);
    let mut adoption = Adoption::prepare(&source);
    adoption.kubeconfig = user.kubeconfig();
    adoption.complete();
    let [written, _] = adoption.verify("a Helm release, with the Role of `rbac adopt`", "seats");

    let (zk, folder) = (namespace.ensemble("zk"), tempfile::tempdir().unwrap());
    let folder = folder.path().display();
    for line in [
        "scale --replicas 1 --delete-data",
        "restart",
        &format!("backup -o {folder}/zk.tgz"),
        &format!("restore --from {folder}/zk.tgz --confirm zk --save-to {folder}"),
    ] {
        println!("{line}");
        zk.roll(line).ok();
        assert_taken_over(&source, &zk);
        assert_old_names_serve(&source, &written);
    }
    zk.roll("delete").ok();
    namespace.create("zk", &["--replicas=1"]);
    assert_old_names_serve(&source, &written);
}
