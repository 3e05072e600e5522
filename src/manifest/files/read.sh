#!/usr/bin/env bash
# Sends the data of a stopped server to each client of port 9000: the word `ready`, the size in 20
# digits, and a gzipped tar archive of version-2. It changes no data.

set -euo pipefail
cd /data

refuse() {
  printf '%s\n' "$1" >&2
  exit 1
}

pack() {
  if [[ -d version-2 ]]; then
    tar -c version-2
  else
    tar -cT /dev/null
  fi | gzip -1n
}

command -v nc >/dev/null || refuse 'the image has no nc'
if command -v flock >/dev/null && [[ -e lock ]]; then
  timeout 30 flock -s 9 9<lock || refuse 'another process still uses this disk'
fi
[[ ! -d version-2 || $(cat ensemble) == "$ENSEMBLE "* ]] ||
  refuse 'the data on this disk belongs to another ensemble'
size=$(pack | wc -c)
while sleep 0.1; do
  { printf 'ready%020d' "$size" && pack; } | nc -l 127.0.0.1 9000 || :
done
