#!/usr/bin/env bash
# redate.sh NAME CA: prints NAME.crt with the same key, extensions and lifetime, but valid from now.
set -euo pipefail
name=$1 ca=$2

seconds() { date +%s -d "$(openssl x509 -in "$name.crt" -noout "$1" | cut -d= -f2)"; }

days=$((($(seconds -enddate) - $(seconds -startdate)) / 86400))
# OpenSSL would compute another key identifier than the one by which other certificates name their CA.
identifier=$(openssl x509 -in "$name.crt" -noout -ext subjectKeyIdentifier | tail -n 1)
openssl x509 -in "$name.crt" -x509toreq -copy_extensions copyall -key "$name.key" |
    openssl x509 -req -copy_extensions copyall -days "$days" -CA "$ca.crt" -CAkey "$ca.key" \
        -extfile <(echo "subjectKeyIdentifier=$identifier")
