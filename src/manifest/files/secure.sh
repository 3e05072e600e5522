#!/usr/bin/env bash
# Runs a server that has TLS or SASL. The start script calls it with the path of zoo.cfg, once the
# disk is locked and prepared. It builds the key stores and the JAAS file from the mounted Secrets,
# on a memory volume, and keeps the key stores current. A changed Secret reaches all servers at
# once, so the server never sees content that it could not load. Keys and passwords pass only
# through builtins and pipes, so no process list shows them.
set -euo pipefail
: "${ZK_SECRETS:=/kubectl-zk}" "${ZK_BASE:=/zk}" "${ZK_TLS:=off}" "${ZK_QUORUM_TLS:=$ZK_TLS}" "${ZK_ENSEMBLE_NAME:=zk}"
: "${ZK_TERMINATION_LOG:=/dev/termination-log}"
config=$1
conf=${1%/*}
stores=$ZK_SECRETS/stores

refuse() {
  printf '%s\n' "$*" | tee "$ZK_TERMINATION_LOG" >&2 2>/dev/null || :
  exit 78
}

# The plugin reads the lines about Secrets from the log.
log() {
  printf 'kubectl-zk: %s\n' "$*" >&2
}

# read_file VARIABLE FILE [MAX_BYTES]: the variable is empty if the file is missing. Fails if the
# file is longer or has a NUL byte.
read_file() {
  printf -v "$1" %s ''
  ! IFS= read -rd '' ${3:+"-n$(($3 + 1))"} "$1" 2>/dev/null <"$2"
}

has_text() {
  local current
  read_file current "$1" && [[ $current == "$2" ]]
}

# write_atomically FILE TEXT: replaces the file by a rename, which is also what makes ZooKeeper
# reload a store.
write_atomically() {
  has_text "$1" "$2" || { printf %s "$2" >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"; }
}

# The TLS Secrets by their volume: the name, the content that was last examined, and why that is
# unusable.
declare -A secrets=([quorum]=$ZK_ENSEMBLE_NAME-quorum-tls) examined=() problems=()
[[ $ZK_TLS == off ]] || secrets[client]=$ZK_ENSEMBLE_NAME-client-tls
[[ -z ${ZK_TLS_SECRET:-} ]] || secrets[external]=$ZK_TLS_SECRET
# The stores that Java last rejected, and its reason.
declare -A rejected=() rejections=()
next_report=0 next_retest=0

# read_secret VOLUME: sets `key`, `chain`, `trusted` and `problem`, and `content` to all of them.
read_secret() {
  problem='' trusted=''
  read_file key "$ZK_SECRETS/$1/tls.key" 65536 ||
    problem='tls.key is not PEM text of at most 64 KiB'
  read_file chain "$ZK_SECRETS/$1/tls.crt" 65536 ||
    problem='tls.crt is not PEM text of at most 64 KiB'
  # The issuer of an external certificate is not trusted for clients: others could get a certificate
  # with any name from it.
  [[ $1 == external ]] || read_file trusted "$ZK_SECRETS/$1/ca.crt" 524288 ||
    problem='ca.crt is not PEM text of at most 512 KiB'
  [[ -n $problem$key$chain ]] || problem='it does not exist, or lacks tls.key and tls.crt'
  content="$problem|$key|$chain|$trusted"
}

# is_from_plugin VOLUME: whether all `issuers` are the plugin's CAs.
is_from_plugin() {
  local issuer name
  name=$(printf %s "$ZK_ENSEMBLE_NAME $1 CA " | to_hex)
  for issuer in "${issuers[@]}"; do
    [[ $issuer == *"$name"* ]] || return 1
  done
}

# Each Secret has its last `usable` stores, and newer `untested` ones if Java could not be asked.
# These functions take the name of such a pair, and work on `key_store` and `trust_store`.
is_saved() {
  has_text "$stores/$1" "$key_store" && has_text "$stores/$1-ca" "$trust_store"
}

save_stores() {
  write_atomically "$stores/$1-ca" "$trust_store" && write_atomically "$stores/$1" "$key_store"
}

discard_stores() {
  rm -f "$stores/$1" "$stores/$1-ca"
}

# test_stores VOLUME: saves the stores, or sets `problem`. The test trusts the leaf, and so ignores
# dates and issuers.
test_stores() {
  local result code=0 end=$'-----END CERTIFICATE-----\n' leaf=${key_store#*END PRIVATE KEY-----}
  result=$(try_handshake "$stores/test" "$key_store" "$trust_store${leaf%%"$end"*}$end") || code=$?
  if ((code == 1)); then
    rejected[$1]=$key_store$trust_store
    rejections[$1]=$result
  fi
  if ((code == 0)); then
    save_stores "usable-$1" && discard_stores "untested-$1"
  elif [[ ${rejected[$1]:-} == "$key_store$trust_store" ]]; then
    problem="Java cannot use it: ${rejections[$1]}"
  else
    # Java could not be asked, and refusing every renewal would let the certificate expire.
    log "only the format of Secret ${secrets[$1]} was checked: $result"
    save_stores "untested-$1"
  fi
}

# accept_secret VOLUME: saves what read_secret has read, or sets `problem`.
accept_secret() {
  local key_store trust_store='' issuers=()
  build_key_store "$key" "$chain" && { [[ $1 == external ]] || build_trust_store "$trusted"; } || return 0
  if is_saved "usable-$1"; then
    discard_stores "untested-$1"
  elif [[ ! -s $stores/usable-$1 ]] && is_from_plugin "$1"; then
    # A new pod does not wait for Java.
    save_stores "usable-$1" && discard_stores "untested-$1"
  else
    is_saved "untested-$1" || test_stores "$1"
  fi
}

# retest_stores VOLUME: asks Java about untested stores, and has a Secret that it rejected examined
# again, in case the cause has passed.
retest_stores() {
  local key_store trust_store problem=''
  read_file key_store "$stores/untested-$1"
  read_file trust_store "$stores/untested-$1-ca"
  [[ -z $key_store ]] || test_stores "$1"
  [[ -z $problem ]] || discard_stores "untested-$1"
  [[ $problem${problems[$1]:-} != Java* ]] || examined[$1]=outdated
}

# examine_secret VOLUME: does nothing unless the Secret has changed.
examine_secret() {
  local key chain trusted problem content previous=''
  read_secret "$1"
  [[ $content != "${examined[$1]:-}" ]] || return 0
  # The kubelet may have replaced the Secret between two of its files.
  until [[ $content == "$previous" ]]; do
    previous=$content
    read_secret "$1"
  done
  [[ -n $problem ]] || accept_secret "$1" || return
  if [[ -n $problem ]]; then
    next_report=0
  elif [[ -n ${examined[$1]:-} ]]; then
    log "Secret ${secrets[$1]} is loaded"
  fi
  examined[$1]=$content
  problems[$1]=$problem
}

# install_store STORE CANDIDATE...: gives the server the first candidate that has ever been usable
# in this pod.
install_store() {
  local name text
  for name in "${@:2}"; do
    read_file text "$stores/untested-$name"
    [[ -n $text ]] || read_file text "$stores/usable-$name"
    [[ -z $text ]] || {
      write_atomically "$stores/$1.pem" "$text"
      return
    }
  done
  return 1
}

# Without a client store, ZooKeeper would close the plaintext port too. The quorum never falls back
# to the clients' CA.
update_stores() {
  local -x LC_ALL=C
  local volume
  # This also runs before the server starts, when the container has the most free memory.
  if ((next_retest <= SECONDS)); then
    for volume in "${!secrets[@]}"; do
      retest_stores "$volume"
    done
    next_retest=$((SECONDS + ${ZK_RETEST:-300}))
  fi
  for volume in "${!secrets[@]}"; do
    examine_secret "$volume"
  done
  # The reasons are repeated, so that the end of the log has them.
  if ((next_report <= SECONDS)); then
    for volume in "${!problems[@]}"; do
      [[ -z ${problems[$volume]} ]] ||
        log "Secret ${secrets[$volume]} is not loaded: ${problems[$volume]}"
    done
    next_report=$((SECONDS + 30))
  fi
  install_store quorum-ca quorum-ca && install_store quorum quorum || return
  [[ $ZK_TLS == off ]] ||
    { install_store client-ca client-ca quorum-ca && install_store client external client quorum; }
}

# The syntax of RFC 3629. Java would replace other bytes, and so accept another password.
is_utf8() {
  local more=$'[\x80-\xbf]' two=$'[\xc2-\xdf]' three four
  three=$'\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef]'$more
  four=$'\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3]'$more
  local pattern=$'^([^\x80-\xff]|'"($two|$three|($four)$more)$more)*\$"
  [[ $1 =~ $pattern ]]
}

build_jaas_file() {
  local -x LC_ALL=C
  local file password quorum users='' backslash=\\ opening="\${" escaped_opening="\${kubectl-zk.dollar}{"
  for file in "$ZK_SECRETS"/users/*; do
    [[ -e $file ]] || continue
    if ! { read_file password "$file" 16384 && [[ -n $password ]] && is_utf8 "$password"; }; then
      log "user ${file##*/} is left out: its password is not UTF-8 text of 1 to 16384 bytes"
      continue
    fi
    password=${password//"$backslash"/"$backslash$backslash"}
    password=${password//\"/"$backslash\""}
    password=${password//$'\n'/"${backslash}n"}
    password=${password//$'\r'/"${backslash}r"}
    # Java expands system properties and has no escape for them, but it does not expand their values
    # again.
    password=${password//"$opening"/"$escaped_opening"}
    users+=$'\n'"    user_${file##*/}=\"$password\""
  done
  # This file exists only during an adoption.
  read_file quorum "$ZK_SECRETS/quorum-login/jaas.conf"
  write_atomically "$stores/jaas.conf" "${quorum}Server {"$'\n'"  org.apache.zookeeper.server.auth.DigestLoginModule required$users;"$'\n};\n'
}

watch_server() {
  while sleep "${ZK_RELOAD:-2}" && kill -0 $$ 2>/dev/null; do
    update_stores || :
  done
}

if [[ -n ${ZK_SASL_USERS:-} ]]; then
  build_jaas_file || refuse "cannot write $stores/jaas.conf"
  export SERVER_JVMFLAGS="-Djava.security.auth.login.config=$stores/jaas.conf -Dkubectl-zk.dollar=\$ ${SERVER_JVMFLAGS:-}"
fi
logback=$(<"$ZK_BASE/logback.xml") || refuse "no $ZK_BASE/logback.xml: is the ConfigMap complete?"
write_atomically "$conf/logback.xml" "$logback"$'\n' ||
  refuse "cannot write $conf/logback.xml: is the disk full or read-only?"
if [[ $ZK_QUORUM_TLS != off ]]; then
  # shellcheck source-path=SCRIPTDIR source=pem.sh
  source "$ZK_BASE/pem"
  # shellcheck source-path=SCRIPTDIR source=handshake.sh
  source "$ZK_BASE/handshake"
  update_stores ||
    refuse "Secret ${secrets[quorum]} has no usable certificate (${problems[quorum]:-cannot write $stores}): kubectl zk tls rotate issues one"
  watch_server 9>&- &
fi
export ZOOCFGDIR=$conf
exec zkServer.sh start-foreground "$config"
