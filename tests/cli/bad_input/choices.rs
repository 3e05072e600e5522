//! Invalid enum values, and flags that exclude or require each other.

use crate::bad_input::refused;

#[tokio::test(start_paused = true)]
async fn one_of_several_values() {
    refused(&[
        ("create zk --image-pull-policy Alway", "error: invalid argument \"Alway\" for \"--image-pull-policy\" flag: must be one of Always, IfNotPresent, Never\nhint: did you mean Always?"),
        ("create zk --service-type nodeport", "error: invalid argument \"nodeport\" for \"--service-type\" flag: must be one of ClusterIP, NodePort, LoadBalancer\nhint: did you mean NodePort?"),
        ("create zk --anti-affinity maybe", r#"error: invalid argument "maybe" for "--anti-affinity" flag: must be one of preferred, required, none"#),
        ("create zk --dry-run=servr", "error: invalid argument \"servr\" for \"--dry-run\" flag: must be one of none, client, server\nhint: did you mean server?"),
        ("create zk --load-balancer-source-range 10.0.0.0", r#"error: invalid argument "10.0.0.0" for "--load-balancer-source-range" flag: expected a CIDR, such as 10.0.0.0/8"#),
        ("create zk --load-balancer-source-range 10.0.0.0/33", r#"error: invalid argument "10.0.0.0/33" for "--load-balancer-source-range" flag: expected a CIDR, such as 10.0.0.0/8"#),
        ("delete zk --dry-run=true", r#"error: invalid argument "true" for "--dry-run" flag: must be one of none, client, server"#),
        ("restart zk --dry-run=yes", r#"error: invalid argument "yes" for "--dry-run" flag: must be one of none, client, server"#),
        ("update zk --network-policy=on", "error: invalid argument \"on\" for \"--network-policy\" flag: must be one of auto, namespace, open, isolated, true, false"),
        ("update zk --unset imag", "error: invalid argument \"imag\" for \"--unset\" flag: must be one of image, image-pull-policy, image-pull-secret, cpu, cpu-limit, memory, heap, jvm-flags, log-level, config, tls-secret, tls-name, service-type, service-annotation, load-balancer-source-range, node-port, external-traffic-policy, ip-family-policy, allow-from, anti-affinity, topology-key, topology-spread, node-selector, toleration, priority-class, shutdown-delay, label, annotation, pod-label, pod-annotation, pod-template\nhint: did you mean image?"),
        ("update zk --unset storage-class", "error: invalid argument \"storage-class\" for \"--unset\" flag: must be one of image, image-pull-policy, image-pull-secret, cpu, cpu-limit, memory, heap, jvm-flags, log-level, config, tls-secret, tls-name, service-type, service-annotation, load-balancer-source-range, node-port, external-traffic-policy, ip-family-policy, allow-from, anti-affinity, topology-key, topology-spread, node-selector, toleration, priority-class, shutdown-delay, label, annotation, pod-label, pod-annotation, pod-template"),
        ("diff zk --unset cpus", "error: invalid argument \"cpus\" for \"--unset\" flag: must be one of image, image-pull-policy, image-pull-secret, cpu, cpu-limit, memory, heap, jvm-flags, log-level, config, tls-secret, tls-name, service-type, service-annotation, load-balancer-source-range, node-port, external-traffic-policy, ip-family-policy, allow-from, anti-affinity, topology-key, topology-spread, node-selector, toleration, priority-class, shutdown-delay, label, annotation, pod-label, pod-annotation, pod-template\nhint: did you mean cpu?"),
        ("diff zk --service-type nodeport", "error: invalid argument \"nodeport\" for \"--service-type\" flag: must be one of ClusterIP, NodePort, LoadBalancer\nhint: did you mean NodePort?"),
        ("status --color pink", r#"error: invalid argument "pink" for "--color" flag: must be one of auto, always, never"#),
    ])
    .await;
}

#[tokio::test(start_paused = true)]
async fn together() {
    refused(&[
        ("create zk --ephemeral --storage 1Gi", "error: --ephemeral cannot be used with --storage\nhint: see kubectl zk create --help"),
        ("create zk --ephemeral --storage-class fast", "error: --ephemeral cannot be used with --storage-class\nhint: see kubectl zk create --help"),
        ("create zk --load-balancer-source-range 10.0.0.0/8", "error: --load-balancer-source-range needs --service-type LoadBalancer"),
        ("create zk --with-identity", "error: --with-identity needs --dry-run=client"),
        ("create zk --with-identity --dry-run=server", "error: --with-identity needs --dry-run=client"),
        ("status zk -A", "error: NAME cannot be used with --all-namespaces\nhint: see kubectl zk status --help"),
        ("status zk -l a=b", "error: NAME cannot be used with --selector\nhint: see kubectl zk status --help"),
        ("status zk --sort-by .name", "error: NAME cannot be used with --sort-by\nhint: see kubectl zk status --help"),
        ("status zk --chunk-size 5", "error: NAME cannot be used with --chunk-size\nhint: see kubectl zk status --help"),
        ("exec zk ruok --id 1 --all", "error: --id cannot be used with --all\nhint: see kubectl zk exec --help"),
        ("replace zk", "error: required flag --id not set\nhint: see kubectl zk replace --help"),
        ("update zk --replicas 5", "error: unknown flag: --replicas\nhint: to change the number of voters: kubectl zk scale NAME --replicas N"),
        ("update zk --storage-class fast", "error: required flag --replace-disks not set\nhint: a disk cannot change its class: add --replace-disks to move the servers to new disks, one at a time"),
        ("update zk --ephemeral", "error: unknown flag: --ephemeral\nhint: it is fixed at creation: create another ensemble under a different name"),
        ("update zk --run-as-user 5", "error: unknown flag: --run-as-user\nhint: it is fixed at creation: create another ensemble under a different name"),
        ("update zk --undo=true", "error: --undo takes no value, but was given \"true\"\nhint: see kubectl zk update --help"),
        ("diff zk --undo", "error: unknown flag: --undo\nhint: see kubectl zk diff --help"),
        ("diff zk --dry-run", "error: unknown flag: --dry-run\nhint: see kubectl zk diff --help"),
        ("restart zk 2", "error: unexpected argument \"2\"\nhint: did you mean --id 2?"),
        ("create zk --wait=false", "error: --wait takes no value, but was given \"false\"\nhint: did you mean --no-wait?"),
        ("status --no-headers=no", "error: --no-headers takes no value, but was given \"no\"\nhint: see kubectl zk status --help"),
    ])
    .await;
}
