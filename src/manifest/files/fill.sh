#!/usr/bin/env bash
# Fills the disk of an ensemble's first server with a backup, which comes over a connection to port 9000. The disk is then as
# that of a deleted ensemble of this one server, at an epoch that no client can have seen. Killed anywhere, it begins anew.
# With BESIDE, what the disk has stays as it is, and all this is written to a folder for swap.sh.
set -euo pipefail
umask 077
disk=/data data=/data${BESIDE:+/seed}
next=$data/next

refuse() {
  printf '%s\n' "$1" >&2
  exit 1
}

command -v nc >/dev/null || refuse 'the image has no nc'
snapshot=$next/snapshot.$ZXID

# A server that cannot write a snapshot of its own does not start. What an earlier run left will go.
if [[ -n ${BESIDE:-} ]]; then
  read -r _ _ _ free _ < <(df -Pk "$disk" | tail -n 1)
  read -r left _ < <(du -sck "$data"* 2>/dev/null | tail -n 1)
  need=$((SIZE / 512 + 16384))
  ((need <= free + left)) || refuse "the disk has $((free / 1024))Mi free, and $((need / 1024))Mi are needed"
fi

# Half a seed must not fill the disk of a server that may start again. Clients have seen the epoch of that server.
beside() {
  local seen seed
  for seed in "$data" "$data".*; do [[ -e $seed/old/version-2 ]] || rm -rf "$seed"; done
  trap 'rm -rf "$data"' EXIT
  trap 'exit 143' TERM
  mkdir "$data"
  seen=$(cat "$disk/version-2/acceptedEpoch" 2>/dev/null) || return 0
  [[ ! $seen =~ ^[1-9][0-9]{0,7}$ ]] || ((seen + 1000 < EPOCH)) || EPOCH=$((seen + 1000))
}

# As servers do: one process per disk. What a server has used is never emptied.
take() {
  if command -v flock >/dev/null; then
    exec 9>>"$disk/lock"
    flock -w 30 9 || refuse 'another process still uses this disk'
  fi
  [[ -z ${BESIDE:-} ]] || beside
  [[ ! -e $data/conf/zoo.cfg ]] || refuse 'a server has used this disk already: its data stays as it is'
  find "$data" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name lock -exec rm -rf {} +
}

# Whoever sends waits for `ready`, as a port-forward says nothing where nobody listens yet, and looks once more whether the disk is
# still its own before it says `go`: until then nothing is touched, however late this pod was made.
receive() {
  local word=''
  read -r word || return 0
  [[ $word == go ]] || return 0
  take
  mkdir "$next" "$data/conf"
  { head -c "$SIZE" | tee "$snapshot" | sha256sum >"$next/sum"; } <&0 & # so that TERM ends the wait
  wait $!
  received=yes
}
received=''
exec 8<> <(:) # what is said to whoever sends
until [[ -n $received ]]; do
  printf ready >&8
  exec 7< <(nc -l 127.0.0.1 9000 <&8)
  receive <&7
  [[ -n $received ]] || sleep 0.1
done
[[ $(<"$next/sum") == "$SHA256  -" ]] || refuse 'what arrived is not what was sent'
rm "$next/sum"
printf '%s\n' "$EPOCH" | tee "$next/acceptedEpoch" >"$next/currentEpoch"
# The start script puts the server's address in the place of this one, which is nobody's (RFC 5737).
printf 'server.1=192.0.2.1:2888:3888:participant;2181\n' >"$data/conf/zoo.cfg.dynamic.$(printf %x $((EPOCH << 32)))"
printf '%s 1\n' "$ENSEMBLE" >"$data/ensemble"
printf '1\n' >"$data/myid"
sync
mv "$next" "$data/version-2"
[[ -z ${BESIDE:-} ]] || { mkdir "$data/old" && mv "$data" "$data.$ENSEMBLE"; }
sync

# Kubernetes takes seconds to report that a pod has ended. Whoever sent closes the connection when it has heard its UUID.
trap - EXIT
exec 9>&-
printf %s "$ENSEMBLE" >&8
read -rt 1 _ <&7 || true
