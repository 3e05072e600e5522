#!/usr/bin/env bash
# Fills the working directory with cases/NAME/{tls.crt,tls.key,ca.crt}, the contents of one TLS Secret for each case.
set -euo pipefail

cat >ca.cnf <<'CONFIG'
[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
rand_serial = yes
unique_subject = no
default_md = default
policy = any
[any]
organizationName = optional
commonName = optional
CONFIG

new_key() { openssl genpkey -quiet -out "$1.key" -algorithm "$2" ${3:+-pkeyopt "$3"}; }
for name in root middle lower leaf other; do new_key "$name" EC ec_paramgen_curve:P-256; done
for bits in 384 521; do new_key "p$bits" EC "ec_paramgen_curve:P-$bits"; done
for bits in 512 1024 2048; do new_key "rsa$bits" RSA "rsa_keygen_bits:$bits"; done
new_key ed25519 ED25519

# issue NAME KEY SUBJECT ISSUER EXTENSIONS [FLAG...]: `|` separates the extensions, and the flags go to `openssl ca`.
issue() {
  local signer=(-cert "$4.crt") request=$2${3//\//_}.csr
  [[ $4 != "$1" ]] || signer=(-selfsign)
  [[ $1 == "$2" ]] || cp "$2.key" "$1.key"
  [[ -e $request ]] || openssl req -new -key "$2.key" -subj "$3" -out "$request"
  printf '%s\n' "${5//|/$'\n'}" >extensions
  : >index
  openssl ca -batch -notext -config ca.cnf -in "$request" -keyfile "$4.key" "${signer[@]}" ${5:+-extfile extensions} \
    -startdate 20200101000000Z -enddate 20990101000000Z "${@:6}" -out "$1.crt"
}

# secret CASE CHAIN TRUSTED [KEY]: the key is that of the chain's first certificate by default.
secret() {
  local name
  mkdir -p "cases/$1"
  for name in $2; do cat "$name.crt"; done >"cases/$1/tls.crt"
  for name in $3; do cat "$name.crt"; done >"cases/$1/ca.crt"
  cp "${4:-${2%% *}}.key" "cases/$1/tls.key"
}

ca=basicConstraints=critical,CA:TRUE
names='subjectAltName=critical,DNS:*.default.svc,DNS:*.default.svc.cluster.local'
exact=subjectAltName=IP:10.0.0.1$(printf ',DNS:%s' zk-{client,peer-1}.default.svc{,.cluster.local})
expired=(-enddate 20210101000000Z) early=(-startdate 20980101000000Z)
issue root root /CN=root root "$ca"
issue middle middle /CN=middle root "$ca"
issue leaf leaf /CN=leaf middle "$exact"
issue other other /CN=other other "$ca"

# Each of these replaces one link of that chain: CASE KEY EXTENSIONS [FLAG...]
with_leaf() {
  issue l "$2" /CN=zk-client.default.svc middle "${@:3}"
  secret "leaf-$1" 'l middle' root
}
with_middle() {
  issue m "$2" /CN=middle root "${@:3}"
  issue l leaf /CN=leaf m "$exact"
  secret "intermediate-$1" 'l m' root
}
with_root() {
  issue r "$2" /CN=root r "${@:3}"
  issue m middle /CN=middle r "$ca"
  secret "root-$1" 'leaf m' r
}

secret complete 'leaf middle' root
secret with-root 'leaf middle root' root
secret root-only-in-chain 'leaf middle root' ''
secret out-of-order 'leaf root middle' root
secret repeated 'leaf middle middle' root
secret unrelated-extra 'leaf other middle' root
secret reversed 'middle leaf' root leaf
secret other-key 'leaf middle' root other
secret bundle leaf 'other middle root'
secret no-intermediate leaf root
secret no-root 'leaf middle' ''
secret only-leaf leaf ''
secret trusted-intermediate 'leaf middle' middle
secret other-root 'leaf middle root' other
issue namesake other /CN=root namesake "$ca"
secret namesake-root 'leaf middle' namesake
secret namesake-first 'leaf middle' 'namesake root'
secret namesake-last 'leaf middle' 'root namesake'
issue cross root /CN=root other "$ca"
secret cross-signed 'leaf middle cross' other
issue cross root /CN=root other "$ca" "${expired[@]}"
secret expired-cross-certificate 'leaf middle cross' root
issue m middle /CN=middle root "$ca" "${expired[@]}"
secret expired-and-renewed-intermediate 'leaf m middle' root
issue r root /CN=ROOT r "$ca"
secret name-in-other-case 'leaf middle' r
issue m middle /CN=middle root "$ca,pathlen:0"
issue lower lower /CN=lower m "$ca"
issue l leaf /CN=leaf lower "$names"
secret long-path 'l lower middle' root
secret too-long-path 'l lower m' root
issue l leaf / middle "$names"
secret empty-subject 'l middle' root
issue l leaf / middle "$exact"
secret empty-subject-uncritical-names 'l middle' root
issue l leaf / l "$names"
secret empty-issuer l l
issue l leaf /CN=leaf l "$names"
secret self-signed l ''
issue l leaf /CN=leaf l "$names|$ca"
secret self-signed-ca l l
issue l leaf /CN=leaf l "$names|$ca|keyUsage=keyCertSign"
secret self-signed-only-for-certificates l l
issue l leaf /CN=leaf l "$names" "${expired[@]}"
secret self-signed-expired l l

for link in leaf middle root; do
  base=$ca
  [[ $link != leaf ]] || base=$names
  "with_$link" expired "$link" "$base" "${expired[@]}"
  "with_$link" early "$link" "$base" "${early[@]}"
  "with_$link" version-1 "$link" ''
  "with_$link" unknown-critical "$link" "$base|1.2.3.4=critical,ASN1:NULL"
  for digest in sha1 sha512; do "with_$link" "$digest" "$link" "$base" -md "$digest"; done
  for key in rsa512 rsa1024 rsa2048 p384 p521 ed25519; do "with_$link" "$key" "$key" "$base"; done
  for usage in serverAuth clientAuth anyExtendedKeyUsage; do "with_$link" "$usage" "$link" "$base|extendedKeyUsage=$usage"; done
  for usage in digitalSignature keyCertSign; do "with_$link" "$usage" "$link" "$base|keyUsage=critical,$usage"; done
done
with_leaf keyEncipherment rsa2048 "$names|keyUsage=critical,keyEncipherment"
with_leaf netscape-client leaf "$names|nsCertType=client"
with_leaf ca leaf "$names|$ca"
for link in middle root; do
  "with_$link" no-ca "$link" basicConstraints=CA:FALSE
  "with_$link" pathlen-0 "$link" "$ca,pathlen:0"
  constrained="$ca|nameConstraints=critical"
  "with_$link" permitted "$link" "$constrained,permitted;DNS:svc,permitted;DNS:cluster.local"
  "with_$link" not-permitted "$link" "$constrained,permitted;DNS:example.com"
  "with_$link" excluded "$link" "$constrained,excluded;DNS:cluster.local"
  "with_$link" other-network "$link" "$constrained,permitted;IP:192.168.0.0/255.255.0.0"
  "with_$link" other-organization "$link" "$constrained,permitted;dirName:name|[name]|O=other"
done
with_middle explicit-policy middle "$ca|policyConstraints=requireExplicitPolicy:0"
issue m rsa2048 /CN=middle root "$ca"
issue l leaf /CN=leaf m "$names" -md md5
secret leaf-md5 'l m' root
issue l leaf /CN=leaf m "$names" -sigopt rsa_padding_mode:pss
secret leaf-pss 'l m' root
