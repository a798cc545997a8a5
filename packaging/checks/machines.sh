# shellcheck shell=bash disable=SC2154
# The three machines of docs/how-to/operate/deploy.md. Each is a container with systemd, and the check's own network
# namespace is their router. The check's first argument is their image, a Debian that .ci/packages builds.

image=${1:?usage: $0 IMAGE}

if [ "${2:-}" != inside ]; then
    evidence() { :; }
    clean_up() { :; }
    unshare --net --mount "packaging/checks/${0##*/}" "$image" inside
    exit
fi

declare -A addresses=([admin]=10.0.0.11 [eu-1]=10.1.0.11 [us-1]=10.2.0.11) machines=()
declare -A public_addresses=([eu-1]=203.0.113.11 [us-1]=198.51.100.11)

evidence() {
    tail -n 5 "$scratch"/*.log
    on admin 'likewise status'
    for host in "${!machines[@]}"; do as_root "$host" journalctl --no-pager -n 30 -u 'likewise*' -u prometheus; done
}

clean_up() {
    docker rm -fv "${machines[@]}" >/dev/null
    stop_services
}

as_root() { docker exec -i "${machines[$1]}" "${@:2}"; }

# on HOST COMMANDS: runs them as the user, in a shell that keeps its variables and umask between calls.
on() {
    docker exec -u ann -e USER=ann -w /home/ann "${machines[$1]}" bash -e -o pipefail -c \
        ". ~/.shell; set -a; $2"$'\n''{ export -p; umask -p; } >~/.shell'
}

start_machine() {
    local address=${addresses[$1]} public=${public_addresses[$1]:-} pid
    machines[$1]=$(systemd_container "$image" --hostname "$1" -v "$scratch/hosts:/etc/hosts:ro")
    pid=$(docker inspect -f '{{.State.Pid}}' "${machines[$1]}")
    ip link add "$1" up type veth peer name eth0 netns "$pid"
    ip address add "${address%.*}.1/24" dev "$1"
    nsenter -t "$pid" -n sh -c "ip address add $address/24 dev eth0 && ip link set eth0 up && ip route add default via ${address%.*}.1"
    if [ -n "$public" ]; then
        nsenter -t "$pid" -n ip address add "$public" dev eth0
        ip route add "$public" via "$address"
    fi
    soon as_root "$1" systemctl is-active systemd-journald
    tar -C "$scratch" -c public/ca.pem .ssh | as_root "$1" sh -ec '
        useradd -m -s /bin/bash ann && echo "ann ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/ann
        tar -x -C /home/ann && mv /home/ann/public /opt && touch /home/ann/.shell
        chown -R ann: /home/ann && chmod 700 /home/ann
        cp /opt/public/ca.pem /usr/local/share/ca-certificates/public.crt && update-ca-certificates
        systemctl start ssh' >/dev/null
}

# run_on HOST FILE: runs a block of a guide, and adds its output to $scratch/transcript.
run_on() {
    on "$1" "$(cat "$2")" >"$scratch/block.log" 2>&1 || { cat "$scratch/block.log"; false; }
    cat "$scratch/block.log" >>"$scratch/transcript"
}

# set_dns PAGE: replaces the public DNS records with those of the page. One hosts file serves the check and all machines.
set_dns() {
    {
        printf '%s\n' '127.0.0.1 localhost' '127.0.0.2 www.example' "$provider login.example" "$storage $bucket_host"
        for host in "${!addresses[@]}"; do echo "${addresses[$host]} $host"; done
        sed -n 's/^\([a-z.]*\)\. .* A  *\([0-9.]*\)$/\2 \1/p' "$1"
    } >"$scratch/hosts"
}

# Starts the machines, and runs the commands of the guide as written, as an ordinary user.
deploy() {
    local page=docs/how-to/operate/deploy.md host hosts block
    step 'the identity provider, the bucket and three machines start'
    set_dns $page
    mount --bind "$scratch/hosts" /etc/hosts
    start_services
    sysctl -qw net.ipv4.ip_forward=1
    mkdir -m 700 "$scratch/.ssh"
    docker run --rm --network none -v "$scratch/.ssh:/ssh" "$image" ssh-keygen -q -t ed25519 -N '' -f /ssh/id_ed25519
    cp "$scratch/.ssh/id_ed25519.pub" "$scratch/.ssh/authorized_keys"
    echo 'StrictHostKeyChecking accept-new' >"$scratch/.ssh/config"
    for host in "${!addresses[@]}"; do start_machine "$host"; done
    tar -C "$scratch/public" -c likes.example.{pem,key} -C "$dist" "$(basename "$dist"/likewise_*.deb)" \
        | docker exec -i -u ann "${machines[admin]}" tar -x -C /home/ann
    on admin "TOKEN=$(access_token ann)"

    blocks $page
    for block in "$scratch"/blocks/*; do
        hosts=$(sed -n '1s/^# On //p' "$block")
        step "on ${hosts:?$block names no machine}: $(sed -n 2p "$block" | cut -c 1-70)"
        for host in ${hosts// and / }; do run_on "$host" "$block"; done
    done
}
