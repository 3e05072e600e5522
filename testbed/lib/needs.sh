# shellcheck shell=bash disable=SC2154
# Sourced by testbed: says what this machine lacks before anything is built. Each lacks_… prints a line for each thing that
# is lacking, with what to do, and nothing if all is there. What the build installs by itself is not lacking.
#
# $machine is where they look for the machine's files: / but in tests, which also put other commands in PATH.
machine=

memory_wanted=4     # GiB
disk_to_build=6     # GiB where the cache is, to build Kubernetes: Go's caches are there, too
disk_to_make=2      # to make all else: images, and nodes' disks with them
disk_to_run=1       # where the state is
kernel_wanted=5.13  # of kube-proxy, for nftables
debian_wanted=12    # has containerd 1.6 or later

# at_least VERSION VERSION: whether the first is the second or later.
at_least() { printf '%s\n%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

is_root() { [[ $(id --user) == 0 ]]; }

# check [build]: says all that is lacking, at once, and fails if something is; to build, no port need be free.
check() {
    local lacking
    mapfile -t lacking < <(lacking "$@")
    ((${#lacking[@]})) || return 0
    echo "testbed: this machine lacks" >&2
    printf '  - %s\n' "${lacking[@]}" >&2
    return 1
}

lacking() {
    set +e # one that fails must not hide the others
    lacks_root
    lacks_machine
    lacks_debian
    lacks_privileges
    lacks_cgroups
    lacks_kernel_parts
    lacks_packages
    lacks_go
    lacks_micromamba
    lacks_memory
    lacks_disk
    lacks_overlay_home
    [[ ${1:-} == build ]] || lacks_port
    [[ ${1:-} == build ]] || lacks_version
}

lacks_root() { is_root || echo "root: become root (sudo --login), with this shell's PATH"; }

lacks_machine() {
    local kernel
    [[ $(uname --machine) == x86_64 ]] || echo "an amd64 processor (this is $(uname --machine)): take another machine, or a cluster of your own"
    kernel=$(uname --kernel-release)
    at_least "$kernel" $kernel_wanted || echo "Linux $kernel_wanted or later (this is $kernel): take a newer kernel"
}

# Packages come from apt, and the images are made of packages of the same release.
lacks_debian() (
    ID='' VERSION_ID='' PRETTY_NAME='another system'
    # shellcheck source=/dev/null
    [[ ! -r $machine/etc/os-release ]] || . "$machine/etc/os-release"
    # Testing and unstable have no number.
    [[ $ID == debian ]] && at_least "${VERSION_ID:-$debian_wanted}" $debian_wanted && command -v apt-get dpkg-query >/dev/null ||
        echo "Debian $debian_wanted or later (this is $PRETTY_NAME): take another machine, a container or virtual machine with Debian"
)

# Not every root may make namespaces: one in a container may not.
lacks_privileges() {
    ! is_root || unshare --fork --pid --mount-proc --mount --net --uts true 2>/dev/null ||
        echo "the right to make namespaces (CAP_SYS_ADMIN): in a container, start that with --privileged"
}

lacks_cgroups() {
    local root=$machine$cgroups
    if [[ $(stat --file-system --format %T "$root" 2>/dev/null) == cgroup2fs ]]; then
        lacks_cgroup_v2 "$root"
    else
        lacks_cgroup_v1 "$root"
    fi
    [[ ! -d $root ]] || ! is_root || [[ -w $root ]] || echo "a writable $cgroups: in a container, start that with --privileged"
}

lacks_cgroup_v2() {
    local controller have missing=()
    have=" $(<"$1/cgroup.controllers") "
    for controller in cpu cpuset memory pids; do
        [[ $have == *" $controller "* ]] || missing+=("$controller")
    done
    ((${#missing[@]} == 0)) || echo "the cgroup controllers ${missing[*]} in $cgroups/cgroup.controllers: start the kernel without cgroup_disable=, a container with --cgroupns=host"
    # Only the root of all may have both processes and groups.
    [[ ! -e $1/cgroup.type || -z $(head -n 1 "$1/cgroup.procs") ]] ||
        echo "the machine's own cgroups ($cgroups is a container's): start that with --cgroupns=host"
}

lacks_cgroup_v1() {
    local controller missing=()
    for controller in cpu cpuacct cpuset memory devices freezer pids; do
        [[ -d $1/$controller ]] || missing+=("$controller")
    done
    ((${#missing[@]} == 0)) || echo "the cgroup hierarchies ${missing[*]} below $cgroups: mount -t cgroup2 cgroup2 $cgroups, or start the machine with systemd"
}

# load_modules: those that nothing loads by itself. What is part of the kernel needs none.
load_modules() { ! is_root || modprobe --all --quiet overlay br_netfilter 2>/dev/null || true; }

lacks_kernel_parts() {
    local missing=()
    is_root || return 0
    grep --quiet --word-regexp overlay "$machine/proc/filesystems" || missing+=(overlay)
    [[ -d $machine/proc/sys/net/bridge ]] || missing+=(br_netfilter)
    read -ra missing <<<"${missing[*]} $(lacking_links)"
    ((${#missing[@]} == 0)) || echo "the kernel modules ${missing[*]}: take a kernel of Debian's (linux-image-amd64), and reboot if it was updated since the start"
}

# lacking_links: those kinds of network links, and nftables, that cannot be made. Nothing is said where their commands are
# still to be installed, or nothing can be made.
lacking_links() {
    local kind
    unshare --net true 2>/dev/null && command -v ip >/dev/null || return 0
    for kind in bridge veth; do
        unshare --net ip link add x type "$kind" 2>/dev/null || echo "$kind"
    done
    unshare --net bash -c 'ip link add x type veth && ip link add link x type macvlan' 2>/dev/null || echo macvlan
    ! command -v nft >/dev/null || unshare --net nft add table x 2>/dev/null || echo nf_tables
}

# Without apt's lists nothing is known before apt-get update, which the build begins with.
lacks_packages() {
    local unknown=() package
    compgen -G "$machine/var/lib/apt/lists/*Packages*" >/dev/null || return 0
    missing_packages "$programs" "${parts[@]}" "${test_parts[@]}"
    for package in "${missing[@]}"; do
        # Whether there is a Go to be had, lacks_go says.
        [[ $package == golang-go || $(candidate "$package") ]] || unknown+=("$package")
    done
    ((${#unknown[@]} == 0)) || echo "the packages ${unknown[*]}, which apt does not know: apt-get update, and main of Debian in apt's sources"
}

# candidate PACKAGE: the version that apt would install, without its epoch and what is Debian's of it.
candidate() {
    apt-cache policy "$1" 2>/dev/null | sed -n 's/^ *Candidate: \([0-9]*:\)\?\([0-9][^~+-]*\).*/\2/p'
}

# go_wanted: as 1.26.
go_wanted() { sed -n 's/^go \([0-9]*\.[0-9]*\).*/\1/p' "$home/k8s/go.mod"; }

lacks_go() {
    local wanted have from="there is" instead=''
    needs_go "$programs" "${test_parts[@]}" || return 0
    needs_go "${test_parts[@]}" || command -v micromamba >/dev/null || instead="; with micromamba, Go is not needed"
    wanted=$(go_wanted)
    if command -v go >/dev/null; then
        have=$(GOTOOLCHAIN=local go env GOVERSION 2>/dev/null || true)
        have=${have#go}
    else
        have=$(candidate golang-go) from="apt has"
    fi
    at_least "${have:-0}" "$wanted" ||
        echo "Go $wanted or later ($from ${have:-none}): install it from https://go.dev/dl, and put its bin directory in PATH$instead"
}

lacks_micromamba() {
    [[ $programs == conda@* ]] || return 0
    part "$programs"
    [[ -d $result ]] || command -v micromamba >/dev/null ||
        echo "micromamba, which installs Kubernetes ${programs#*@} from conda-forge: install it as https://mamba.readthedocs.io says, and put it in PATH"
}

lacks_memory() {
    local kib
    kib=$(sed -n 's/^MemTotal: *\([0-9]*\) kB/\1/p' "$machine/proc/meminfo")
    # A machine of 4 GiB says somewhat less.
    ((kib >= memory_wanted * 1000 * 1000 * 9 / 10)) ||
        echo "memory: $memory_wanted GiB (there are $((kib / 1024)) MiB): take a larger machine"
}

lacks_disk() {
    local wanted=$disk_to_make
    [[ $programs != k8s ]] || k8s_built || wanted=$disk_to_build
    lacks_space "$cache" "$wanted" "ZK_TESTBED_CACHE and GOCACHE name other places"
    lacks_space "$state" "$disk_to_run" "ZK_TESTBED_STATE names another place"
}

# lacks_space DIRECTORY GiB HINT
lacks_space() {
    local free
    free=$(df --output=avail --block-size=1M "$(existing "$1")" | tail -n 1)
    ((free >= $2 * 1024)) || echo "disk: $2 GiB free for $1 (there are $((free)) MiB): make room; $3"
}

# existing PATH: the directory, or the nearest above it that there is.
existing() {
    local dir=$1
    until [[ -d $dir ]]; do dir=$(dirname "$dir"); done
    echo "$dir"
}

k8s_built() { command -v go >/dev/null && part k8s && [[ -d $result ]]; }

# A container's own disk is an overlay, and another cannot be upon it.
lacks_overlay_home() {
    [[ $(stat --file-system --format %T "$(existing "$state")") != overlayfs ]] ||
        echo "a disk for $state that is no overlay: a volume there, or ZK_TESTBED_STATE in one"
}

lacks_version() {
    [[ ! ${version:-} ]] || ! init_pid >/dev/null || is_release_of "$(running_version)" "$version" ||
        echo "a cluster of Kubernetes $version (one of $(running_version) is up): testbed/testbed down"
}

lacks_port() {
    init_pid >/dev/null || ! (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null ||
        echo "port $port, which is in use: end what has it, or set ZK_TESTBED_PORT to another"
}
