# shellcheck shell=bash
# For the checks that follow a deployment guide: its commands, and the services that it expects the reader to have.
# These run in the check's own network namespace, on addresses reserved for documentation.

provider=192.0.2.10
storage=192.0.2.20
bucket_host=likes-backups.s3.eu-west-1.amazonaws.com

# blocks PAGE: writes the page's bash blocks before "Next steps" to $scratch/blocks, in order.
blocks() {
    rm -rf "$scratch/blocks"
    mkdir "$scratch/blocks"
    awk -v to="$scratch/blocks" '/^## Next steps/ { exit } /^```$/ { file = "" } file { print >file }
        /^```bash$/ { file = sprintf("%s/%02d", to, ++n) }' "$1"
}

# public_certificate NAME [OTHER-NAME]: creates NAME.pem and NAME.key in $scratch/public, as a public authority would.
public_certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$1" \
        -CA "$scratch/public/ca.pem" -CAkey "$scratch/public/ca.key" -addext basicConstraints=CA:false \
        -addext "subjectAltName=DNS:$1${2:+,DNS:$2}" -keyout "$scratch/public/$1.key" -out "$scratch/public/$1.pem" 2>/dev/null
}

# start_services: Keycloak as login.example, and MinIO as Amazon S3. $scratch/public gets the certificates of these,
# of the site and of the regions, and their authority as ca.pem.
start_services() {
    local public=$scratch/public name
    mkdir -p "$public" "$scratch/minio-tls"
    localhost_certificate "$public/ca"
    for name in login.example www.example $bucket_host; do public_certificate "$name"; done
    public_certificate likes.example '*.likes.example'
    ip link set lo up
    ip address add $provider dev lo
    ip address add $storage dev lo

    cp "$public/$bucket_host.pem" "$scratch/minio-tls/public.crt"
    cp "$public/$bucket_host.key" "$scratch/minio-tls/private.key"
    MINIO_ROOT_USER=YOUR-KEY-ID MINIO_ROOT_PASSWORD=YOUR-SECRET-KEY MINIO_DOMAIN=${bucket_host#*.} MINIO_UPDATE=off \
        MINIO_BROWSER=off minio server --quiet --address $storage:443 --certs-dir "$scratch/minio-tls" "$scratch/s3" \
        >"$scratch/s3.log" 2>&1 &
    services=($!)

    cp -r "$(dirname "$(readlink -f "$(command -v kc.sh)")")/.." "$scratch/keycloak"
    mkdir -p "$scratch/keycloak/data/import"
    jq -n -f packaging/checks/realm.jq >"$scratch/keycloak/data/import/shop-realm.json"
    JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1 sh "$scratch/keycloak/bin/kc.sh" start-dev --import-realm \
        --http-host=$provider --https-port=443 --https-certificate-file="$public/login.example.pem" \
        --https-certificate-key-file="$public/login.example.key" >"$scratch/keycloak.log" 2>&1 &
    services+=($!)
    disown "${services[@]}"

    soon s3 -X PUT
    soon access_token ann || soon access_token ann
}

stop_services() { kill -KILL "${services[@]}"; }

# s3 ARGUMENT…: sends a request for the bucket.
s3() {
    curl -fsS -m 10 --cacert "$scratch/public/ca.pem" --resolve $bucket_host:443:$storage --aws-sigv4 aws:amz:eu-west-1:s3 \
        --user YOUR-KEY-ID:YOUR-SECRET-KEY -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@" https://$bucket_host/
}

access_token() {
    curl -fsS -m 30 --cacert "$scratch/public/ca.pem" --resolve login.example:443:$provider \
        -d "grant_type=password&client_id=web&username=$1&password=secret" \
        https://login.example/realms/shop/protocol/openid-connect/token | jq -er .access_token
}
