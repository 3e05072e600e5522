//! The help texts of the verbs that create, change and delete ensembles.

use crate::help::own;

#[test]
#[expect(clippy::too_many_lines, reason = "a help text is as long as it is")]
fn of_create() {
    insta::assert_snapshot!(own("create"), @r#"
    exit 0
    --- stdout
    Create an ensemble, and wait until its servers report a quorum

    Safe to run again: it completes a partial ensemble and leaves a complete one unchanged. If the flags
    differ from the ensemble's settings, it fails and lists the differences. With only a name, it keeps
    the current settings. Disks retained from a deleted ensemble of the same name are reused with their
    data, and with the settings that the flags omit.

    Usage: kubectl zk create [OPTIONS] <NAME>

    Arguments:
      <NAME>  Name of the ensemble

    Options:
          --replicas <N>                    Number of voting servers, 1 to 9, preferably odd [default:
                                            3]
          --image <IMAGE>                   Container image: the official `zookeeper` or a compatible
                                            one [default: docker.io/library/zookeeper:3.9.7]
          --storage <SIZE>                  Size of each server's disk [default: 8Gi]
          --storage-class <NAME>            StorageClass of the disks [default: the cluster's default]
          --cpu <CPU>                       CPU request of each server, or 0 for none [default: 250m]
          --memory <SIZE>                   Memory request and limit of each server [default: 1Gi]
          --tls[=<MODE>]                    Serve clients over TLS: both (the default without a value)
                                            also serves plaintext clients, and only does not [default:
                                            off] [possible values: both, only, off]
          --dry-run[=<none|client|server>]  Only show what would be created: client (the default without
                                            a value) prints it, server validates it on the API server.
                                            With --from, both check the backup and print the steps
                                            [possible values: none, client, server]
      -h, --help                            Print help

    Server options:
          --observers <K>                 Number of additional, non-voting servers [default: 0]
          --ephemeral                     Use no persistent disks; the data is lost with the pods
          --deletion-protection[=<BOOL>]  Make `delete` refuse [default: false] [possible values: true,
                                          false]
          --config <KEY=VALUE>            Setting for zoo.cfg (can be repeated)
          --config-file <FILE>            File with zoo.cfg settings, or - for standard input; --config
                                          overrides it

    Security options:
          --tls-secret <NAME>      TLS Secret with the certificate for the client port, such as one of
                                   cert-manager
          --tls-name <HOST>        Additional DNS name or IP address for the certificate of the client
                                   port (can be repeated)
          --sasl[=<BOOL>]          Let the ensemble's users log in with SASL DIGEST-MD5 [possible
                                   values: true, false]
          --require-auth <SCHEME>  Close the sessions of clients that do not authenticate this way; sasl
                                   turns SASL on, unless you have your own JAAS file [default: none]
                                   [possible values: sasl, x509, none]

    Network options:
          --service-type <TYPE>
              Type of the client Service [default: internal to the cluster] [possible values: ClusterIP,
              NodePort, LoadBalancer]
          --service-annotation <KEY=VALUE>
              Annotation of the client Service, KEY=VALUE (can be repeated)
          --load-balancer-source-range <CIDR>
              Source range that may connect to the load balancer (can be repeated)
          --node-port <NAME=PORT>
              Fixed node port for the port client or client-tls (can be repeated)
          --external-traffic-policy <POLICY>
              Cluster, or Local to keep external clients' addresses [default: Local if address ranges
              are named, or else Cluster]
          --ip-family-policy <POLICY>
              SingleStack, PreferDualStack or RequireDualStack, for the client Service
          --network-policy[=<MODE>]
              Who may connect; only members reach the peer and election ports. namespace admits the
              clients of this namespace, open admits all, isolated leaves them to other policies, auto
              chooses, and true admits all but only to the client and metrics ports [default: auto]
              [possible values: auto, namespace, open, isolated, true, false]
          --allow-from <SOURCE>
              Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace,
              NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)
          --metrics[=<BOOL>]
              Serve Prometheus metrics, which slows writes down [default: false] [possible values: true,
              false]

    Pod options:
          --image-pull-policy <POLICY>  Image pull policy [default: chosen by Kubernetes] [possible
                                        values: Always, IfNotPresent, Never]
          --image-pull-secret <NAME>    Image pull Secret (can be repeated)
          --cpu-limit <CPU>             CPU limit of each server
          --log-level <LEVEL>           Log level of the servers: error, warn, info or debug [default:
                                        info]
          --run-as-user <UID|none>      User and group that own the data, or none to let the cluster
                                        choose [default: none on OpenShift, 1000 elsewhere]
          --shutdown-delay <DURATION>   Time that a terminating pod keeps refusing connections, so that
                                        kube-proxy can catch up [default: 5s]
          --service-account <NAME>      ServiceAccount of the pods; stored in the pod template
          --pod-template <FILE>         File with a partial Kubernetes pod template to add to the pods,
                                        or - for standard input

    JVM options:
          --heap <SIZE>        JVM heap size [default: 60 % of the memory]
          --jvm-flags <FLAGS>  Additional flags for the server's JVM

    Scheduling options:
          --anti-affinity <RULE>        Pod anti-affinity between the servers [default: preferred]
                                        [possible values: preferred, required, none]
          --topology-key <LABEL>        Topology key for the anti-affinity (can be repeated) [default:
                                        host and zone]
          --topology-spread <LABEL>     Topology key for spreading the servers evenly
          --node-selector <KEY=VALUE>   Label that a node must have, KEY=VALUE (can be repeated)
          --toleration <TAINT>          Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT,
                                        * or *:EFFECT (can be repeated)
          --priority-class <NAME>       PriorityClass of the pods
          --disruption-budget[=<BOOL>]  Create a PodDisruptionBudget; turn it off if another one selects
                                        the pods [default: true] [possible values: true, false]

    Label and annotation options:
          --label <KEY=VALUE>           Label of all objects except the pods, KEY=VALUE (can be
                                        repeated)
          --annotation <KEY=VALUE>      Annotation of all objects except the pods, KEY=VALUE (can be
                                        repeated)
          --pod-label <KEY=VALUE>       Label of the pods, KEY=VALUE (can be repeated)
          --pod-annotation <KEY=VALUE>  Annotation of the pods, KEY=VALUE (can be repeated)

    Backup options:
          --from <FILE>          Backup to take the data and settings from; flags override its settings.
                                 Also accepts s3://BUCKET/KEY, a server's data directory, an archive of
                                 one, a snapshot, or - for standard input. Also requires the permissions
                                 of `restore`, and fails if the ensemble is already complete
          --s3-endpoint <URL>    Endpoint for s3:// locations outside AWS [default: resolved as by the
                                 AWS tools]
          --decrypt-with <FILE>  File with the private age key of an encrypted backup, or - for standard
                                 input (can be repeated)
          --allow-inexact        Accept an inexact backup, which mixes older and newer znodes or may
                                 lack data

    Output options:
          --with-identity    With --dry-run=client, also print a fresh identity and any certificates and
                             passwords (Secrets)
          --no-headers       Do not print the table's headers
      -o, --output <FORMAT>  Output format for the created objects: yaml, json, name, jsonpath=…,
                             custom-columns=… [default: the ensemble's status]

    Other options:
          --discard-data        Discard the data of a deleted ensemble of the same name, and start over
          --force-conflicts     Take ownership of fields that other field managers own
          --wait                Wait until the quorum is verified (the default)
          --no-wait             Do not wait; run the command again, or `status`, to see the progress
          --timeout <DURATION>  Maximum time to wait [default: 5m]

    Examples:
      # Create three servers with a disk each
      kubectl zk create zk

      # Create five servers with 2 GiB of memory each and a specific StorageClass
      kubectl zk create zk --replicas 5 --memory 2Gi --storage-class fast

      # Create an ensemble with the data and settings of a backup
      kubectl zk create zk2 --from zk.tgz

      # Print the manifests without creating anything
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
    Change the number of voting servers, using dynamic reconfiguration: no acknowledged write is lost,
    and client disruption is minimal

    New servers copy the data before they vote. To scale down, the servers with the highest ids leave
    the ensemble and are then stopped, once the others run without them. Their disks are kept unless
    --delete-data is given. If interrupted, run the same command again to continue, or run it with the
    old number to go back.

    --replicas 0 stops the ensemble and keeps its data. A scale to its size starts it again.

    Usage: kubectl zk scale [OPTIONS] <NAME>

    Arguments:
      <NAME>  Name of the ensemble

    Options:
          --replicas <N>                    Number of voting servers, 1 to 9, preferably odd; 0 stops
                                            all servers
          --observers <K>                   Number of additional servers that serve clients but never
                                            vote [default: unchanged]
          --delete-data                     Delete the disks of removed servers, including disks
                                            retained earlier; their data is lost permanently
          --dry-run[=<none|client|server>]  Only show the steps that would be taken: client (the default
                                            without a value) only reads, server validates new objects on
                                            the API server [possible values: none, client, server]
      -h, --help                            Print help

    Output options:
          --no-headers       Do not print the table's headers
      -o, --output <FORMAT>  Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or
                             name. Prints the status by default

    Other options:
          --current-replicas <N>  Precondition: the current number of voting servers must match this
                                  value
          --force-conflicts       Take ownership of fields that other field managers own
          --timeout <DURATION>    Maximum time for the operation [default: 10m]

    Examples:
      # Show the steps without running them
      kubectl zk scale zk --replicas 5 --dry-run

      # Scale to five voters
      kubectl zk scale zk --replicas 5

      # Scale to three voters and two observers
      kubectl zk scale zk --replicas 3 --observers 2

      # Stop all servers, and keep their data
      kubectl zk scale zk --replicas 0

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_repair() {
    insta::assert_snapshot!(own("repair"), @r#"
    exit 0
    --- stdout
    Fix a lost quorum or inconsistent data or addresses

    With --addresses: a Service that was deleted and recreated has a new address. Servers learn it only
    when they restart, and then their member lists differ. Each such address is updated by a
    reconfiguration, one at a time.

    With --quorum: stops all servers, copies their data to this machine, and restarts the ensemble from
    the newest copy. Writes that reached only the lost servers are lost, so you must type the ensemble's
    name to confirm. Requires the permissions of create, restore, update and delete. If the servers of a
    new ensemble refuse the disks of an earlier one, it takes their UUID.

    With --data: saves each server's own tree as a backup, lists the znodes that differ, and prints the
    commands that keep one of the trees. It changes no znode, and exits with 1 if they differ.

    Usage: kubectl zk repair [OPTIONS] <--addresses|--quorum|--data> <NAME>

    Arguments:
      <NAME>  Name of the ensemble

    Options:
          --addresses                       Update member addresses that differ from those of their
                                            Services
          --quorum                          Recover a lost quorum from the remaining disks
          --data                            Save and compare the servers' trees, to choose the one to
                                            keep
          --lost <N,N>                      With --quorum, the servers whose disks are discarded without
                                            being read
          --dry-run[=<none|client|server>]  Only show the steps that would be taken, and change nothing
                                            [possible values: none, client, server]
      -h, --help                            Print help

    Backup options:
          --save-to <FOLDER>  Directory for a copy of the data, taken before it is replaced [default: .]

    Output options:
          --no-headers       Do not print the table's headers
      -o, --output <FORMAT>  Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or
                             name. Prints the status by default

    Other options:
          --confirm <NAME>      Name of the ensemble, to replace its data without a prompt
          --timeout <DURATION>  Maximum time for the operation [default: 5m]

    Examples:
      # Fix the address of a Service that was recreated
      kubectl zk repair zk --addresses

      # Recover after two of three disks are permanently lost
      kubectl zk repair zk --quorum --lost 2,3

      # Save and compare the trees of servers that disagree
      kubectl zk repair zk --data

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
      <NAME>  Name of the ensemble

    Options:
          --delete-data                     Also delete the disks, the identity and the history: the
                                            data is lost permanently
          --ignore-not-found                Succeed if the ensemble does not exist, or is already
                                            deleted
          --dry-run[=<none|client|server>]  Only show what would be deleted: client (the default without
                                            a value) only reads, server validates it on the API server
                                            [possible values: none, client, server]
          --wait                            Wait until the ensemble is deleted (the default)
          --no-wait                         Do not wait for the deletion
          --timeout <DURATION>              Maximum time to wait [default: 3m]
      -h, --help                            Print help

    Examples:
      # Show what would be deleted and what would be kept
      kubectl zk delete zk --dry-run=client

      # Delete an ensemble and keep its disks
      kubectl zk delete zk

      # Delete an ensemble and its data
      kubectl zk delete zk --delete-data

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}
