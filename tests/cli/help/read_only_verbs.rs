//! The help texts of the verbs that inspect and use ensembles.

use crate::help::own;

#[test]
fn of_connection_string() {
    insta::assert_snapshot!(own("connection-string"), @r#"
    exit 0
    --- stdout
    Print the connection string for clients

    Nothing else goes to stdout. Without --servers or --external, it names the Service of all servers,
    which answers inside the cluster and stays the same when servers come and go.

    Usage: kubectl zk connection-string [OPTIONS] <NAME>

    Arguments:
      <NAME>  The ensemble

    Options:
          --servers                  List every server by its own address: the members of the committed
                                     configuration
          --external                 Use the addresses outside the cluster: the load balancer's, or
                                     those of nodes
          --chroot <PATH>            The znode that clients use as their root
          --create-chroot            Create the missing nodes of the chroot; everyone may change them
          --cluster-domain <DOMAIN>  The cluster's domain, to append to the Services' names:
                                     cluster.local
          --for <FORM>               The format to print it in [possible values: kafka, solr,
                                     solr-operator, hbase, clickhouse, pinot, pulsar, patroni, druid,
                                     spring, curator, env, configmap, secret]
          --verify                   Open a session through every address first; print nothing if one
                                     fails
          --wait                     Wait until there is an external address, and with --verify until
                                     every address answers
          --timeout <DURATION>       How long to wait [default: 5m]
      -o, --output <FORMAT>          Output format: json, yaml, wide, name, jsonpath=…,
                                     custom-columns=…; only the string if not given
      -h, --help                     Print help

    Examples:
      # The Service of all servers
      kubectl zk connection-string zk

      # For Kafka, with a chroot, verified first
      kubectl zk connection-string zk --chroot /kafka --create-chroot --verify --for kafka

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_exec() {
    insta::assert_snapshot!(own("exec"), @r#"
    exit 0
    --- stdout
    Send four-letter words to the servers; prints a single answer as received, several under a heading
    each

    Words: ruok srvr stat mntr conf cons envi isro dump wchs wchc wchp dirs hash; srst and crst reset
    statistics.

    Usage: kubectl zk exec [OPTIONS] <NAME> <WORD>...

    Arguments:
      <NAME>     The ensemble
      <WORD>...  The words

    Options:
          --id <N>           Only the servers with these ids: 2, or 1,2
          --all              All servers, even for words that reset something
      -o, --output <FORMAT>  json, yaml: parsed if the format of the word's answer is known
      -h, --help             Print help

    Examples:
      # Ask every server for its state
      kubectl zk exec zk srvr

      # One server's metrics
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
      [NAME]  The ensemble; all in the namespace if not given

    Options:
      -A, --all-namespaces      All ensembles in all namespaces
      -l, --selector <LABELS>   Only ensembles whose objects match this label selector
          --sort-by <PATH>      Sort by the field at this path, such as .ageSeconds; by namespace and
                                name if not given
          --chunk-size <N>      How many objects to request from the API server at once; 0 for all
                                [default: 500]
      -o, --output <FORMAT>     Output format: table, wide, json, yaml, name, jsonpath=…,
                                jsonpath-file=…, custom-columns=…, custom-columns-file=…
          --no-headers          Do not print the header line
          --no-logs             Do not print what servers that do not serve logged last
      -w, --watch               Refresh every two seconds until Ctrl-C
          --exit-code           Exit with 3 if an ensemble is not healthy
          --fail-on <SEVERITY>  Exit with 3 if there is a finding of this severity or higher [possible
                                values: warning, critical]
          --wait[=<GOAL>]       Wait until the ensemble is healthy, has a quorum, or has all voters in
                                sync [possible values: healthy, quorum, synced]
          --timeout <DURATION>  How long to wait [default: 5m]
      -h, --help                Print help

    Examples:
      # One ensemble, server by server
      kubectl zk status zk

      # All ensembles in all namespaces
      kubectl zk status -A

      # The verdict, for a script
      kubectl zk status zk -o jsonpath='{.verdict}'

      # Wait until it has a quorum
      kubectl zk status zk --wait=quorum --timeout 60s

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}
