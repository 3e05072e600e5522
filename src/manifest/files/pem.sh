# shellcheck shell=bash
# Rewrites keys and certificates into the only form that ZooKeeper reads: tidy PEM, with the key in
# PKCS #8. secure.sh sources it. DER is handled as hexadecimal text. A function that fails leaves
# the reason in `problem`.
# shellcheck disable=SC2034 # the results are variables of the caller

# The contents of an AlgorithmIdentifier (RFC 3279 and RFC 5480).
rsa=06092a864886f70d0101010500 ecdsa=06072a8648ce3d0201 p256=06082a8648ce3d030107 p384=06052b81040022
# The start of a critical subjectAltName extension.
critical_names=0603551d110101ff

fail() {
  problem=$*
  return 1
}

to_hex() {
  od -An -v -tx1 | tr -d ' \n'
}

# pem_blocks LABEL_PATTERN TEXT: prints each PEM block as one line without white space, also if it
# lacks its end.
pem_blocks() {
  printf %s "$2" | tr -d '[:space:]' | grep -aoE -- "-----BEGIN$1-----[^-]*(-----END$1-----)?"
}

# pem_to_der BLOCK: prints its DER.
pem_to_der() {
  [[ $1 =~ -----([^-]+)-----END ]] && printf %s "${BASH_REMATCH[1]}" | base64 -d 2>/dev/null | to_hex
}

# der_to_pem LABEL DER: prints a PEM block.
der_to_pem() {
  printf -- '-----BEGIN %s-----\n' "$1"
  printf %b "$(printf %s "$2" | sed 's/../\\x&/g')" | base64 -w 64
  printf -- '-----END %s-----\n' "$1"
}

# split_der DER TAG_PATTERN: puts the contents of consecutive DER values into `fields`, and their
# tags into `tags`.
split_der() {
  local rest=$1 head size
  fields=() tags=''
  while [[ ${#fields[@]} -lt 16 && ${rest:2:6} =~ ^(([0-7].)|81(..)|82(....)) ]]; do
    head=$((2 + ${#BASH_REMATCH[0]}))
    size=$((2 * 16#${BASH_REMATCH[2]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}))
    ((head + size <= ${#rest})) || return 1
    tags+=${rest:0:2}
    fields+=("${rest:head:size}")
    rest=${rest:head+size}
  done
  [[ -z $rest && $tags =~ ^($2)$ ]]
}

# Like split_der, for the members of one SEQUENCE.
split_sequence() {
  split_der "$1" 30 && split_der "${fields[0]}" "$2"
}

# wrap_der TAG CONTENTS: prints a DER value.
wrap_der() {
  local size=$((${#2} / 2))
  if ((size < 128)); then
    printf %s%02x%s "$1" "$size" "$2"
  elif ((size < 256)); then
    printf %s81%02x%s "$1" "$size" "$2"
  else
    printf %s82%04x%s "$1" "$size" "$2"
  fi
}

# read_key TEXT: sets `private_key` to the key in PKCS #8, and `public_key` to the modulus or point
# that its certificate contains.
read_key() {
  local all der fields tags algorithm='' unsupported='tls.key is not an RSA key of 2048 to 8192 bits or an ECDSA key on P-256 or P-384'
  all=$(pem_blocks '[A-Z]*PRIVATEKEY' "$1") ||
    fail 'tls.key has no private key in PEM format' || return
  [[ $all != -----BEGINENCRYPTED* && $1 != *4,ENCRYPTED* ]] || fail 'tls.key is encrypted' || return
  der=$(pem_to_der "${all%%$'\n'*}") && split_sequence "$der" '.*' ||
    fail 'tls.key is truncated or damaged' || return
  # PKCS #8 wraps one of the other formats.
  if [[ $tags == 023004* ]]; then
    algorithm=${fields[1]}
    der=${fields[2]}
  fi
  if split_sequence "$der" '(02){9}'; then
    # This is an RSA key in PKCS #1.
    public_key=${fields[1]}
    algorithm=${algorithm:-$rsa}
    [[ $algorithm == "$rsa" ]] && ((2048 <= ${#public_key} * 4 - 8 && ${#public_key} * 4 - 8 <= 8192))
  elif split_sequence "$der" '0204(a0)?(a1)?'; then
    # This is an ECDSA key in SEC 1.
    [[ $tags == *a1 ]] || fail 'tls.key lacks the public part of its ECDSA key' || return
    public_key=${fields[-1]}
    algorithm=${algorithm:-$ecdsa${fields[2]}}
    [[ ($algorithm == "$ecdsa$p256" || $algorithm == "$ecdsa$p384") && $public_key == 03??0004* ]]
  else
    false
  fi || fail "$unsupported" || return
  private_key=$(der_to_pem 'PRIVATE KEY' "$(wrap_der 30 "020100$(wrap_der 30 "$algorithm")$(wrap_der 04 "$der")")")$'\n'
}

# read_certificates FILE_NAME TEXT: sets `certificates` and their `public_keys`, and adds to
# `issuers`.
read_certificates() {
  local block der fields tags
  certificates=() public_keys=()
  while read -r block; do
    der=$(pem_to_der "$block") && split_sequence "$der" 303003 && split_der "${fields[0]}" '(a0)?02(30){5}.*' ||
      fail "$1 has a truncated or damaged certificate" || return
    [[ $tags != a0* ]] || fields=("${fields[@]:1}")
    [[ -n ${fields[2]} ]] ||
      fail "$1 has a certificate with an empty issuer name, which Java rejects" || return
    [[ -n ${fields[4]} || ${fields[-1]} == *"$critical_names"* ]] ||
      fail "$1 has a certificate with neither a subject nor critical alternative names, which Java rejects" || return
    certificates+=("$(der_to_pem CERTIFICATE "$der")"$'\n')
    issuers+=("${fields[2]}")
    public_keys+=("${fields[5]}")
  done < <(pem_blocks CERTIFICATE "$2")
  ((${#certificates[@]})) || fail "$1 has no certificate in PEM format"
}

# build_key_store KEY CHAIN: sets `key_store`, in which the key's own certificate must come first.
build_key_store() {
  local private_key public_key certificates public_keys index leaf='' others=''
  read_key "$1" && read_certificates tls.crt "$2" || return
  ((${#certificates[@]} <= 10)) ||
    fail 'tls.crt has more than the 10 certificates that Java accepts' || return
  for index in "${!certificates[@]}"; do
    if [[ -z $leaf && ${public_keys[index]} == *"$public_key"* ]]; then
      leaf=${certificates[index]}
    else
      others+=${certificates[index]}
    fi
  done
  key_store=$private_key$leaf$others
  [[ -n $leaf ]] || fail 'tls.key belongs to no certificate in tls.crt'
}

# build_trust_store TEXT: sets `trust_store`.
build_trust_store() {
  local certificates public_keys
  read_certificates ca.crt "$1" && printf -v trust_store %s "${certificates[@]}"
}
