# A k9s plugin for the ensemble of the selected pod or StatefulSet. Copy it to ~/.config/k9s/plugins/.
plugins:
  zk-status:
    shortCut: Shift-K
    description: ZK status
    scopes: [pods, statefulsets]
    background: false
    command: sh
    args:
      [-c, 'kubectl zk "$@" --color=always 2>&1 | less -R -+F', sh,
       status, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT, --kubeconfig=$KUBECONFIG]
  zk-check:
    shortCut: Shift-H
    description: ZK check
    scopes: [pods, statefulsets]
    background: false
    command: sh
    args:
      [-c, 'kubectl zk "$@" --color=always 2>&1 | less -R -+F', sh,
       check, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT, --kubeconfig=$KUBECONFIG]
  zk-logs:
    shortCut: Shift-V
    description: ZK logs
    scopes: [pods, statefulsets]
    background: false
    command: sh
    args:
      [-c, 'kubectl zk "$@" --color=always 2>&1 | less -R -+F +G', sh,
       logs, --tail=1000, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT, --kubeconfig=$KUBECONFIG]
  zk-top:
    shortCut: Shift-Y
    description: ZK top
    scopes: [pods, statefulsets]
    background: false
    command: kubectl
    args: [zk, top, $RESOURCE_NAME/$NAME, --namespace=$NAMESPACE, --context=$CONTEXT, --kubeconfig=$KUBECONFIG]
