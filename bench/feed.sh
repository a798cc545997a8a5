#!/usr/bin/env bash
# Compares pages of 20 posts for a user with the no-op route. The store has 1,000,000 posts and 10,000,000 likes. Pages
# and likes are drawn by Zipf (s = 1).
# Usage: [DATA=DIR] bench/feed.sh [LIKES [ROUNDS [SECONDS [CONNECTIONS]]]]; needs wrk, curl and 1 GiB of disk.
# DIR keeps the data. With 0 likes, the script uses the data of an earlier run.
set -euo pipefail
likes=${1:-10000000} rounds=${2:-3} seconds=${3:-20} connections=${4:-64} data=${DATA:-}
source "$(dirname "${BASH_SOURCE[0]}")/read-node.sh"

start=$SECONDS
awk -v likes="$likes" 'BEGIN {
    srand(1)
    for (i = 0; i < likes; i++)
        printf "{\"user\":\"u%d\",\"post\":\"p%d\",\"action\":\"like\"}\n", i % 1000000, int(exp(rand() * log(1000000)))
}' | like
echo "$likes likes in $((SECONDS - start)) s"

for round in $(seq 0 "$rounds"); do
    echo "round $round$([ "$round" = 0 ] && echo ', to warm up')"
    PAGES=no measure no-op -s bench/feed.lua http://127.0.0.1:18080
    PAGES=yes measure page -s bench/feed.lua http://127.0.0.1:18080
done
