# shellcheck shell=bash
# Shared by the checks. Each check installs one product of packaging/build as a user would, and starts it.
set -Eeuo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
dist=$PWD/target/dist
scratch=$(mktemp -d)

# A check defines `evidence`, which prints logs after a failure, and `clean_up`, which stops what it has started.
end() {
    local status=$?
    trap - ERR
    set +e
    if [ "$status" -ne 0 ]; then evidence >&2; fi
    clean_up
    rm -rf --one-file-system "$scratch"
    exit "$status"
}
trap end EXIT
trap 'exit 143' INT TERM
trap '[ "$BASH_SUBSHELL" -gt 0 ] || echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR

step() {
    printf '%3d s  %s\n' "$SECONDS" "$*"
}

# says PATTERN COMMAND…: the command succeeds, and a line of its output matches the pattern.
says() {
    local pattern=$1 output
    shift
    if output=$("$@" 2>&1) && grep -qE -- "$pattern" <<<"$output"; then return; fi
    printf '%s\nsaid: %s\n(expected: success, and %s)\n' "$*" "$output" "$pattern" >&2
    return 1
}

# rejects PATTERN COMMAND…: the command fails, and a line of its output matches the pattern.
rejects() {
    local pattern=$1 output
    shift
    if ! output=$("$@" 2>&1) && grep -qE -- "$pattern" <<<"$output"; then return; fi
    printf '%s\nsaid: %s\n(expected: failure, and %s)\n' "$*" "$output" "$pattern" >&2
    return 1
}

# soon COMMAND…: the command succeeds within three minutes. That is generous, because CI machines are busy.
soon() {
    local deadline=$((SECONDS + 180))
    until "$@" >"$scratch/soon.log" 2>&1; do
        if [ "$SECONDS" -ge "$deadline" ]; then
            cat "$scratch/soon.log" >&2
            echo "not within 180 s: $*" >&2
            return 1
        fi
        sleep 0.5
    done
}

# localhost_certificate NAME: creates NAME.pem and NAME.key, with an EC key.
localhost_certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost \
        -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout "$1.key" -out "$1.pem" 2>/dev/null
}

# systemd_container IMAGE OPTION…: starts a container without a network, and prints its id. systemd needs these rights
# to build the sandbox of a service, and control groups that it may write to. It starts only the journal, because the
# rest of a boot is for a machine of its own.
systemd_container() {
    docker run -d --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt apparmor=unconfined --cgroupns private \
        --network none --tmpfs /run -e container=docker "${@:2}" "$1" sh -c '
        umount -R /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup
        rm -r /lib/systemd/system/sysinit.target.wants && exec /lib/systemd/systemd --unit=systemd-journald.service'
}

# like_in_both_cells URL SECRET-FILE: eight users like the post p. Each half of the users' range has some of them.
like_in_both_cells() {
    local user signed
    for user in u{1..8}; do
        signed=$(printf '{"alg":"HS256"}' | base64url)
        signed+=.$(printf '{"sub":"%s","exp":%d}' "$user" $(($(date +%s) + 3600)) | base64url)
        signed+=.$(printf %s "$signed" | openssl dgst -sha256 -binary -hmac "$(cat "$2")" | base64url)
        soon curl -fsS -m 10 -X POST -H "Authorization: Bearer $signed" "$1/v1/posts/p/likes"
    done
}

base64url() { openssl base64 -A | tr '+/' '-_' | tr -d =; }
