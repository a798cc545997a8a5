#!/usr/bin/env bash
# Builds a base image without a registry: a minimal Debian from debootstrap, plus any packages that you name.
# Usage: docker/base.sh TAG [PACKAGE,…]. Needs root, debootstrap and a container engine.
set -euo pipefail
tag=${1:?usage: docker/base.sh TAG [PACKAGE,…]}
mirror=${DEBIAN_MIRROR:-http://deb.debian.org/debian}
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT

debootstrap --variant=minbase ${2:+"--include=$2"} bookworm "$scratch/root" "$mirror" >"$scratch/log" 2>&1 \
    || { tail -n 20 "$scratch/log" >&2; exit 1; }
rm -rf "$scratch"/root/var/cache/apt "$scratch"/root/var/lib/apt/lists/* "$scratch"/root/usr/share/{man,locale}/*
# These files describe the build machine: its name, its name servers, its mirror and the directory above.
rm -f "$scratch"/root/etc/{hostname,resolv.conf,apt/sources.list} "$scratch"/root/var/log/bootstrap.log
find "$scratch/root/usr/share/doc" -type f ! -name copyright -delete
tar -C "$scratch/root" -c . | docker import --change 'CMD ["bash"]' - "$tag" >/dev/null
echo "$tag: Debian bookworm"
