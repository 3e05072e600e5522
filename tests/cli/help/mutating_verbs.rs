//! The help texts of the verbs that create, change and delete ensembles.

use crate::help::own;

#[test]
#[expect(clippy::too_many_lines, reason = "a help text is as long as it is")]
fn of_create() {
    insta::assert_snapshot!(own("create"), @r#"
    exit 0
    --- stdout
    Create an ensemble, and wait until its servers report a quorum

    Safe to run again: it completes a partial ensemble and leaves a complete one as it is. If the flags
    ask for other settings than the ensemble has, it refuses and lists the differences. With only a
    name, it keeps the current settings. Disks kept from a deleted ensemble of this name are reused with
    their data.

    Usage: kubectl zk create [OPTIONS] <NAME>

    Arguments:
      <NAME>  The name of the ensemble

    Options:
          --replicas <N>
              How many servers vote, 1 to 9, preferably an odd number; 3 if not given
          --observers <K>
              How many additional servers observe, without a vote; 0 if not given
          --storage-class <NAME>
              StorageClass of the disks; the cluster's default if not given
          --ephemeral
              Keep the data in the pods only: it is lost with them
          --run-as-user <UID|none>
              User and group that own the data; none lets the cluster choose; if not given, none on
              OpenShift and 1000 elsewhere
          --image <IMAGE>
              The image: the official `zookeeper` or a compatible one; docker.io/library/zookeeper:3.9.7
              if not given
          --image-pull-policy <POLICY>
              When to pull the image; Kubernetes' default if not given [possible values: Always,
              IfNotPresent, Never]
          --image-pull-secret <NAME>
              Secret to pull the image with (can be repeated)
          --storage <SIZE>
              Size of each server's disk; 8Gi if not given
          --cpu <CPU>
              CPU request of each server
          --cpu-limit <CPU>
              CPU limit of each server
          --memory <SIZE>
              Memory request and limit of each server; 1Gi if not given
          --heap <SIZE>
              Java's heap; 60 % of the memory if not given
          --jvm-flags <FLAGS>
              Additional flags for the server's JVM
          --config <KEY=VALUE>
              A setting of zoo.cfg, KEY=VALUE (can be repeated)
          --config-file <FILE>
              A file with settings of zoo.cfg, - for standard input; --config overrides it
          --service-type <TYPE>
              How clients reach it; only inside the cluster if not given [possible values: ClusterIP,
              NodePort, LoadBalancer]
          --service-annotation <KEY=VALUE>
              Annotation of the client Service, KEY=VALUE (can be repeated)
          --load-balancer-source-range <CIDR>
              Addresses that the load balancer admits, a CIDR (can be repeated)
          --anti-affinity <RULE>
              Whether to keep servers apart; preferred if not given [possible values: preferred,
              required, none]
          --topology-key <LABEL>
              Topology label across which to keep servers apart (can be repeated); host and zone if not
              given
          --topology-spread <LABEL>
              Topology label across which to spread servers evenly
          --node-selector <KEY=VALUE>
              Label that a node must have, KEY=VALUE (can be repeated)
          --toleration <TAINT>
              Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, or * (can be repeated)
          --priority-class <NAME>
              PriorityClass of the pods
          --shutdown-delay <DURATION>
              How long a stopped server's pod refuses connections before it goes, so that kube-proxy can
              catch up; 5s if not given
          --label <KEY=VALUE>
              Label of all objects except the pods, KEY=VALUE (can be repeated)
          --annotation <KEY=VALUE>
              Annotation of the same objects, KEY=VALUE (can be repeated)
          --pod-label <KEY=VALUE>
              Label of the pods, KEY=VALUE (can be repeated)
          --pod-annotation <KEY=VALUE>
              Annotation of the pods, KEY=VALUE (can be repeated)
          --pod-template <FILE>
              A file with additions to the pods, as part of a Kubernetes pod template; - for standard
              input
          --service-account <NAME>
              ServiceAccount of the pods; kept as a part of the pod template
          --network-policy[=<true|false>]
              Let only members reach the peer and election ports [possible values: true, false]
          --from <FILE>
              Start with the data of this backup, and with its settings unless flags say otherwise; also
              s3://BUCKET/KEY, a server's data directory, an archive of either, a snapshot, or - for
              standard input. Needs the rights of `restore`, too, and refuses an ensemble that is
              complete
          --s3-endpoint <URL>
              The URL of the server for s3://, if it is not AWS; as the AWS tools find it if not given
          --allow-inexact
              Accept a backup that is not exact: it mixes older and newer znodes, or may lack data
          --discard-data
              Throw away the data of a deleted ensemble of this name, and start over
          --dry-run[=<none|client|server>]
              Only show what would be created: client (the default without a value) prints it, server
              has the API server check it [possible values: none, client, server]
          --with-identity
              With --dry-run=client, also print a fresh identity (a Secret)
          --force-conflicts
              Take over fields of objects that other managers own
      -o, --output <FORMAT>
              Output format for what was created: yaml, json, name, jsonpath=…, custom-columns=…; the
              status if not given
          --wait
              Wait until the quorum is verified (the default)
          --no-wait
              Do not wait: the next run, or status, shows the progress
          --timeout <DURATION>
              How long to wait [default: 5m]
      -h, --help
              Print help

    Examples:
      # Three servers with a disk each
      kubectl zk create zk

      # Five servers with 2 GiB each, on disks of a class
      kubectl zk create zk --replicas 5 --memory 2Gi --storage 20Gi --storage-class fast

      # With the data and the settings of a backup
      kubectl zk create zk2 --from zk.tgz

      # The manifests, without creating anything
      kubectl zk create zk --dry-run=client -o yaml

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_scale() {
    insta::assert_snapshot!(own("scale"), @r#"
    exit 0
    --- stdout
    Change how many servers vote, by reconfiguration: no acknowledged write is lost, and clients hardly
    notice

    New servers copy the data before they vote. To scale down, the servers with the highest ids leave
    the ensemble and are then stopped, once the others run without them. Their disks are kept unless
    --delete-data is given. If interrupted, run the same command again to continue, or run it with the
    old number to go back.

    Usage: kubectl zk scale [OPTIONS] <NAME>

    Arguments:
      <NAME>  The ensemble

    Options:
          --replicas <N>                    How many servers vote, 1 to 9, preferably an odd number
          --observers <K>                   How many additional servers observe: they serve clients and
                                            never vote; as many as now if not given
          --current-replicas <N>            Only if exactly this many servers vote now
          --delete-data                     Delete the disks of servers that are no longer wanted,
                                            including those kept from before: their data is lost
                                            permanently
          --dry-run[=<none|client|server>]  Only show the steps that would be taken: client (the default
                                            without a value) only looks, server has the API server check
                                            new objects [possible values: none, client, server]
          --force-conflicts                 Take over fields of objects that other managers own
      -o, --output <FORMAT>                 Output format: the status if not given; json, yaml,
                                            jsonpath=…, custom-columns=… for the steps, or name
          --timeout <DURATION>              How long it may take [default: 10m]
      -h, --help                            Print help

    Examples:
      # The steps, without doing them
      kubectl zk scale zk --replicas 5 --dry-run

      # Five voters
      kubectl zk scale zk --replicas 5

      # Three voters and two observers
      kubectl zk scale zk --replicas 3 --observers 2

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_repair() {
    insta::assert_snapshot!(own("repair"), @r#"
    exit 0
    --- stdout
    Fix a lost quorum or the addresses in the member list

    With --addresses: a Service that was deleted and recreated has a new address. Servers learn it only
    when they restart, and then their member lists differ. Each such address is updated by a
    reconfiguration, one at a time.

    With --quorum: stops all servers, copies their data to this machine, and starts the ensemble again
    with the newest. Writes that reached only the lost servers are lost, so you must type the ensemble's
    name. Needs the rights of create, restore, update and delete.

    Usage: kubectl zk repair [OPTIONS] <--addresses|--quorum> <NAME>

    Arguments:
      <NAME>  The ensemble

    Options:
          --addresses                       Update addresses that differ from the Services'
          --quorum                          Start an ensemble without a quorum again, from the disks
                                            that are left
          --lost <N,N>                      With --quorum, the servers whose disks are given up unread
          --confirm <NAME>                  Replace the ensemble's data without a question: its name
                                            once more
          --save-to <FOLDER>                Where its data is copied before it is replaced [default: .]
          --dry-run[=<none|client|server>]  Only show the steps that would be taken, and change nothing;
                                            not with --quorum [possible values: none, client, server]
      -o, --output <FORMAT>                 Output format: the status if not given; json, yaml,
                                            jsonpath=…, custom-columns=… for the steps, or name
          --timeout <DURATION>              How long it may take [default: 5m]
      -h, --help                            Print help

    Examples:
      # Fix the address of a Service that was recreated
      kubectl zk repair zk --addresses

      # Continue with what is left, after two of three disks are lost for good
      kubectl zk repair zk --quorum --lost 2,3

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_delete() {
    insta::assert_snapshot!(own("delete"), @r#"
    exit 0
    --- stdout
    Delete an ensemble; its disks and identity are kept unless --delete-data is given

    `create` with the same name reuses the kept disks and their data.

    Usage: kubectl zk delete [OPTIONS] <NAME>

    Arguments:
      <NAME>  The ensemble

    Options:
          --delete-data                     Also delete the disks and the identity: the data is lost
                                            permanently
          --dry-run[=<none|client|server>]  Only show what would be deleted: client (the default without
                                            a value) only looks, server has the API server check it
                                            [possible values: none, client, server]
          --wait                            Wait until it is gone (the default)
          --no-wait                         Do not wait until it is gone
          --timeout <DURATION>              How long to wait [default: 3m]
      -h, --help                            Print help

    Examples:
      # What would be deleted, and what kept
      kubectl zk delete zk --dry-run=client

      # Delete it; its disks are kept
      kubectl zk delete zk

      # Delete it with its data
      kubectl zk delete zk --delete-data

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}
