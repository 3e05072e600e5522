# A k9s plugin for the ensemble of the selected pod or StatefulSet. Copy it to ~/.config/k9s/plugins/,
# or on macOS to ~/Library/Application Support/k9s/plugins/.
#
# KUBECONFIG can list several files, which --kubeconfig cannot. Without `stty -isig`, Ctrl-C leaves the pager running.
plugins:
  zk-status:
    shortCut: Shift-K
    description: ZK status
    scopes: [pods, statefulsets]
    background: false
    command: env
    args:
      [KUBECONFIG=$KUBECONFIG, sh, -c, 'stty -isig; kubectl zk "$@" --color=always 2>&1 | less -R -+F; stty isig', sh,
       status, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  zk-check:
    shortCut: Shift-H
    description: ZK check
    scopes: [pods, statefulsets]
    background: false
    command: env
    args:
      [KUBECONFIG=$KUBECONFIG, sh, -c, 'stty -isig; kubectl zk "$@" --color=always 2>&1 | less -R -+F; stty isig', sh,
       check, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  zk-logs:
    shortCut: Shift-B
    description: ZK logs
    scopes: [pods, statefulsets]
    background: false
    command: env
    args:
      [KUBECONFIG=$KUBECONFIG, sh, -c, 'stty -isig; kubectl zk "$@" --color=always 2>&1 | less -R -+F +G; stty isig', sh,
       logs, --tail=1000, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
  zk-top:
    shortCut: Shift-Y
    description: ZK top
    scopes: [pods, statefulsets]
    background: false
    command: env
    args: [KUBECONFIG=$KUBECONFIG, sh, -c, 'kubectl zk "$@" || [ $? = 130 ] || { echo Press Enter; read _; }', sh, top, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT]
