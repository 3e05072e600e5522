//! The help texts: of the plugin, and of the verbs that touch no ensemble.

mod mutating_verbs;
mod read_only_verbs;

use crate::subprocess::run;
use crate::subprocess::zk;

/// Returns a verb's help, and asserts that `--help` and `help VERB` agree.
fn own(verb: &str) -> String {
    let text = run(&[verb, "--help"]);
    assert_eq!(run(&["help", verb]), text);
    text
}

#[test]
fn the_short_help_of_every_verb_fits_two_screens() {
    let mut too_long = Vec::new();
    for verb in kubectl_zk::testing::command().get_subcommands() {
        let name = verb.get_name();
        let output = zk(&[name, "-h"]).env("COLUMNS", "80").output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        assert!(name == "options" || text.contains("\nExamples:"), "{text}");
        if let lines @ 49.. = text.lines().count() {
            too_long.push(format!("{name}: {lines}"));
        }
    }
    assert_eq!(too_long, [""; 0]);
}

#[test]
fn the_short_help_has_the_common_flags_and_points_to_the_others() {
    let (short, long) = (run(&["create", "-h"]), own("create"));
    assert!(short.contains("--tls[") && !short.contains("--allow-inexact"));
    assert!(short.contains("kubectl zk create --help"), "{short}");
    assert!(short.contains("\nCreate an ensemble\n"), "{short}");
    assert!(long.contains("\nCreate an ensemble, and wait"), "{long}");
    let places = [
        "--tls[",
        "Security options:",
        "Backup options:",
        "--allow-inexact",
    ];
    assert!(
        places.map(|it| long.find(it).unwrap()).is_sorted(),
        "{long}"
    );
}

