#!/usr/bin/env bash
# Runs a server that takes part in an adoption. The start script calls it with the path of zoo.cfg,
# once the disk is locked and prepared. It is safe to kill at any line, and it never leaves the file
# `initialize`, so an empty disk never votes.
set -euo pipefail
: "${ZK_TERMINATION_LOG:=/dev/termination-log}"
config=$1
conf=${1%/*}
data=${1%/conf/*}

refuse() {
  printf '%s\n' "$*" | tee "$ZK_TERMINATION_LOG" >&2 2>/dev/null || :
  exit 78
}

# The last line of a key wins. The start script writes zoo.cfg anew at every start.
set_key() {
  printf '%s=%s\n' "$1" "$2" >>"$config" || refuse "cannot write $config: is the disk full?"
}

# Makes this server a participant of the source's static member list. With a version in its name,
# the list is also the one that the start script selects from now on. A list that lacked a member
# would have other majorities.
take_seat() {
  local list=$conf/zoo.cfg.dynamic id
  grep -qxF "dynamicConfigFile=$list" "$config" || return 0
  for id in $ZK_SERVERS; do
    grep -q "^server\.$id=" "$list" ||
      refuse "no Service address for server $id, which the member list must name"
  done
  { sed 's/:observer$/:participant/' "$list" >"$list.new" && sync "$list.new" && mv "$list.new" "$list.0" && sync "$conf"; } ||
    refuse "cannot write $list.0: is the disk full?"
  set_key dynamicConfigFile "$list.0"
}

# by_zxid DIRECTORY PREFIX: prints `ZXID PATH` for each snapshot or log, newest first.
by_zxid() {
  local file
  for file in "$1/version-2/$2".*; do
    if [[ ${file##*/} =~ ^$2\.([0-9a-f]{1,16})(\.gz|\.snappy)?$ ]]; then
      printf '%s %s\n' $((16#${BASH_REMATCH[1]})) "$file"
    fi
  done | sort -rn
}

# Copies the three newest snapshots, because the newest may be incomplete, and every log that they
# need.
copy_source() {
  local files=() zxid file oldest=0 staging=$data/copying
  for file in "$ZK_SOURCE_SNAPSHOTS" "$ZK_SOURCE_LOGS"; do
    ls "$file/version-2" >/dev/null ||
      refuse "cannot read the old server's directory $file/version-2"
  done
  while read -r zxid file; do
    files+=("$file")
    oldest=$zxid
  done < <(by_zxid "$ZK_SOURCE_SNAPSHOTS" snapshot | sed -n 1,3p)
  while read -r zxid file; do
    files+=("$file")
    ((oldest < zxid)) || break
  done < <(by_zxid "$ZK_SOURCE_LOGS" log)
  ((${#files[@]})) || refuse "the old server's disk has no snapshot and no transaction log"
  for file in "$ZK_SOURCE_SNAPSHOTS"/version-2/{current,accepted}Epoch; do
    [[ ! -e $file ]] || files+=("$file")
  done
  { rm -rf "$staging" && mkdir "$staging" && cp "${files[@]}" "$staging" && sync "$staging"/* "$staging" &&
    mv "$staging" "$data/version-2" && sync "$data"; } ||
    refuse "cannot copy the old server's data: is it readable, and does it fit?"
}

# The start script writes `initialize` only before the seal exists. After that, the source's disk is
# out of date.
if [[ -n ${ZK_SOURCE_SNAPSHOTS:-} && -e $data/initialize && ! -d $data/version-2 ]]; then
  copy_source
fi
rm -f "$data/initialize"
# ZooKeeper 3.4 writes no snapshot at its first start, so its first log has everything
# (ZOOKEEPER-3056).
if [[ -n ${ZK_SOURCE_SNAPSHOTS:-} && -e $data/version-2/log.1 && -z $(by_zxid "$data" snapshot) ]]; then
  set_key snapshot.trust.empty true
fi

[[ -z ${ZK_SEAT:-} ]] || take_seat
# A leader with reconfiguration gives its list a version. An old server that hears of a newer list
# which it cannot adopt restarts its election for ever (FastLeaderElection.WorkerReceiver).
[[ -z ${ZK_STATIC:-} ]] || set_key reconfigEnabled false
if [[ -n ${ZK_QUORUM_SASL:-} ]]; then
  set_key quorum.auth.enableSasl true
  [[ $ZK_QUORUM_SASL != use ]] || set_key quorum.auth.learnerRequireSasl true
fi
exec bash "${BASH_SOURCE[0]%/*}/secure" "$config"
