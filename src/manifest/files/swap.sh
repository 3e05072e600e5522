#!/usr/bin/env bash
# Replaces a server's data with the seed that fill.sh wrote, and keeps the old data in the directory
# `before`. If the script is killed, the next run continues, and after a complete swap it does
# nothing. The UUID moves first, so that from then on no server of the old ensemble accepts the
# disk.

set -euo pipefail
data=${1:-/data}
seed=$data/seed.$ENSEMBLE

refuse() {
  printf '%s\n' "$1" >&2
  exit 1
}

if command -v flock >/dev/null; then
  exec 9>>"$data/lock"
  timeout 30 flock 9 || refuse 'another process still uses this disk'
fi
if [[ -d $seed/old ]]; then
  for part in ensemble myid conf version-2; do
    [[ -e $seed/$part ]] || continue
    [[ ! -e $data/$part ]] || mv "$data/$part" "$seed/old/"
    mv "$seed/$part" "$data/"
    sync "$data"
  done
  # If no server used the data of an earlier restore, `before` keeps the data from before that
  # restore.
  if [[ ! -d $data/before || -e $seed/old/conf/zoo.cfg ]] || compgen -G "$seed/old/version-2/log.*" >/dev/null; then
    rm -rf "$data/before"
    mv "$seed/old" "$data/before"
  fi
fi
rm -rf "$seed"
sync "$data"
[[ $(cat "$data/ensemble") == "$ENSEMBLE 1" ]] || refuse 'the new data is not on this disk'
