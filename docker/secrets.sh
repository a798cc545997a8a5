#!/bin/sh
# Creates the secrets for a cluster: a certificate authority, a certificate for each region, the secret for users'
# tokens, and the tokens of the admin ports and of the Kafka connector. Writes them to a directory outside the image, or to
# SECRETS if that is set.
# All nodes of a region use the same certificate.
# For evaluation only. In production, your own authority issues and renews the certificates.
# Usage: secrets.sh CLUSTER REGION… Needs openssl.
set -eu
cluster=${1:?usage: secrets.sh CLUSTER REGION…}
shift
directory=${SECRETS:-$(dirname "$0")/secrets}
mkdir -p "$directory"
chmod 700 "$directory"
cd "$directory"

new_key() { openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1" 2>/dev/null || openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1"; }

if [ ! -f authority.pem ]; then
    new_key authority.key
    openssl req -x509 -new -key authority.key -days 3650 -subj "/CN=$cluster authority" -out authority.pem
fi
for region; do
    new_key "$region.key"
    printf 'subjectAltName=URI:spiffe://%s/%s\n' "$cluster" "$region" >"$region.ext"
    openssl req -new -key "$region.key" -subj "/CN=$region" \
        | openssl x509 -req -CA authority.pem -CAkey authority.key -CAcreateserial -days 90 -extfile "$region.ext" -out "$region.pem" 2>/dev/null
    rm "$region.ext"
done
[ -f jwt.secret ] || openssl rand -hex 32 >jwt.secret
# Does what `likewise credential` does, so that the script needs no Java.
for role in admin metrics gateway; do
    [ -f $role.token ] || openssl rand -hex 32 >$role.token
    line="$role $role sha256:$(tr -d '\n' <$role.token | openssl dgst -sha256 -r | cut -d ' ' -f 1)"
    grep -qsxF "$line" admin.credentials || echo "$line" >>admin.credentials
done
# An HS256 token with which the Kafka connector reads the changes. It is valid for 90 days, as the certificates are.
base64url() { openssl base64 -A | tr '+/' '-_' | tr -d =; }
claims=$(printf '{"sub":"kafka","scope":"events:everything","exp":%d}' $(($(date +%s) + 90 * 86400)) | base64url)
signed=$(printf '{"alg":"HS256"}' | base64url).$claims
echo "likewise.token=$signed.$(printf %s "$signed" | openssl dgst -sha256 -binary -hmac "$(cat jwt.secret)" | base64url)" \
    >kafka.properties
# The node in a container runs as another user and must read the files. Other users cannot enter the directory.
chmod 644 -- *
chmod 600 authority.key
echo "in $directory: authority.pem, jwt.secret, admin.credentials, its three tokens, kafka.properties, and a certificate and key for: $*"