#[test]
fn of_the_plugin() {
    insta::assert_snapshot!(run(&["-h"]), @r#"
    exit 0
    --- stdout
    Create and run Apache ZooKeeper ensembles on Kubernetes

    Management commands:
      create              Create an ensemble
      apply               Create or change an ensemble so that it matches a file
      scale               Change the number of voting servers
      update              Update an ensemble
      restart             Restart the servers one at a time
      replace             Replace a server whose disk or node is gone
      repair              Fix a lost quorum or inconsistent data or addresses
      restore             Restore a backup
      clone               Copy an ensemble's data and settings to a new ensemble
      adopt               Take over another tool's ensemble while its clients keep writing
      tls                 Show and rotate an ensemble's certificates
      user                Manage the logins of an ensemble's clients
      delete              Delete an ensemble

    Inspection and client commands:
      status              Show the health of ensembles
      check               Check an ensemble
      logs                Print the logs of all servers
      top                 Show the current load
      connection-string   Print the connection string for clients
      port-forward        Give an ensemble an address on this machine
      exec                Send four-letter words to the servers
      znode               Read and change znodes
      shell               Read and change znodes in one session
      history             List the commands that changed an ensemble
      report              Collect diagnostics for troubleshooting
      export              Print an ensemble as a file for `apply -f`
      backup              Back up all data of an ensemble to one file
      diff                Compare an ensemble's objects with its desired state
      monitoring          Print alerts and a dashboard

    Other commands:
      rbac                Print the Role that verbs need
      version             Print the versions of the plugin and of the API server
      completion          Set up tab completion for `kubectl zk`
      options             Print the flags that every verb accepts

    Examples:
      # Create an ensemble of three servers, and wait for its quorum
      kubectl zk create zk

      # Show its health, its problems and how to fix them
      kubectl zk status zk

      # Send a four-letter word to each of its servers
      kubectl zk exec zk srvr

    Usage:
      kubectl zk VERB [NAME] [flags]

    Use "kubectl zk VERB --help" for more information about a verb.
    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

/// Without arguments the plugin prints its help, as kubectl does.
#[test]
fn no_arguments_print_the_help() {
    let help = run(&["--help"]);
    for words in [&[][..], &["-h"], &["help"]] {
        assert_eq!(run(words), help, "{words:?}");
    }
}

#[test]
fn of_every_verb() {
    insta::assert_snapshot!(run(&["options"]), @r"
    exit 0
    --- stdout
    The following options can be passed to any command:

          --kubeconfig <FILE>             Path to the kubeconfig file
          --context <NAME>                The kubeconfig context to use
          --cluster <NAME>                The kubeconfig cluster to use
          --user <NAME>                   The kubeconfig user to use
      -n, --namespace <NAME>              Namespace to use
      -s, --server <URL>                  Address and port of the API server
          --token <TOKEN>                 Bearer token for the API server
          --as <USER>                     User to impersonate
          --as-group <GROUP>              Group to impersonate (can be repeated)
          --as-uid <UID>                  UID to impersonate
          --as-user-extra <KEY=VALUE>     Extra attribute to impersonate, KEY=VALUE (can be repeated)
          --certificate-authority <FILE>  File with the certificate authorities for the API server
          --client-certificate <FILE>     Client certificate file
          --client-key <FILE>             Client key file
          --tls-server-name <NAME>        Server name to expect in the API server's certificate
          --insecure-skip-tls-verify      Do not check the API server's certificate
          --request-timeout <DURATION>    Timeout of a single request to the API server; 0 for no limit
          --probe-timeout <DURATION>      Time to wait for each server's response [default: 3s; longer
                                          if the API server is slow]
          --admin-port <PORT>             Port of the servers' AdminServer [default: detected from their
                                          pods, or 8080]
          --disable-compression           Do not request compressed responses
      -v, --v <LEVEL>                     Log level: 1 for every change of progress, 6 for a line per
                                          API request, 8 for details
          --color <WHEN>                  When to use colour: auto, always or never
      -q, --quiet                         Print only the requested output, warnings and errors
      -y, --yes                           Answer yes to all prompts
    --- stderr
    ");
}

#[test]
fn of_version() {
    insta::assert_snapshot!(own("version"), @r#"
    exit 0
    --- stdout
    Print the versions of the plugin and of the API server

    Usage: kubectl zk version [OPTIONS]

    Options:
          --client           Print only the plugin's version, without contacting a server
      -o, --output <FORMAT>  Output format: json, yaml [default: plain text]
      -h, --help             Print help

    Examples:
      # Print the version without contacting the API server
      kubectl zk version --client

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}

#[test]
fn of_rbac() {
    insta::assert_snapshot!(own("rbac"), @r#"
    exit 0
    --- stdout
    Print the Role that verbs need, and its binding, to pipe into `kubectl apply -f -`

    Without VERB, covers everything except adopt, apply, diff -f, znode history, backup --before, backup
    --schedule and restore --discard.

    Usage: kubectl zk rbac [OPTIONS] [VERB]...

    Arguments:
      [VERB]...  Verbs to grant permissions for [default: most; the output names the others]

    Options:
          --for <KIND> [NAME]  Subject of the binding: `user NAME`, `group NAME`, `serviceaccount NAME`
                               or `serviceaccount NAMESPACE:NAME`, or the same as KIND/NAME; without it,
                               no binding is printed
          --ensemble <NAME>    Where RBAC allows, restrict the Role to the servers, disks and identity
                               of this ensemble, which must have been made by `create`
          --name <ROLE>        Name of the Role [default: kubectl-zk followed by the verbs]
      -A, --all-namespaces     Grant the permissions in all namespaces, as `status -A` requires
          --no-headers         Do not print the table's headers
      -o, --output <FORMAT>    Output format: json, name, jsonpath=…, custom-columns=… [default: yaml]
      -h, --help               Print help

    Examples:
      # Grant a user the permissions for most verbs
      kubectl zk rbac --for user jane | kubectl apply -f -

      # Print the Role and binding that let a group run status and exec
      kubectl zk rbac status exec --for group oncall

    Use "kubectl zk options" for flags that every verb accepts.
    --- stderr
    "#);
}
