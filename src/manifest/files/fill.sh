#!/usr/bin/env bash
# Fills the disk of an ensemble's first server with a snapshot, which the plugin sends to port 9000.
# The disk then looks like that of a deleted ensemble of one server, at an epoch that no client can
# have seen. If the script is killed, the next run starts over.
#
# With BESIDE, the existing data stays, and the new data goes into a seed directory for swap.sh.

set -euo pipefail
umask 077
disk=/data
data=/data${BESIDE:+/seed}
staging=$data/next

refuse() {
  printf '%s\n' "$1" >&2
  exit 1
}

command -v nc >/dev/null || refuse 'the image has no nc'
snapshot=$staging/snapshot.$ZXID

# A server does not start unless it has room for a snapshot of its own. The leftovers of an earlier
# run count as free.
if [[ -n ${BESIDE:-} ]]; then
  read -r _ _ _ free _ < <(df -Pk "$disk" | tail -n 1)
  read -r left _ < <(du -sck "$data"* 2>/dev/null | tail -n 1)
  need=$((SIZE / 512 + 16384))
  ((need <= free + left)) ||
    refuse "the disk has $((free / 1024))Mi free, and $((need / 1024))Mi are needed"
fi

# An incomplete seed is removed, because it could fill the disk of a server that starts again. The
# new epoch must exceed the one that the clients of that server have seen.
prepare_seed_directory() {
  local accepted_epoch seed
  for seed in "$data" "$data".*; do
    [[ -e $seed/old/version-2 ]] || rm -rf "$seed"
  done
  trap 'rm -rf "$data"' EXIT
  trap 'exit 143' TERM
  mkdir "$data"
  accepted_epoch=$(cat "$disk/version-2/acceptedEpoch" 2>/dev/null) || return 0
  [[ ! $accepted_epoch =~ ^[1-9][0-9]{0,7}$ ]] || ((accepted_epoch + 1000 < EPOCH)) || EPOCH=$((accepted_epoch + 1000))
}

# Takes the same lock as a server. Data that a server has used is never deleted.
lock_and_clear_disk() {
  if command -v flock >/dev/null; then
    exec 9>>"$disk/lock"
    timeout 30 flock 9 || refuse 'another process still uses this disk'
  fi
  [[ -z ${BESIDE:-} ]] || prepare_seed_directory
  [[ ! -e $data/conf/zoo.cfg ]] ||
    refuse 'a server has used this disk already: its data stays as it is'
  # A volume may have entries that cannot be removed, such as the .snapshot of an NFS server.
  find "$data" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name lock -exec rm -rf {} + ||
    [[ ! -e $data/version-2 ]]
}

# The plugin waits for `ready`, because a port-forward does not report that nobody listens yet. It
# then checks that it still owns the disk, and sends `go`. Nothing is touched before that, however
# late this pod has started.
receive_snapshot() {
  local word=''
  read -r word || return 0
  [[ $word == go ]] || return 0
  lock_and_clear_disk
  mkdir "$staging" "$data/conf"
  # In the background, SIGTERM can end the wait.
  { head -c "$SIZE" | tee "$snapshot" | sha256sum >"$staging/sum"; } <&0 &
  wait $!
  received=yes
}

received=''
# Descriptor 8 carries the replies to the plugin, and descriptor 7 what it sends.
exec 8<> <(:)
until [[ -n $received ]]; do
  printf ready >&8
  exec 7< <(nc -l 127.0.0.1 9000 <&8)
  receive_snapshot <&7
  [[ -n $received ]] || sleep 0.1
done
[[ $(<"$staging/sum") == "$SHA256  -" ]] || refuse 'what arrived is not what was sent'
rm "$staging/sum"
printf '%s\n' "$EPOCH" | tee "$staging/acceptedEpoch" >"$staging/currentEpoch"
# The start script replaces this unroutable address (RFC 5737) with that of the server.
printf 'server.1=192.0.2.1:2888:3888:participant%s\n' "${CLIENT_PORT:+;$CLIENT_PORT}" >"$data/conf/zoo.cfg.dynamic.$(printf %x $((EPOCH << 32)))"
printf '%s 1\n' "$ENSEMBLE" >"$data/ensemble"
printf '1\n' >"$data/myid"
sync
mv "$staging" "$data/version-2"
[[ -z ${BESIDE:-} ]] || { mkdir "$data/old" && mv "$data" "$data.$ENSEMBLE"; }
sync

# Kubernetes takes seconds to report that a pod has ended, so the UUID tells the plugin at once. It
# then closes the connection.
trap - EXIT
exec 9>&-
printf %s "$ENSEMBLE" >&8
read -rt 1 _ <&7 || true
