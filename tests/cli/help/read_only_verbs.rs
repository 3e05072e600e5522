//! The help texts of the verbs that inspect and use ensembles.

use crate::help::own;

#[test]
fn of_connection_string() {
    insta::assert_snapshot!(own("connection-string"), @r#"
    exit 0
    --- stdout
    Print the connection string for clients

    Only the string is written to stdout. Without --servers or --external, it names the client Service,
    which is reachable inside the cluster and does not change when servers are added or removed. If the
    ensemble has TLS, it names the TLS port.

    Usage: kubectl zk connection-string [OPTIONS] [NAME]

    Arguments:
      [NAME]  Name of the ensemble [default: the only one in the namespace]

    Options:
          --servers        List every server by its own address: the members of the committed
                           configuration
          --external       Use the external addresses of the load balancer or of the Kubernetes nodes
          --chroot <PATH>  The znode that clients use as their root
          --for <FORM>     Print it in this client's configuration format [possible values: kafka, solr,
                           solr-operator, hbase, clickhouse, pinot, pulsar, patroni, druid, spring,
                           flink, nifi, bookkeeper, curator, java, jaas, flink-jaas, env, configmap,
                           secret]
          --verify         Open a session through every address first, and check its certificate; print
                           nothing if one fails
          --login <USER>   Add the settings that log the client in as this user
      -h, --help           Print help

    Security options:
          --plaintext         Use the plaintext port of an ensemble with --tls=both
          --tls-dir <DIR>     Directory in which the client finds the files of "tls client" [default:
                              /etc/zookeeper/tls]
          --jaas-file <PATH>  Path at which a Java client finds the output of --for jaas [default:
                              /etc/zookeeper/jaas.conf]
          --show-password     Print the user's password instead of a reference to it

    Network options:
          --cluster-domain <DOMAIN>  The cluster's domain, to append to the Services' names:
                                     cluster.local

    Output options:
          --no-headers       Do not print the table's headers
      -o, --output <FORMAT>  Output format: json, yaml, wide, name, jsonpath=…, custom-columns=…
                             [default: only the string]

    Other options:
          --create-chroot                   Create the missing znodes of the chroot: open to everyone at
                                            the top, else with the parent's ACL
          --dry-run[=<none|client|server>]  Only show what --create-chroot or --secret-namespace would
                                            write [possible values: none, client, server]
          --secret-namespace <NAMESPACE>    Store it as a Secret in this namespace, with the password of
                                            --login, instead of printing it
          --wait                            Wait until there is an external address, and with --verify
                                            until every address answers
          --timeout <DURATION>              Maximum time to wait [default: 5m]

    Examples:
      # Print the address of the client Service
      kubectl zk connection-string zk

      # Create a chroot, verify the connection and print the setting for Kafka
      kubectl zk connection-string zk --chroot /kafka --create-chroot --verify --for kafka

      # Print Kafka's settings for TLS and a login
      kubectl zk connection-string zk --for kafka --login kafka --tls-dir /etc/kafka/zk

      # Give an application's namespace a Secret with its address and login
      kubectl zk connection-string zk --login shop --chroot /shop --secret-namespace shop

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_exec() {
    insta::assert_snapshot!(own("exec"), @r#"
    exit 0
    --- stdout
    Send four-letter words to the servers; a single response is printed verbatim, and multiple responses
    each get a heading

    Words: ruok srvr stat mntr conf cons envi isro dump wchs wchc wchp dirs hash; srst and crst reset
    statistics.

    Usage: kubectl zk exec [OPTIONS] <NAME> <WORD>...

    Arguments:
      <NAME>     Name of the ensemble
      <WORD>...  Four-letter words to send

    Options:
          --id <N>                          Only the servers with these ids: 2, or 1,2
          --all                             Send to all servers, even words that reset statistics
          --dry-run[=<none|client|server>]  Only show which words would go to which servers, and send
                                            none [possible values: none, client, server]
      -o, --output <FORMAT>                 Output format: json, yaml; responses in a known format are
                                            parsed
      -h, --help                            Print help

    Examples:
      # Ask every server for its state
      kubectl zk exec zk srvr

      # Print one server's metrics
      kubectl zk exec zk mntr --id 2

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_status() {
    insta::assert_snapshot!(own("status"), @r#"
    exit 0
    --- stdout
    Show the health of ensembles: the verdict, the servers, the problems and how to fix them

    Without NAME, prints a row for every ensemble in the namespace.

    Usage: kubectl zk status [OPTIONS] [NAME]

    Arguments:
      [NAME]  Name of the ensemble [default: all in the namespace]

    Options:
      -A, --all-namespaces     List ensembles in all namespaces
      -l, --selector <LABELS>  Only ensembles whose objects match this label selector
      -o, --output <FORMAT>    Output format: table, wide, json, yaml, name, jsonpath=…,
                               jsonpath-file=…, custom-columns=…, custom-columns-file=…
      -w, --watch              Refresh every two seconds until Ctrl-C
          --exit-code          Exit with 3 if an ensemble is not healthy
          --wait[=<GOAL>]      Wait until the ensemble is healthy, has a quorum, or has all voters in
                               sync [possible values: healthy, quorum, synced]
      -h, --help               Print help

    Output options:
          --sort-by <PATH>  Sort by the field at this path, such as .ageSeconds [default: by namespace
                            and name]
          --no-headers      Do not print the table's headers

    Other options:
          --chunk-size <N>      Number of objects to request from the API server at once; 0 for all
                                [default: 500]
          --no-logs             Do not print the last log lines of servers that are not serving
          --fail-on <SEVERITY>  Exit with 3 if there is a finding of this severity or higher [possible
                                values: warning, critical]
          --timeout <DURATION>  Maximum time to wait [default: 5m]

    Examples:
      # Show each server of one ensemble
      kubectl zk status zk

      # List ensembles in all namespaces
      kubectl zk status -A

      # Print only the verdict, for a script
      kubectl zk status zk -o jsonpath='{.verdict}'

      # Wait until the ensemble has a quorum
      kubectl zk status zk --wait=quorum --timeout 60s

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}
