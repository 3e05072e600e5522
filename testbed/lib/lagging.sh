#!/usr/bin/env bash
# lagging.sh INIT COMMAND...: process 1 of a machine beside the nodes, in network and pid namespaces of its own. Its
# kube-proxy reaches the API server through the relay's lagging port, like one in a large cluster that is behind with its rules.
# INIT is the cluster's process 1. The machine ends with the command.
# shellcheck source=common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

init=$1 address=${node_prefix}201
shift

# The kernel removes the link of the previous machine a moment after that has ended.
await 10 "the link" ip link add eth0 type veth peer name lagging netns "/proc/$init/ns/net"
nsenter --net="/proc/$init/ns/net" ip link set lagging master nodes up
ip link set lo up
# A fixed hardware address keeps the nodes' ARP caches right from one command to the next.
ip link set eth0 address 02:00:00:00:00:c9 up
ip address add "$address/$node_bits" dev eth0
ip route add "$service_cidr" dev eth0
for ((i = 1; i <= max_nodes; i++)); do
    ip route add "$(pod_subnet "n$i")" via "$(node_address "n$i")"
done

sed "s/$gateway_host:6443/$gateway_host:6444/" "$state/pki/proxy.kubeconfig" >"$state/lagging.kubeconfig"
render_for_version "$home/conf/kube-proxy.yaml" "ADDRESS=$address" NODE=n1 "PODS=$pod_cidr" \
    "KUBECONFIG=$state/lagging.kubeconfig" >"$state/lagging.yaml"
PATH=$state/sbin:$PATH GOMAXPROCS=1 kube-proxy --config "$state/lagging.yaml" >>"$state/log/lagging.log" 2>&1 </dev/null &
has_rules() { [[ $(nft list map ip kube-proxy service-ips || iptables-save --table nat) == *"$api_ip"* ]]; }
await 120 "the lagging kube-proxy's rules: see $state/log/lagging.log" has_rules
"$@"
