//! The subjects and names that `rbac` accepts and rejects.

use kubectl_zk::testing::Exit;

use crate::fake::World;

/// The subject appears in the names of the printed objects.
#[tokio::test]
async fn names_and_holders() {
    let mut said = String::new();
    for words in [
        "--for user jane",
        "--for user/jane status",
        "--for=group/devs exec status",
        "--for user oidc:j/d@x.org exec",
        "delete --for serviceaccount robot",
        "create --for serviceaccount/ci:build",
        "create --name zoo --for user jane",
        "exec --ensemble zk",
        "-A --name zoo",
        "rbac create rbac",
    ] {
        let outcome = world_says(&format!("rbac {words} -n team -o name")).await;
        said += &[words, "\n", &outcome].concat();
    }
    insta::assert_snapshot!(said, @r#"
    --for user jane
    role.rbac.authorization.k8s.io/kubectl-zk
    rolebinding.rbac.authorization.k8s.io/kubectl-zk:user:jane
    --for user/jane status
    role.rbac.authorization.k8s.io/kubectl-zk-status
    rolebinding.rbac.authorization.k8s.io/kubectl-zk-status:user:jane
    --for=group/devs exec status
    role.rbac.authorization.k8s.io/kubectl-zk-status-exec
    rolebinding.rbac.authorization.k8s.io/kubectl-zk-status-exec:group:devs
    --for user oidc:j/d@x.org exec
    role.rbac.authorization.k8s.io/kubectl-zk-exec
    rolebinding.rbac.authorization.k8s.io/kubectl-zk-exec:user:oidc:j-d@x.org-389b0387ba219560
    delete --for serviceaccount robot
    role.rbac.authorization.k8s.io/kubectl-zk-delete
    rolebinding.rbac.authorization.k8s.io/kubectl-zk-delete:serviceaccount:team:robot
    create --for serviceaccount/ci:build
    role.rbac.authorization.k8s.io/kubectl-zk-create
    rolebinding.rbac.authorization.k8s.io/kubectl-zk-create:serviceaccount:ci:build
    create --name zoo --for user jane
    role.rbac.authorization.k8s.io/zoo
    rolebinding.rbac.authorization.k8s.io/zoo:user:jane
    exec --ensemble zk
    role.rbac.authorization.k8s.io/kubectl-zk-exec:zk
    -A --name zoo
    clusterrole.rbac.authorization.k8s.io/zoo
    rbac create rbac
    role.rbac.authorization.k8s.io/kubectl-zk-create
    "#);
}

async fn world_says(words: &str) -> String {
    let outcome = World::default().zk(words).await;
    outcome.succeeded().stdout.clone()
}

#[tokio::test]
async fn mistakes() {
    let mut said = String::new();
    for words in [
        "rbac stauts",
        "rbac backups",
        "rbac rbac",
        "rbac --for jane",
        "rbac --for user",
        "rbac --for robot jane",
        "rbac --for user/ exec",
        "rbac --for user/jane exce",
        "rbac --for serviceaccount a:b:c",
        "rbac --for serviceaccount Robot",
        "rbac --name a/b",
        "rbac -o wide",
    ] {
        let outcome = World::default().zk(&format!("{words} -n team")).await;
        assert_eq!(outcome.exit, Exit::Usage, "{words}: {outcome}");
        assert_eq!(outcome.stdout, "", "{words}");
        said += &[words, "\n", &outcome.stderr].concat();
    }
    insta::assert_snapshot!(said, @r#"
    rbac stauts
    error: unknown verb "stauts"
    hint: did you mean status?
    rbac backups
    error: unknown verb "backups"
    hint: did you mean backup?
    rbac rbac
    error: there is nothing to grant: rbac needs no rights
    rbac --for jane
    error: --for jane: unknown kind of subject
    hint: --for user NAME, --for group NAME, or --for serviceaccount [NAMESPACE:]NAME
    rbac --for user
    error: --for user: a name is missing
    hint: --for user NAME, --for group NAME, or --for serviceaccount [NAMESPACE:]NAME
    rbac --for robot jane
    error: --for robot: unknown kind of subject
    hint: --for user NAME, --for group NAME, or --for serviceaccount [NAMESPACE:]NAME
    rbac --for user/ exec
    error: --for user: a name is missing
    hint: --for user NAME, --for group NAME, or --for serviceaccount [NAMESPACE:]NAME
    rbac --for user/jane exce
    error: unknown verb "exce"
    hint: did you mean exec?
    rbac --for serviceaccount a:b:c
    error: "a:b:c" is not a ServiceAccount: use NAME or NAMESPACE:NAME
    rbac --for serviceaccount Robot
    error: "Robot" is not a ServiceAccount: use NAME or NAMESPACE:NAME
    rbac --name a/b
    error: --name "a/b" cannot name a Role: / and % are not allowed
    rbac -o wide
    error: unable to match a printer suitable for the output format "wide", allowed formats are: custom-columns,custom-columns-file,json,jsonpath,jsonpath-file,name,yaml
    "#);
}
