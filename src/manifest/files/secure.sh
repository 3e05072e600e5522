#!/usr/bin/env bash
# Runs a server that has TLS or SASL. The start script calls it with the path of zoo.cfg, once the disk is locked and prepared.
# It builds the key stores and the JAAS file from the mounted Secrets, on a memory volume, and keeps the key stores current.
# Keys and passwords pass only through builtins, so no process list shows them.
set -euo pipefail
: "${ZK_SECRETS:=/kubectl-zk}" "${ZK_BASE:=/zk}" "${ZK_TLS:=off}" "${ZK_TERMINATION_LOG:=/dev/termination-log}"
config=$1 conf=${1%/*} stores=$ZK_SECRETS/stores
client_address=2181
[[ $ZK_TLS != only ]] || client_address=127.0.0.1:2181

refuse() { printf '%s\n' "$*" | tee "$ZK_TERMINATION_LOG" >&2 2>/dev/null || :; exit 78; }

# load VARIABLE FILE: the variable is empty if the file is missing.
load() { printf -v "$1" %s ''; IFS= read -rd '' "$1" 2>/dev/null <"$2" || :; }

# put FILE TEXT: replaces the file by a rename, which is also what makes ZooKeeper reload a store.
put() {
  local current
  load current "$1"
  [[ $current == "$2" ]] || { printf %s "$2" >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"; }
}

has_pem() { [[ $2 == *"-----BEGIN $1-----"*"-----END $1-----"* ]]; }

# Reads a mounted Secret into key, chain and trusted. Fails if ZooKeeper could not use it, or if the kubelet replaced it meanwhile.
read_secret() {
  local again
  load key "$ZK_SECRETS/$1/tls.key"; load chain "$ZK_SECRETS/$1/tls.crt"; load trusted "$ZK_SECRETS/$1/ca.crt"
  load again "$ZK_SECRETS/$1/tls.key"
  [[ $again == "$key" ]] && has_pem 'PRIVATE KEY' "$key" && has_pem CERTIFICATE "$chain"
}

# Builds the trust store and the key store of `quorum` or `client`. An unusable Secret leaves the previous stores in place.
build_stores() {
  local key chain trusted identity authorities
  read_secret "$1" && has_pem CERTIFICATE "$trusted" || return 1
  identity=$key$'\n'$chain authorities=$trusted
  # The issuer of an external certificate is not trusted for clients: others could get a certificate with any name from it.
  if [[ $1 == client && -d $ZK_SECRETS/external ]]; then
    if read_secret external; then identity=$key$'\n'$chain
    elif [[ -s $stores/client.pem ]]; then load identity "$stores/client.pem"; fi
  fi
  put "$stores/$1-ca.pem" "$authorities" && put "$stores/$1.pem" "$identity"
}

build_jaas_file() {
  local file password quorum users='' backslash=\\
  for file in "$ZK_SECRETS"/users/*; do
    load password "$file"
    [[ -n $password ]] || continue
    password=${password//"$backslash"/"$backslash$backslash"} password=${password//\"/"$backslash\""}
    password=${password//$'\n'/"${backslash}n"} password=${password//$'\r'/"${backslash}r"}
    users+=$'\n'"    user_${file##*/}=\"$password\""
  done
  load quorum "$ZK_SECRETS/quorum-login/jaas.conf" # exists only during an adoption
  put "$stores/jaas.conf" "${quorum}Server {"$'\n'"  org.apache.zookeeper.server.auth.DigestLoginModule required$users;"$'\n};\n'
}

# set_client_address FILE ID_PATTERN: Netty cannot move its client port to another address, so a server must start on the
# address that the next reconfiguration will list.
set_client_address() {
  local text
  [[ -s $1 ]] || return 0
  text=$(sed -E "s/^(server\.$2=[^;]*);.*/\1;$client_address/" "$1")
  put "$1" "$text"$'\n' || refuse "cannot write $1: is the disk full or read-only?"
}

active_member_list() {
  local line
  while IFS= read -r line; do [[ $line != dynamicConfigFile=* ]] || member_list=${line#*=}; done <"$config"
}

# A server that receives a member list with another client address loses its plaintext port until it restarts. That happens if
# it joins with an empty disk during a change of the TLS mode.
has_lost_client_port() {
  local line
  active_member_list
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line == "server.$ZK_SERVER_ID="* ]] || continue
    line=${line#*;} line=${line/localhost/127.0.0.1}
    [[ ${line%%:*} == 127.0.0.1 && $ZK_TLS != only || ${line%%:*} != 127.0.0.1 && $ZK_TLS == only ]] && return 0
  done <"$member_list"
  return 1
}

watch_server() {
  while sleep "${ZK_RELOAD:-2}" && kill -0 $$ 2>/dev/null; do
    build_stores quorum || :
    build_stores client || :
    if has_lost_client_port; then
      printf 'the member list moved the client port of this server: restarting\n' >&2
      kill -TERM $$
      return
    fi
  done
}

member_list=''
active_member_list
if [[ $member_list == *.dynamic ]]; then set_client_address "$member_list" '[0-9]+'; else set_client_address "$member_list" "$ZK_SERVER_ID"; fi
set_client_address "$conf/zoo.cfg.dynamic.next" "$ZK_SERVER_ID"

flags=-XX:InitialRAMPercentage=25.0
if [[ -n ${ZK_SASL_USERS:-} ]]; then
  build_jaas_file || refuse "cannot write $stores/jaas.conf"
  flags+=" -Djava.security.auth.login.config=$stores/jaas.conf"
fi
logback=$(<"$ZK_BASE/logback.xml") || refuse "no $ZK_BASE/logback.xml: is the ConfigMap complete?"
put "$conf/logback.xml" "$logback"$'\n' || refuse "cannot write $conf/logback.xml: is the disk full or read-only?"
if [[ $ZK_TLS != off ]]; then
  for name in quorum client; do
    build_stores "$name" || [[ -s $stores/$name.pem ]] ||
      refuse "Secret ${ZK_ENSEMBLE_NAME:-zk}-$name-tls has no usable certificate: kubectl zk tls rotate issues one"
  done
  watch_server 9>&- &
fi
export ZOOCFGDIR=$conf SERVER_JVMFLAGS="$flags ${SERVER_JVMFLAGS:-}"
exec zkServer.sh start-foreground "$config"
