#!/usr/bin/env bash
# Upgrades one of two regions from another checkout: the old data must open, and the mixed nodes must agree.
# Usage: bench/upgrade.sh OLD_CHECKOUT; needs curl. Exit code 0 if all holds.
set -euo pipefail
old=$(cd "$1" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.."
scratch=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$scratch"' EXIT

start() { # CHECKOUT NUMBER PEER_NUMBER [--found]
  "$1/likewise" node --cluster upgrade --region "r$2" --name "r$2-1" --data "$scratch/$2" --peer "127.0.78.$3:9080" \
    --http "127.0.78.$2:8080" --admin "127.0.78.$2:7080" --gossip "127.0.78.$2:9080" "${@:4}" >"$scratch/$2.log" 2>&1 &
}
ready() { curl -sf --retry 120 --retry-delay 1 --retry-connrefused -o "$scratch/ready" "http://127.0.78.$1:7080/readyz"; }
tap() { curl -sfi --fail-early --retry 3 -X "$2" "http://127.0.78.$1:8080/v1/posts/p/likes?user=$3" "${@:4}" >"$scratch/answer"; }
expect() { # NUMBER COUNT
  for _ in $(seq 60); do
    if curl -s "http://127.0.78.$1:8080/v1/posts/p/likes" | grep -q "\"count\":$2,"; then echo "r$1 counts $2"; return; fi
    sleep 1
  done
  echo "r$1 does not count $2" >&2; return 1
}

start "$old" 1 2 --found; first=$!
start "$old" 2 1 --found
ready 1; ready 2
tap 1 POST 'u[1-200]'; tap 2 POST 'u[101-300]'; tap 1 POST keyed -H 'Idempotency-Key: k'
expect 1 301
kill -9 $first; wait $first 2>/dev/null || true
tap 2 DELETE 'u[251-300]'

start . 1 2 # opens the old data
start . 3 2 # joins through the old node
ready 1; ready 3
tap 1 POST keyed -H 'Idempotency-Key: k'; grep -i '^Idempotent-Replayed: true' "$scratch/answer"
tap 1 DELETE 'u[1-50]'
for node in 1 2 3; do tap $node POST 'v[1-100]'; done
for node in 1 2 3; do tap $node POST "w$node"; done
for node in 1 2 3; do expect $node 304; done
