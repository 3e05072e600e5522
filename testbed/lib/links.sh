# shellcheck shell=bash disable=SC2154
# Faults of a node's link, for node.sh. Not every kernel has netem, so wirefilter loses and delays the packets:
#
#   NODE (veth) -- NODE-wire (bridge) -- NODE-a (tap) -- wirefilter -- NODE-b (tap) -- nodes (bridge)

# link_plug_in NODE: connects the node, through its degraded link if it has one.
link_plug_in() {
    ip link set "$1" master "$1-wire" up 2>/dev/null || ip link set "$1" master nodes up
}

# link_degrade NODE PERCENT MILLISECONDS[+JITTER]: loses and delays packets in each direction.
link_degrade() {
    local node=$1 loss=${2:-} delay=${3:-}
    [[ $loss =~ ^[0-9.]+$ && $delay =~ ^[0-9]+(\+[0-9]+)?$ ]] ||
        die "degrade takes the loss in percent and the delay in milliseconds, as in: node degrade n1 0.5 15+5"
    link_mend "$node"
    dpipe vde_plug "tap://$node-a" = wirefilter --loss "$loss" --delay "$delay" = vde_plug "tap://$node-b" \
        >>"$state/log/links.log" 2>&1 </dev/null &
    echo $! >"$state/$node/wire.pid"
    await 10 "wirefilter: see $state/log/links.log" ip link set "$node-b" master nodes up
    ip link add "$node-wire" up type bridge
    await 10 "the second tap" ip link set "$node-a" master "$node-wire" up
    link_plug_in "$node"
}

# link_mend NODE: ends the loss and the delay.
link_mend() {
    [[ -e $state/$1/wire.pid ]] || return 0
    ip link delete "$1-wire" 2>/dev/null || true
    ip link set "$1" master nodes 2>/dev/null || true # A crashed node has no link.
    pkill -KILL --pgroup "$(<"$state/$1/wire.pid")" || true
    rm -f "$state/$1/wire.pid"
    await 10 "the end of wirefilter" link_has_no_taps "$1"
}

link_has_no_taps() { ! ip link show "$1-a" && ! ip link show "$1-b"; }

# link_block PID OTHER...: the node with this process 1 drops what the other nodes and their pods send to it. Its own
# packets still arrive there.
link_block() {
    local other protocol=ip${family#4}
    (($# > 1)) || die "block takes the nodes whose packets are dropped, as in: node block n1 n2 n3"
    for other in "${@:2}"; do
        [[ $other =~ ^n[1-9]$ ]] || die "there is no node $other"
        nsenter --target "$1" --net nft "table inet blocked { chain received { type filter hook prerouting priority raw;
            iifname eth0 $protocol saddr { $(node_address "$other"), $(pod_subnet "$other") } drop; }; }"
    done
}

link_unblock() { nsenter --target "$1" --net nft 'add table inet blocked; delete table inet blocked'; }
