#!/usr/bin/env bash
# Puts what fill.sh wrote beside a server's data in its place, and the old data into the folder `before`. Killed anywhere, it goes
# on; run too late, it does nothing. The UUID moves first: from then on, no server of the old ensemble takes the disk.
set -euo pipefail
data=${1:-/data}
seed=$data/seed.$ENSEMBLE

if command -v flock >/dev/null; then
  exec 9>>"$data/lock"
  flock -w 30 9 || { echo 'another process still uses this disk' >&2 && exit 1; }
fi
if [[ -d $seed/old ]]; then
  for part in ensemble myid conf version-2; do
    [[ -e $seed/$part ]] || continue
    [[ ! -e $data/$part ]] || mv "$data/$part" "$seed/old/"
    mv "$seed/$part" "$data/"
    sync "$data"
  done
  # What an earlier restore wrote and no server used is not worth what that restore put aside.
  if [[ ! -d $data/before || -e $seed/old/conf/zoo.cfg ]] || compgen -G "$seed/old/version-2/log.*" >/dev/null; then
    rm -rf "$data/before"
    mv "$seed/old" "$data/before"
  fi
fi
rm -rf "$seed"
sync "$data"
[[ $(cat "$data/ensemble") == "$ENSEMBLE 1" ]] || { echo 'the new data is not on this disk' >&2 && exit 1; }
