//! Invalid names of ensembles, namespaces and other objects.

use crate::bad_input::refused;

#[tokio::test(start_paused = true)]
async fn names() {
    refused(&[
        ("create", "error: exactly one NAME is required, got 0\nhint: see kubectl zk create --help"),
        ("create ''", r#"error: "" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create Zk", r#"error: "Zk" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create 1zk", r#"error: "1zk" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create zk-", r#"error: "zk-" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create z_k", r#"error: "z_k" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create zk.prod", r#"error: "zk.prod" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create ž", r#"error: "ž" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create 'zk;reboot'", r#"error: "zk;reboot" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("create aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", r#"error: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" has 43 characters, but an ensemble's name may have at most 42 (Kubernetes limits the names derived from it)"#),
        ("create zk 3", "error: unexpected argument \"3\"\nhint: did you mean --replicas 3?"),
        ("status Zk", r#"error: "Zk" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("status a b", "error: unexpected argument \"b\"\nhint: see kubectl zk status --help"),
        ("delete", "error: exactly one NAME is required, got 0\nhint: see kubectl zk delete --help"),
        ("delete ../zk", r#"error: "../zk" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("delete zk zk2", "error: unexpected argument \"zk2\"\nhint: see kubectl zk delete --help"),
        ("exec", "error: NAME and WORD are required\nhint: see kubectl zk exec --help"),
        ("exec zk", "error: at least one WORD is required, got 0\nhint: see kubectl zk exec --help"),
        ("exec Zk ruok", r#"error: "Zk" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'"#),
        ("status -n Team", r#"error: invalid argument "Team" for "--namespace" flag: at most 63 lower-case letters, digits and '-', no '-' first or last"#),
        ("status -n a/b", r#"error: invalid argument "a/b" for "--namespace" flag: at most 63 lower-case letters, digits and '-', no '-' first or last"#),
        ("status -n a.b", r#"error: invalid argument "a.b" for "--namespace" flag: at most 63 lower-case letters, digits and '-', no '-' first or last"#),
        ("create zk --storage-class a/b", r#"error: invalid argument "a/b" for "--storage-class" flag: an object name may contain only lower-case letters, digits, '-' and '.'"#),
        ("create zk --priority-class High", r#"error: invalid argument "High" for "--priority-class" flag: an object name may contain only lower-case letters, digits, '-' and '.'"#),
        ("create zk --image-pull-secret a_b", r#"error: invalid argument "a_b" for "--image-pull-secret" flag: an object name may contain only lower-case letters, digits, '-' and '.'"#),
        ("create zk --image ''", "error: \"\" is not a valid image name\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image 'a b'", "error: \"a b\" is not a valid image name\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image Zookeeper:3.9", "error: \"Zookeeper:3.9\" is not a valid image name\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image zookeeper@sha256:abc", "error: \"zookeeper@sha256:abc\" is not a valid image name\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image zookeeper:3.7.2", "error: ZooKeeper 3.7.2 is too old: its release line gets no more fixes, and has known defects that lose data and were fixed later\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image zookeeper:3.7-temurin", "error: ZooKeeper 3.7 is too old: its release line gets no more fixes, and has known defects that lose data and were fixed later\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
        ("create zk --image Zookeeper", "error: \"Zookeeper\" is not a valid image name\nhint: for example --image docker.io/library/zookeeper:3.9.7"),
    ])
    .await;
}
