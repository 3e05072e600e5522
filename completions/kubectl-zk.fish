# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_kubectl_zk_global_optspecs
    string join \n kubeconfig= context= cluster= user= n/namespace= s/server= token= as= as-group= as-uid= as-user-extra= certificate-authority= client-certificate= client-key= tls-server-name= insecure-skip-tls-verify request-timeout= probe-timeout= admin-port= disable-compression cache-dir= v/v= color= q/quiet y/yes h/help V/version
end

function __fish_kubectl_zk_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_kubectl_zk_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_kubectl_zk_using_subcommand
    set -l cmd (__fish_kubectl_zk_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -s V -l version -d 'Print version'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "create" -d 'Create an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "apply" -d 'Create or change an ensemble so that it matches a file'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "status" -d 'Show the health of ensembles'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "check" -d 'Check an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "exec" -d 'Send four-letter words to the servers'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "znode" -d 'Read and change znodes'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "shell" -d 'Read and change znodes in one session'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "logs" -d 'Print the logs of all servers'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "top" -d 'Show the current load'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "monitoring" -d 'Print alerts and a dashboard'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "history" -d 'List the commands that changed an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "report" -d 'Collect diagnostics for troubleshooting'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "export" -d 'Print an ensemble as a file for `apply -f`'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "backup" -d 'Back up all data of an ensemble to one file'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "scale" -d 'Change the number of voting servers'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "restart" -d 'Restart the servers one at a time'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "update" -d 'Update an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "diff" -d 'Compare an ensemble\'s objects with its desired state'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "replace" -d 'Replace a server whose disk or node is gone'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "repair" -d 'Fix a lost quorum or inconsistent data or addresses'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "restore" -d 'Restore a backup'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "clone" -d 'Copy an ensemble\'s data and settings to a new ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "adopt" -d 'Take over another tool\'s ensemble while its clients keep writing'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "tls" -d 'Show and rotate an ensemble\'s certificates'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "user" -d 'Manage the logins of an ensemble\'s clients'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "delete" -d 'Delete an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "connection-string" -d 'Print the connection string for clients'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "port-forward" -d 'Give an ensemble an address on this machine'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "rbac" -d 'Print the Role that verbs need'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "version" -d 'Print the versions of the plugin and of the API server'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "completion" -d 'Set up tab completion for `kubectl zk`'
complete -c kubectl-zk -n "__fish_kubectl_zk_needs_command" -f -a "options" -d 'Print the flags that every verb accepts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l replicas -d 'Number of voting servers, 1 to 9, preferably odd [default: 3]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l observers -d 'Number of additional, non-voting servers [default: 0]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l image -d 'Container image: the official `zookeeper` or a compatible one [default: docker.io/library/zookeeper:3.9.7]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l image-pull-policy -d 'Image pull policy [default: chosen by Kubernetes]' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l storage -d 'Size of each server\'s disk [default: 8Gi]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l storage-class -d 'StorageClass of the disks [default: the cluster\'s default]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l deletion-protection -d 'Make `delete` refuse [default: false]' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l cpu -d 'CPU request of each server, or 0 for none [default: 250m]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l memory -d 'Memory request and limit of each server [default: 1Gi]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l heap -d 'JVM heap size [default: 60 % of the memory]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l log-level -d 'Log level of the servers: error, warn, info or debug [default: info]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not [default: off]' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file [default: none]' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l service-type -d 'Type of the client Service [default: internal to the cluster]' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses [default: Local if address ranges are named, or else Cluster]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports [default: auto]' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l metrics -d 'Serve Prometheus metrics, which slows writes down [default: false]' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l anti-affinity -d 'Pod anti-affinity between the servers [default: preferred]' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l topology-key -d 'Topology key for the anti-affinity (can be repeated) [default: host and zone]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods [default: true]' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l run-as-user -d 'User and group that own the data, or none to let the cluster choose [default: none on OpenShift, 1000 elsewhere]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up [default: 5s]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l from -d 'Backup to take the data and settings from; flags override its settings. Also accepts s3://BUCKET/KEY, a server\'s data directory, an archive of one, a snapshot, or - for standard input. Also requires the permissions of `restore`, and fails if the ensemble is already complete' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l dry-run -d 'Only show what would be created: client (the default without a value) prints it, server validates it on the API server. With --from, both check the backup and print the steps' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s o -l output -d 'Output format for the created objects: yaml, json, name, jsonpath=…, custom-columns=… [default: the ensemble\'s status]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l timeout -d 'Maximum time to wait' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l ephemeral -d 'Use no persistent disks; the data is lost with the pods'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l allow-inexact -d 'Accept an inexact backup, which mixes older and newer znodes or may lack data'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l discard-data -d 'Discard the data of a deleted ensemble of the same name, and start over'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l with-identity -d 'With --dry-run=client, also print a fresh identity and any certificates and passwords (Secrets)'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l force-conflicts -d 'Take ownership of fields that other field managers own'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l wait -d 'Wait until the quorum is verified (the default)'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l no-wait -d 'Do not wait; run the command again, or `status`, to see the progress'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand create" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s f -l filename -d 'Ensemble file, directory of such files, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l delete-users -d 'Allow deleting the users that the file does not list, or only the named ones' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l weaken-security -d 'Allow weakening TLS, logins, backups or the NetworkPolicy, or only one object, such as tls, backup, user/NAME or allowFrom/NAMESPACE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l force -d 'Continue even if connected clients are cut off, or the data is too large or cannot be examined, and do not try a new image first; with values, only if they name all settings that change (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l bootstrap -d 'Whether an ensemble that does not exist may be created without data; true allows it unless the file\'s backup destination has backups of it or cannot be read' -r -f -a "true\t''
false\t''
always\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l release -d 'Name of this deployment, such as a commit: wait for Secrets, revert an update with which no server serves, and let no retry or rollback reuse a consent [default: $KUBECTL_ZK_RELEASE]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l timeout -d 'Maximum time for each step, and for the wait for another command' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s R -l recursive -d 'Also read the subdirectories of a directory'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l replace-disks -d 'Allow replacing the disks whose class or size cannot be changed in place'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l force-conflicts -d 'Take ownership of fields that other field managers own'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l scheduled -d 'Run unattended: create no ensemble, keep the emergency changes that an unchanged file would undo, and fail on any critical finding'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand apply" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s l -l selector -d 'Only ensembles whose objects match this label selector' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l sort-by -d 'Sort by the field at this path, such as .ageSeconds [default: by namespace and name]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l chunk-size -d 'Number of objects to request from the API server at once; 0 for all' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s o -l output -d 'Output format: table, wide, json, yaml, name, jsonpath=…, jsonpath-file=…, custom-columns=…, custom-columns-file=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l fail-on -d 'Exit with 3 if there is a finding of this severity or higher' -r -f -a "warning\t'Warnings and critical findings'
critical\t'Critical findings only'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l wait -d 'Wait until the ensemble is healthy, has a quorum, or has all voters in sync' -r -f -a "healthy\t'The verdict is healthy'
quorum\t'A leader and a majority serve'
synced\t'All voters serve, in sync'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l timeout -d 'Maximum time to wait' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s A -l all-namespaces -d 'List ensembles in all namespaces'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l no-logs -d 'Do not print the last log lines of servers that are not serving'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s w -l watch -d 'Refresh every two seconds until Ctrl-C'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l exit-code -d 'Exit with 3 if an ensemble is not healthy'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand status" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l replicas -d 'Number of voting servers, 1 to 9, preferably odd' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l observers -d 'Number of additional, non-voting servers' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l image -d 'Container image: the official `zookeeper` or a compatible one' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l image-pull-policy -d 'Image pull policy' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l storage -d 'Size of each server\'s disk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l storage-class -d 'StorageClass of the disks' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l deletion-protection -d 'Make `delete` refuse' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l cpu -d 'CPU request of each server, or 0 for none' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l memory -d 'Memory request and limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l heap -d 'JVM heap size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l log-level -d 'Log level of the servers: error, warn, info or debug' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l service-type -d 'Type of the client Service' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l metrics -d 'Serve Prometheus metrics, which slows writes down' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l anti-affinity -d 'Pod anti-affinity between the servers' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l topology-key -d 'Topology key for the anti-affinity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l run-as-user -d 'User and group that own the data, or none to let the cluster choose' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s o -l output -d 'Output format: table, wide, json, yaml, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l fail-on -d 'Exit with 3 if there is a finding of this severity or higher' -r -f -a "warning\t'Warnings and critical findings'
critical\t'Critical findings only'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l pre -d 'Run the preflight checks of `create` without creating anything; accepts the flags of `create` that describe an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l df -d 'Run df and du in each server\'s pod, even if its data takes less than half of its disk; needs pods/exec'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l ephemeral -d 'Use no persistent disks; the data is lost with the pods'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l exit-code -d 'Exit with 3 if an ensemble is not healthy'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand check" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l id -d 'Only the servers with these ids: 2, or 1,2' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l dry-run -d 'Only show which words would go to which servers, and send none' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s o -l output -d 'Output format: json, yaml; responses in a known format are parsed' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l all -d 'Send to all servers, even words that reset statistics'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand exec" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "ls" -d 'List a znode\'s children, however many there are'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "tree" -d 'Draw a subtree'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "get" -d 'Print a znode\'s data: exact in a pipe, and escaped on a terminal'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "stat" -d 'Show a znode\'s metadata, and the pod that owns an ephemeral znode'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "create" -d 'Create a znode'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "set" -d 'Replace a znode\'s data'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "edit" -d 'Edit a znode\'s data, and write it back unless it changed meanwhile'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "rm" -d 'Delete a znode or a subtree, after showing it and asking'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "cp" -d 'Copy between znodes and files, or from one subtree to another'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "find" -d 'Find znodes by name, data, size, age, number of children or owner'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "du" -d 'Show the largest subtrees, values and child lists'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "watch" -d 'Print a line for each change, until interrupted'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "acl" -d 'Show, replace and audit ACLs'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "quota" -d 'Show quotas, and set or remove them as the superuser'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and not __fish_seen_subcommand_from ls tree get stat create set edit rm cp find du watch acl quota history" -f -a "history" -d 'List the logged changes in a subtree, to undo a deletion'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l depth -d 'Descend at most this many levels' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s o -l output -d 'Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l sort-by -d 'Sort in ascending order by this [default: the name]' -r -f -a "sequence\t'The number that ends a sequential znode\'s name, as for the holder of a lock'
created\t'The order of creation'
modified\t'The order of the last changes to the data'
size\t'The size of the data'
children\t'The number of children'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s R -l recursive -d 'List all descendants'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l depth -d 'Descend at most this many levels' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s o -l output -d 'Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from tree" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s o -l output -d 'Output format: json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from get" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s o -l output -d 'Output format: json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from stat" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s f -l filename -d 'Read the data from this file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l ttl -d 'Let ZooKeeper delete the znode once it is childless and unchanged for this long' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l acl -d 'ACL of the new znodes [default: the parent\'s, or world:anyone:cdrwa at the top level]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s o -l output -d 'Output format: json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l dry-run -d 'Only show what would change' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s p -l parents -d 'Create missing parents'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l sequential -d 'Append a sequence number to the name'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l container -d 'Create a container, which ZooKeeper deletes after its last child'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from create" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s f -l filename -d 'Read the data from this file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l version -d 'Write only if the data has this version' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s o -l output -d 'Output format: json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l dry-run -d 'Only show what would change' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l null -d 'Store null data'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l create -d 'Create the znode and its parents if they are missing'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from set" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l dry-run -d 'Only show what would change' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from edit" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l version -d 'Delete only if the data has this version' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l rate -d 'Delete at most this many znodes per second' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l dry-run -d 'Only show what would change' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s r -l recursive -d 'Delete all descendants too'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l ignore-not-found -d 'Succeed if the znode does not exist'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l exclude -d 'Skip what matches this shell pattern by name, or by its path in the source (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l acl -d 'ACL of the new znodes [default: the source\'s]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l dry-run -d 'Only show what would change' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s r -l recursive -d 'Copy a whole subtree or directory'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from cp" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l depth -d 'Descend at most this many levels' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s o -l output -d 'Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l name -d 'The last part of the path matches this shell pattern' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l data -d 'The data contains a match of this regular expression' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l min-size -d 'The data has at least this size, such as 100Ki' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l max-size -d 'The data has at most this size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l older-than -d 'The data has not changed for this long' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l newer-than -d 'The data has changed within this time' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l min-children -d 'The znode has at least this many children' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l max-children -d 'The znode has at most this many children' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l owner -d 'The znode is an ephemeral of this session (0x…) or pod ([NAMESPACE/]NAME)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l source -d 'Where to read the subtree' -r -f -a "auto\t'A snapshot for a very large subtree, and otherwise a walk'
walk\t'Read each znode through the client port'
snapshot\t'Copy all data from the leader, as backup does'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l ephemeral -d 'The znode is ephemeral'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from find" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l top -d 'Show only this many of the largest subtrees; 0 shows all [default: 20 in a table, otherwise all]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l source -d 'Where to read the subtree' -r -f -a "auto\t'A snapshot for a very large subtree, and otherwise a walk'
walk\t'Read each znode through the client port'
snapshot\t'Copy all data from the leader, as backup does'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s o -l output -d 'Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from du" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s o -l output -d 'Output format: json, with one object on each line' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s r -l recursive -d 'Watch all descendants too'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l data -d 'Read the data after each event, which may already be that of a later change'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from watch" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -f -a "get" -d 'Show a znode\'s ACL'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -f -a "set" -d 'Replace a znode\'s ACL'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from acl" -f -a "audit" -d 'List what anyone may change or delete, and ACLs that no client can satisfy'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -f -a "get" -d 'Show the quotas at, above and below a znode'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -f -a "set" -d 'Set the quota of a subtree; a limit that is not given stays as it is'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from quota" -f -a "rm" -d 'Remove the quota of a subtree'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l since -d 'List the changes since this time (2027-03-01T14:05:00Z), age (10m) or transaction (0x…) [default: one screen on a terminal, and otherwise all]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s o -l output -d 'Output format: json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand znode; and __fish_seen_subcommand_from history" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l login -d 'Log in as this user [default: anonymous]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l password-file -d 'Read the password from this file instead of the ensemble\'s Secret' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l auth-scheme -d 'Log in with this scheme only [default: digest, and SASL if the servers are known to have it]' -r -f -a "digest\t''
sasl\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l id -d 'Connect to this server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l superuser -d 'Log in as the superuser, to whom no ACL applies'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand shell" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l id -d 'Only the server with this id (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l since -d 'Only lines newer than this, such as 10m' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l tail -d 'Number of recent lines to print per server [default: all]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l grep -d 'Only lines that match this regular expression' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l level -d 'Only lines of this level or a more severe one' -r -f -a "error\t'Errors only'
warn\t'Warnings and errors'
info\t'Informational messages, warnings and errors'
debug\t'Debug messages and above'
trace\t'Everything'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s o -l output -d 'Output format: json, with one object per line' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s f -l follow -d 'Keep printing new lines until Ctrl-C'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s p -l previous -d 'Print the logs of the previous containers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand logs" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l by -d 'What the rows stand for' -r -f -a "server\t''
client\t''
path\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l interval -d 'Time between two samples' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l sort-by -d 'Sort by this column, such as latency or watches [default: servers by id, and otherwise the busiest first]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s o -l output -d 'Output format: table, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand top" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l for -d 'Print a plain file instead of the objects' -r -f -a "prometheus-rules\t'A rule file for Prometheus'
prometheus-scrape\t'A scrape configuration for Prometheus'
grafana\t'A dashboard for Grafana'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l label -d 'Add a label by which Prometheus selects the objects; can be repeated' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s o -l output -d 'Output format of the objects: json, name, jsonpath=…, custom-columns=… [default: yaml]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand monitoring" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s o -l output -d 'Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand history" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s o -l file -d 'Output file (a gzipped tar archive), directory, or - for standard output [default: NAME-report-TIME.tgz]' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand report" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s o -l output -d 'Output format: json or yaml' -r -f -a "json\t''
yaml\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand export" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s o -l file -d 'Output file (a compressed tar archive), directory, s3://BUCKET/FOLDER/, or - for standard output [default: NAME-backup-TIME.tgz]' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l compression -d 'Compression format [default: zstd if the file name ends in .zst, otherwise gzip]' -r -f -a "gzip\t''
zstd\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l encrypt-to -d 'Encrypt the backup to this public age key (age1…), and include the CAs, the users\' passwords and the client certificates (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l from -d 'Read from a server\'s data directory, or an archive of it, instead of from the leader; - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l before -d 'Recover the data as it was before this time (2027-03-01T14:05:00Z), age (10m) or transaction (0x…), from the transaction logs' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l keep -d 'Keep only the ensemble\'s newest N backups in the directory; with --schedule, defaults to 7 unless --keep-days is given' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l keep-days -d 'Keep only the backups of the last DAYS days in the directory; with --keep, a backup stays if either flag keeps it' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l timeout -d 'Maximum time for a server to send the data; without --before, the leader buffers client writes in memory meanwhile [default: 10m]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l schedule -d 'Schedule backups, in cron format: "0 3 * * *", @daily; none removes the schedule. An existing schedule keeps what the flags omit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l to -d 'Destination of scheduled backups: pvc/CLAIM, or s3://BUCKET/FOLDER/' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l image -d 'Image of the backup jobs, which must contain kubectl-zk; a new schedule needs it in a build from source [default: the schedule\'s custom image, or else this plugin version\'s image]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l s3-secret -d 'Secret that provides the backup jobs with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l ephemeral-storage -d 'Ephemeral storage of the backup jobs; a bucket needs twice the size of the data [default: the cluster\'s default]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l service-account-annotation -d 'Annotation of the backup jobs\' service account, such as their cloud identity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l unset -d 'Reset a flag of the schedule to its default (can be repeated)' -r -f -a "keep\t''
keep-days\t''
compression\t''
encrypt-to\t''
s3-endpoint\t''
s3-secret\t''
ephemeral-storage\t''
service-account-annotation\t''
timeout\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l dry-run -d 'Only show which backups would be written and deleted. With --schedule, print its objects, which server has the API server check first' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l find-newest -d 'Write the name of the ensemble\'s newest backup in the folder to this file, and take none' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l record -d 'Note the backup where `status` finds it, as the jobs of a schedule do'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -a "verify" -d 'Verify the integrity of a backup or of a server\'s data directory'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -a "show" -d 'Show the contents of a backup: its subtrees by size, or one znode'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -a "diff" -d 'Compare a backup with another, or with an ensemble'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and not __fish_seen_subcommand_from verify show diff schedule" -a "schedule" -d 'The earlier form of --schedule with --dry-run'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from verify" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s o -l output -d 'Output format: wide adds the counts, the ACL and the largest znodes and child lists; json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l children -d 'List the znode\'s children by size instead of printing its data'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l tree -d 'List the paths of the znode and all its descendants'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from show" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l timeout -d 'Maximum time for an ensemble to send its data' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from diff" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l at -d 'When, as in a crontab' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l claim -d 'The PersistentVolumeClaim that gets the backups' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l image -d 'An image that has kubectl-zk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l keep -d 'How many backups are kept [default: 7]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s o -l output -d 'Output format: json, name, jsonpath=…, custom-columns=… [default: yaml]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l replicas -d 'Number of voting servers, 1 to 9, preferably odd; 0 stops all servers' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l observers -d 'Number of additional servers that serve clients but never vote [default: unchanged]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l current-replicas -d 'Precondition: the current number of voting servers must match this value' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l dry-run -d 'Only show the steps that would be taken: client (the default without a value) only reads, server validates new objects on the API server' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l delete-data -d 'Delete the disks of removed servers, including disks retained earlier; their data is lost permanently'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l force-conflicts -d 'Take ownership of fields that other field managers own'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand scale" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l id -d 'Server to restart (can be repeated) [default: all]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restart" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l image -d 'Container image: the official `zookeeper` or a compatible one' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l image-pull-policy -d 'Image pull policy' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l storage -d 'Size of each server\'s disk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l deletion-protection -d 'Make `delete` refuse' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l cpu -d 'CPU request of each server, or 0 for none' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l memory -d 'Memory request and limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l heap -d 'JVM heap size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l log-level -d 'Log level of the servers: error, warn, info or debug' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l service-type -d 'Type of the client Service' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l metrics -d 'Serve Prometheus metrics, which slows writes down' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l anti-affinity -d 'Pod anti-affinity between the servers' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l topology-key -d 'Topology key for the anti-affinity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l storage-class -d 'StorageClass to move the disks to; requires --replace-disks' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l unset -d 'Reset a flag to its default (can be repeated)' -r -f -a "image\t'The plugin\'s default'
image-pull-policy\t'Kubernetes\' default'
image-pull-secret\t'None'
cpu\t'None'
cpu-limit\t'None'
memory\t'1Gi'
heap\t'60 % of the memory'
jvm-flags\t'None'
log-level\t'info'
config\t'The plugin\'s defaults'
tls-secret\t'The plugin\'s certificate'
tls-name\t'None'
service-type\t'Only inside the cluster'
service-annotation\t'None'
load-balancer-source-range\t'None'
node-port\t'Kubernetes\' choice'
external-traffic-policy\t'Cluster'
ip-family-policy\t'The Service keeps its families'
allow-from\t'None'
anti-affinity\t'Preferred'
topology-key\t'Host and zone'
topology-spread\t'None'
node-selector\t'None'
toleration\t'None'
priority-class\t'None'
shutdown-delay\t'5s'
label\t'None'
annotation\t'None'
pod-label\t'None'
pod-annotation\t'None'
pod-template\t'None'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l replace-disks -d 'Delete disks that cannot be changed in place, one at a time; each server copies the data to a new disk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l undo -d 'Roll back to the settings before the last update; the size is unchanged'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l force-conflicts -d 'Take ownership of fields that other field managers own'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l force -d 'Continue even if connected clients are cut off, or the data is too large or cannot be examined, and do not try a new image first'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand update" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s f -l filename -d 'Ensemble file, directory of such files, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l image -d 'Container image: the official `zookeeper` or a compatible one' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l image-pull-policy -d 'Image pull policy' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l storage -d 'Size of each server\'s disk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l deletion-protection -d 'Make `delete` refuse' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l cpu -d 'CPU request of each server, or 0 for none' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l memory -d 'Memory request and limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l heap -d 'JVM heap size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l log-level -d 'Log level of the servers: error, warn, info or debug' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l service-type -d 'Type of the client Service' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l metrics -d 'Serve Prometheus metrics, which slows writes down' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l anti-affinity -d 'Pod anti-affinity between the servers' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l topology-key -d 'Topology key for the anti-affinity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l storage-class -d 'StorageClass to move the disks to; requires --replace-disks' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l unset -d 'Reset a flag to its default (can be repeated)' -r -f -a "image\t'The plugin\'s default'
image-pull-policy\t'Kubernetes\' default'
image-pull-secret\t'None'
cpu\t'None'
cpu-limit\t'None'
memory\t'1Gi'
heap\t'60 % of the memory'
jvm-flags\t'None'
log-level\t'info'
config\t'The plugin\'s defaults'
tls-secret\t'The plugin\'s certificate'
tls-name\t'None'
service-type\t'Only inside the cluster'
service-annotation\t'None'
load-balancer-source-range\t'None'
node-port\t'Kubernetes\' choice'
external-traffic-policy\t'Cluster'
ip-family-policy\t'The Service keeps its families'
allow-from\t'None'
anti-affinity\t'Preferred'
topology-key\t'Host and zone'
topology-spread\t'None'
node-selector\t'None'
toleration\t'None'
priority-class\t'None'
shutdown-delay\t'5s'
label\t'None'
annotation\t'None'
pod-label\t'None'
pod-annotation\t'None'
pod-template\t'None'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s o -l output -d 'Output format: table, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s R -l recursive -d 'Also read the subdirectories of a directory'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l replace-disks -d 'Delete disks that cannot be changed in place, one at a time; each server copies the data to a new disk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand diff" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l id -d 'ID of the server to replace' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand replace" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l lost -d 'With --quorum, the servers whose disks are discarded without being read' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l confirm -d 'Name of the ensemble, to replace its data without a prompt' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l save-to -d 'Directory for a copy of the data, taken before it is replaced' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l addresses -d 'Update member addresses that differ from those of their Services'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l quorum -d 'Recover a lost quorum from the remaining disks'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l data -d 'Save and compare the servers\' trees, to choose the one to keep'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand repair" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l from -d 'A backup, also as s3://BUCKET/KEY; a server\'s data directory; an archive of either; or a snapshot; - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l s3-endpoint -d 'Endpoint for s3:// locations outside AWS [default: resolved as by the AWS tools]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l decrypt-with -d 'File with the private age key of an encrypted backup, or - for standard input (can be repeated)' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l confirm -d 'Name of the ensemble, to replace its data without a prompt' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l save-to -d 'Directory for a copy of the data, taken before it is replaced' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l path -d 'Restore only this znode and its descendants, to an existing ensemble; / for all znodes' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l to -d 'Restore the znode of --path to this path instead' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l transactions -d 'Undo these transactions at and below --path, as `znode history` prints them. Without --from, the earlier znodes come from the servers\' files; requires the permissions of znode.history' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l except-session -d 'Do not undo the transactions of this session (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l replicas -d 'Number of voting servers [default: from the backup]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l image -d 'Container image [default: from the backup]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l storage -d 'Size of each server\'s disk [default: from the backup]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l storage-class -d 'StorageClass of the disks [default: from the backup]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l allow-inexact -d 'Accept an inexact backup, which mixes older and newer znodes or may lack data'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l no-backup -d 'Do not back up the current data before replacing it'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l undo -d 'Start the servers with their old data, after a restore or repair --quorum that stopped before the new data was transferred'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l discard -d 'Delete the data that server 1 retains from before the last restore; requires permission to create pods/exec'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l overwrite -l replace -d 'Also overwrite the data of existing znodes'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l secrets-only -d 'Create only the ensemble\'s missing Secrets, and keep its data; requires the permissions of tls'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l default-settings -d 'Use the defaults of `create` instead of the backup\'s settings'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand restore" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l to-namespace -d 'Namespace of the new ensemble [default: that of -n, or of its context]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l to-context -d 'Kubeconfig context of the new ensemble [default: the source\'s]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l replicas -d 'Number of voting servers, 1 to 9, preferably odd' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l observers -d 'Number of additional, non-voting servers' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l image -d 'Container image: the official `zookeeper` or a compatible one' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l image-pull-policy -d 'Image pull policy' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l storage -d 'Size of each server\'s disk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l storage-class -d 'StorageClass of the disks' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l deletion-protection -d 'Make `delete` refuse' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l cpu -d 'CPU request of each server, or 0 for none' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l memory -d 'Memory request and limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l heap -d 'JVM heap size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l log-level -d 'Log level of the servers: error, warn, info or debug' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l service-type -d 'Type of the client Service' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l metrics -d 'Serve Prometheus metrics, which slows writes down' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l anti-affinity -d 'Pod anti-affinity between the servers' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l topology-key -d 'Topology key for the anti-affinity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l run-as-user -d 'User and group that own the data, or none to let the cluster choose' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l timeout -d 'Maximum time for each phase: copying the data, filling the disk, and starting the servers' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l ephemeral -d 'Use no persistent disks; the data is lost with the pods'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l with-credentials -d 'Also copy the CAs, users and client certificates, so that clients need only the new address'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l allow-inexact -d 'Accept an inexact copy from a server that does not accept observers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand clone" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l name -d 'Name of the new ensemble [default: zk, or else zookeeper, or else SOURCE-zk]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l save-to -d 'Directory for the backup that is taken before the votes move' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l dns-delay -d 'Time for which a moved name may still resolve to its old address: the TTL of the cluster\'s DNS plus the 30s for which Java caches it [default: that of the earlier run, or 60s]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l replicas -d 'Number of voting servers, 1 to 9, preferably odd' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l observers -d 'Number of additional, non-voting servers' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l image -d 'Container image: the official `zookeeper` or a compatible one' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l image-pull-policy -d 'Image pull policy' -r -f -a "Always\t'At every start'
IfNotPresent\t'If it is not on the node'
Never\t'Never'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l image-pull-secret -d 'Image pull Secret (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l storage -d 'Size of each server\'s disk' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l storage-class -d 'StorageClass of the disks' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l deletion-protection -d 'Make `delete` refuse' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l cpu -d 'CPU request of each server, or 0 for none' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l cpu-limit -d 'CPU limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l memory -d 'Memory request and limit of each server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l heap -d 'JVM heap size' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l jvm-flags -d 'Additional flags for the server\'s JVM' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l log-level -d 'Log level of the servers: error, warn, info or debug' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l config -d 'Setting for zoo.cfg (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l tls -d 'Serve clients over TLS: both (the default without a value) also serves plaintext clients, and only does not' -r -f -a "both\t''
only\t''
off\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l tls-secret -d 'TLS Secret with the certificate for the client port, such as one of cert-manager' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l tls-name -d 'Additional DNS name or IP address for the certificate of the client port (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l sasl -d 'Let the ensemble\'s users log in with SASL DIGEST-MD5' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l require-auth -d 'Close the sessions of clients that do not authenticate this way; sasl turns SASL on, unless you have your own JAAS file' -r -f -a "sasl\t''
x509\t''
none\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l service-type -d 'Type of the client Service' -r -f -a "ClusterIP\t'Only inside the cluster'
NodePort\t'A port on every node'
LoadBalancer\t'An address outside the cluster'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l service-annotation -d 'Annotation of the client Service, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l load-balancer-source-range -d 'Source range that may connect to the load balancer (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l node-port -d 'Fixed node port for the port client or client-tls (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l external-traffic-policy -d 'Cluster, or Local to keep external clients\' addresses' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l ip-family-policy -d 'SingleStack, PreferDualStack or RequireDualStack, for the client Service' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l network-policy -d 'Who may connect; only members reach the peer and election ports. namespace admits the clients of this namespace, open admits all, isolated leaves them to other policies, auto chooses, and true admits all but only to the client and metrics ports' -r -f -a "auto\t''
namespace\t''
open\t''
isolated\t''
true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l allow-from -d 'Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l metrics -d 'Serve Prometheus metrics, which slows writes down' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l anti-affinity -d 'Pod anti-affinity between the servers' -r -f -a "preferred\t'Place servers apart if possible'
required\t'Servers that cannot be placed apart do not start'
none\t'No anti-affinity'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l topology-key -d 'Topology key for the anti-affinity (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l topology-spread -d 'Topology key for spreading the servers evenly' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l node-selector -d 'Label that a node must have, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l toleration -d 'Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l priority-class -d 'PriorityClass of the pods' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l disruption-budget -d 'Create a PodDisruptionBudget; turn it off if another one selects the pods' -r -f -a "true\t''
false\t''"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l run-as-user -d 'User and group that own the data, or none to let the cluster choose' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l shutdown-delay -d 'Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l label -d 'Label of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l annotation -d 'Annotation of all objects except the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l pod-label -d 'Label of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l pod-annotation -d 'Annotation of the pods, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l service-account -d 'ServiceAccount of the pods; stored in the pod template' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l pod-template -d 'File with a partial Kubernetes pod template to add to the pods, or - for standard input' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l config-file -d 'File with zoo.cfg settings, or - for standard input; --config overrides it' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l observe -d 'Stop when the new servers are in sync without a vote, and the backup is taken'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l undo -d 'Delete the new servers, and leave the source as it was; possible until the votes move'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l controller-stopped -d 'Confirm that the source\'s operator or GitOps controller is stopped, and will not revert changes'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l keep-release -d 'Confirm that nobody will uninstall or roll back a Helm release whose revisions are stored elsewhere'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l no-backup -d 'Take no backup'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l ephemeral -d 'Use no persistent disks; the data is lost with the pods'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand adopt" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -f -a "status" -d 'Show the certificate that each server presents, with its issuer, names and dates'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -f -a "rotate" -d 'Replace the servers\' certificates, without a restart'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and not __fish_seen_subcommand_from status rotate client" -f -a "client" -d 'Issue a client certificate, for the ACL identity x509:CN=USER'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s o -l output -d 'Output format: table, wide, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from status" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s o -l output -d 'Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the status by default' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l timeout -d 'Maximum time for the operation' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l ca -d 'Replace both CAs too. Clients can use the old client CA until --drop-old-ca'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l drop-old-ca -d 'Stop accepting the old client CA, once every client has new files from `tls client`'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from rotate" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s o -l output -d 'Directory to write the files to' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l secret-name -d 'Name of the Secret, instead of NAME-tls-USER' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l secret-namespace -d 'Namespace of the Secret. Outside the ensemble\'s, no other command renews or deletes it' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l days -d 'Number of days for which the certificate is valid [default: as for the one that it replaces, or 365]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l dry-run -d 'Only check the destination, and neither write nor print a key' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l secret -d 'Store the files in the Secret NAME-tls-USER'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l print-secret -d 'Print the Secret as YAML, with its private key, instead of storing it'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand tls; and __fish_seen_subcommand_from client" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -f -a "create" -d 'Create a user with a random password; an existing Secret keeps its password'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -f -a "list" -d 'List the users'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -f -a "passwd" -d 'Give a user a new password, and add it to the user\'s ACLs beside the old one'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and not __fish_seen_subcommand_from create list passwd delete" -f -a "delete" -d 'Delete a user and revoke its ACL entries; its znodes are kept'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l timeout -d 'Maximum time for restarting the servers, or for waiting for another change' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l path -d 'Znode to create for this user alone; if it is the user\'s already, update the ACLs of its subtree' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l force-conflicts -d 'With SASL, take over the fields of the ensemble\'s objects that another manager has set'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from create" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s o -l output -d 'Output format: table, json, yaml, name, jsonpath=…, custom-columns=…' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from list" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l timeout -d 'Maximum time for restarting the servers, or for waiting for another change' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l force-conflicts -d 'With SASL, take over the fields of the ensemble\'s objects that another manager has set'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l drop-old -d 'Remove the old password from all ACLs, once no client uses it'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l superuser -d 'Rotate the superuser\'s password, with a rolling restart'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from passwd" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l dry-run -d 'Only show the steps that would be taken, and change nothing' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l timeout -d 'Maximum time for restarting the servers, or for waiting for another change' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l force-conflicts -d 'With SASL, take over the fields of the ensemble\'s objects that another manager has set'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand user; and __fish_seen_subcommand_from delete" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l dry-run -d 'Only show what would be deleted: client (the default without a value) only reads, server validates it on the API server' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l timeout -d 'Maximum time to wait' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l delete-data -d 'Also delete the disks, the identity and the history: the data is lost permanently'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l ignore-not-found -d 'Succeed if the ensemble does not exist, or is already deleted'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l wait -d 'Wait until the ensemble is deleted (the default)'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l no-wait -d 'Do not wait for the deletion'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand delete" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l chroot -d 'The znode that clients use as their root' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l dry-run -d 'Only show what --create-chroot or --secret-namespace would write' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l cluster-domain -d 'The cluster\'s domain, to append to the Services\' names: cluster.local' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l for -d 'Print it in this client\'s configuration format' -r -f -a "kafka\t'Kafka 3 and older: server.properties'
solr\t'Solr: solr.in.sh'
solr-operator\t'Solr Operator: part of a Solr cloud\'s manifest'
hbase\t'Hbase: hbase-site.xml'
clickhouse\t'Clickhouse: a file for config.d'
pinot\t'Pinot: a component\'s configuration file'
pulsar\t'Pulsar: broker.conf'
patroni\t'Patroni: patroni.yaml'
druid\t'Druid: common.runtime.properties'
spring\t'Spring Cloud: application.properties'
flink\t'Flink: config.yaml'
nifi\t'Nifi: nifi.properties'
bookkeeper\t'Bookkeeper: a bookie\'s configuration file'
curator\t'Curator: the string for connectString'
java\t'ZooKeeper\'s Java client: the string and the JVM flags'
jaas\t'Any Java client: the JAAS file for a SASL login'
flink-jaas\t'Flink: the JAAS file for a SASL login'
env\t'Variables for a shell'
configmap\t'A ConfigMap'
secret\t'A Secret'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l secret-namespace -d 'Store it as a Secret in this namespace, with the password of --login, instead of printing it' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l timeout -d 'Maximum time to wait' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s o -l output -d 'Output format: json, yaml, wide, name, jsonpath=…, custom-columns=… [default: only the string]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l tls-dir -d 'Directory in which the client finds the files of "tls client" [default: /etc/zookeeper/tls]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l login -d 'Add the settings that log the client in as this user' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l jaas-file -d 'Path at which a Java client finds the output of --for jaas' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l servers -d 'List every server by its own address: the members of the committed configuration'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l external -d 'Use the external addresses of the load balancer or of the Kubernetes nodes'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l create-chroot -d 'Create the missing znodes of the chroot: open to everyone at the top, else with the parent\'s ACL'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l verify -d 'Open a session through every address first, and check its certificate; print nothing if one fails'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l wait -d 'Wait until there is an external address, and with --verify until every address answers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l plaintext -d 'Use the plaintext port of an ensemble with --tls=both'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l show-password -d 'Print the user\'s password instead of a reference to it'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand connection-string" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l plaintext -d 'Lead to the plaintext port of an ensemble with TLS'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand port-forward" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l for -d 'Subject of the binding: `user NAME`, `group NAME`, `serviceaccount NAME` or `serviceaccount NAMESPACE:NAME`, or the same as KIND/NAME; without it, no binding is printed' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l ensemble -d 'Where RBAC allows, restrict the Role to the servers, disks and identity of this ensemble, which must have been made by `create`' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l name -d 'Name of the Role [default: kubectl-zk followed by the verbs]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s o -l output -d 'Output format: json, name, jsonpath=…, custom-columns=… [default: yaml]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s A -l all-namespaces -d 'Grant the permissions in all namespaces, as `status -A` requires'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l no-headers -d 'Do not print the table\'s headers'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand rbac" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s o -l output -d 'Output format: json, yaml [default: plain text]' -r -f -a "json\t'As JSON'
yaml\t'As YAML'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l client -d 'Print only the plugin\'s version, without contacting a server'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand version" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "install" -d 'Install the link that kubectl uses for tab completion'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "uninstall" -d 'Remove the link'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "bash" -d 'Print a script for bash, for typing kubectl-zk instead of kubectl zk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "zsh" -d 'Print a script for zsh, for typing kubectl-zk instead of kubectl zk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "fish" -d 'Print a script for fish, for typing kubectl-zk instead of kubectl zk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and not __fish_seen_subcommand_from install uninstall bash zsh fish powershell" -f -a "powershell" -d 'Print a script for PowerShell, for typing kubectl-zk instead of kubectl zk'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l dir -d 'Directory of the link [default: krew\'s or the plugin\'s own]' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l dry-run -d 'Only show what would happen to the link' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from install" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l dir -d 'Directory of the link [default: krew\'s or the plugin\'s own]' -r -f -a "(__fish_complete_directories)"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l dry-run -d 'Only show what would happen to the link' -r -f -a "none\t'Apply the changes'
client\t'Send no changes to the API server'
server\t'Validate the changes on the API server without persisting them'"
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from uninstall" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from bash" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from zsh" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from fish" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand completion; and __fish_seen_subcommand_from powershell" -s y -l yes -d 'Answer yes to all prompts'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l kubeconfig -d 'Path to the kubeconfig file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l context -d 'The kubeconfig context to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l cluster -d 'The kubeconfig cluster to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l user -d 'The kubeconfig user to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s n -l namespace -d 'Namespace to use' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s s -l server -d 'Address and port of the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l token -d 'Bearer token for the API server' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l as -d 'User to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l as-group -d 'Group to impersonate (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l as-uid -d 'UID to impersonate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l as-user-extra -d 'Extra attribute to impersonate, KEY=VALUE (can be repeated)' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l certificate-authority -d 'File with the certificate authorities for the API server' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l client-certificate -d 'Client certificate file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l client-key -d 'Client key file' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l tls-server-name -d 'Server name to expect in the API server\'s certificate' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l request-timeout -d 'Timeout of a single request to the API server; 0 for no limit' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l probe-timeout -d 'Time to wait for each server\'s response [default: 3s; longer if the API server is slow]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l admin-port -d 'Port of the servers\' AdminServer [default: detected from their pods, or 8080]' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l cache-dir -d 'Accepted for compatibility with kubectl; nothing is cached' -r -F
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s v -l v -d 'Log level: 1 for every change of progress, 6 for a line per API request, 8 for details' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l color -d 'When to use colour: auto, always or never' -r
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s h -l help -d 'Print help'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l insecure-skip-tls-verify -d 'Do not check the API server\'s certificate'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -l disable-compression -d 'Do not request compressed responses'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s q -l quiet -d 'Print only the requested output, warnings and errors'
complete -c kubectl-zk -n "__fish_kubectl_zk_using_subcommand options" -s y -l yes -d 'Answer yes to all prompts'
