#!/usr/bin/env bash
# Measures what a second node in a region costs and brings. Three clusters on this machine take turns:
# "single" has one node, "node" has two nodes with acks node, and "region" has two nodes with acks region.
# Usage: bench/region.sh [ROUNDS] [SECONDS] [WARM_UP_SECONDS] [DELAY_MS]; needs wrk and curl. See docs/benchmarks.md.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
rounds=${1:-3} seconds=${2:-6} warm_up=${3:-30} delay=${4:-2}
scratch=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$scratch"' EXIT
./likewise --version >/dev/null # builds, if need be

# Node N is called us-N. Its ports are 1838N (HTTP), 1738N (admin) and 1938N (gossip).
clusters=(single node region)
declare -A nodes=([single]='0' [node]='1 2' [region]='3 4')

start() { # CLUSTER NODE [FLAG...]
  ./likewise node --cluster "$1" --region us --name "us-$2" --data "$scratch/$2" --found --chaos true \
    --http "127.0.0.1:1838$2" --admin "127.0.0.1:1738$2" --gossip "127.0.0.1:1938$2" "${@:3}" >"$scratch/$2.log" 2>&1 &
  pids[$2]=$!
}
metrics() { curl -sf "http://127.0.0.1:1738$1/metrics"; }

counters() { # CLUSTER: prints lines of "NAME VALUE". CPU is in microseconds, at 100 ticks a second.
  local n
  for n in ${nodes[$1]}; do
    metrics "$n" | awk '/^likewise_(taps_durable|forwards)_total/{split($1, label, "\""); print label[2], $2}
      /^likewise_(corrections_total|sync_duration_seconds_(sum|count))/{print substr($1, 10), $2}'
    awk -v n="$n" '{print "all" n, ($14 + $15) * 10000}' "/proc/${pids[n]}/stat"
    # A thread may end while its file is read.
    { cat "/proc/${pids[n]}"/task/*/stat 2>/dev/null || true; } |
      awk -v n="$n" '$2 ~ /^\(likewise-/{split($2, name, /[-)]/); print name[2] n, ($14 + $15) * 10000}'
  done
}
report() { # CLUSTER PROGRAM [AWK_FLAG...]: the program finds the growth of each counter since "before" in d[NAME]
  counters "$1" | awk -v cluster="$1" "${@:3}" "{d[\$1] += NR == FNR ? -\$2 : \$2} END{$2}" "$scratch/before" -
}
settle() { # CLUSTER: waits until both nodes have all records, so that a round pays for all its work
  local n
  for n in ${nodes[$1]}; do
    while [[ $(curl -sf "http://127.0.0.1:1738$n/v1/admin/peers") =~ \"lag_records\":[1-9] ]]; do sleep 0.1; done
  done
}

hot_post() { # CLUSTER SECONDS: two loads of 32 connections, one for each node
  local taps rate errors
  counters "$1" >"$scratch/before"
  SIDE=a wrk -t1 -c32 -d"$2s" -s bench/like.lua "http://127.0.0.1:1838${nodes[$1]% *}" >"$scratch/a" &
  SIDE=b wrk -t1 -c32 -d"$2s" -s bench/like.lua "http://127.0.0.1:1838${nodes[$1]#* }" >"$scratch/b"
  wait $!
  settle "$1"
  read -r taps rate errors < <(awk '/requests in/{n += $1} /Requests\/sec/{r += $2} /Non-2xx/{e += $NF}
    /Socket errors/{e += $4 + $6 + $8 + $10} END{print n, r, e + 0}' "$scratch/a" "$scratch/b")
  report "$1" '
    printf "%-6s taps/s %.0f  errors %d  region%% %.2f", cluster, rate, errors, 100 * d["region"] / (d["region"] + d["node"])
    printf "  answered %d  declined %d  timeout %d  full %d  corrections %d\n",
      d["answered"], d["declined"], d["timeout"], d["full"], d["corrections_total"]
    for (i = 1; i <= split(nodes, each); i++) {
      n = each[i]
      printf "  us-%d cpu %.1f  http %.1f  writers %.1f  sync %.1f  links %.1f\n", n,
        d["all" n] / taps, d["http" n] / taps, d["writer" n] / taps, d["sync" n] / taps, d["gossip" n] / taps
    }' -v nodes="${nodes[$1]}" -v taps="$taps" -v rate="$rate" -v errors="$errors"
}

user_at() { # NODE: prints a user whose home is this node. A tap's version names the home.
  local k
  for k in $(seq 100); do
    if [[ $(curl -sf -X POST -H "X-User-Id: h$k" "http://127.0.0.1:1838$1/v1/posts/home/likes") = *"/us-$1/"* ]]; then
      echo "h$k"
      return
    fi
  done
  echo "us-$1 is the home of no user" >&2
  return 1
}
median() { # NODE SECONDS WRK_FLAG...: prints the median latency of one connection, in microseconds
  wrk -t1 -c1 -d"$2s" --latency "${@:3}" "http://127.0.0.1:1838$1/v1/posts/home/likes" >"$scratch/a"
  if grep -E 'Non-2xx|Socket errors' "$scratch/a" >&2; then return 1; fi
  awk '$1 == "50%"{printf "%.0f\n", $2 * ($2 ~ /us/ ? 1 : $2 ~ /ms/ ? 1e3 : 1e6)}' "$scratch/a"
}
latency() { # CLUSTER SECONDS: one connection at the user's home
  local home=${nodes[$1]% *} user p50 direct forwarded
  user=$(user_at "$home")
  # The links' own pings count whole milliseconds. So the round trip is what forwarding adds to a read.
  direct=$(median "$home" 1 -H "X-User-Id: $user")
  forwarded=$(median $((home + 1)) 1 -H "X-User-Id: $user")
  counters "$1" >"$scratch/before"
  p50=$(LIKER=$user median "$home" "$2" -s bench/one-user.lua)
  report "$1" 'printf "%-6s p50 %.0f  round-trip %.0f  sync %.0f  region%% %.2f  forwarded %d\n", cluster, p50, trip,
    1e6 * d["sync_duration_seconds_sum"] / d["sync_duration_seconds_count"],
    100 * d["region"] / (d["region"] + d["node"]), d["answered"]' -v p50="$p50" -v trip=$((forwarded - direct))
}
latencies() {
  for _ in $(seq "$rounds"); do
    latency node $(((seconds + 2) / 3))
    latency region $(((seconds + 2) / 3))
  done | with_medians
}

with_medians() { # copies lines of "ROW NAME VALUE NAME VALUE ...", and then prints each row with its medians
  tee "$scratch/rounds"
  echo 'medians:'
  awk '!($1 in count){order[++rows] = $1} {n = ++count[$1]; line[$1] = $0
      for (f = 3; f <= NF; f += 2) {
        for (i = n; i > 1 && v[$1, f, i - 1] > $f + 0; i--) v[$1, f, i] = v[$1, f, i - 1]
        v[$1, f, i] = $f + 0
      }}
    END{for (r = 1; r <= rows; r++) {
      $0 = line[order[r]]; n = count[$1]; printf "%s", substr($0, 1, 6)
      for (f = 3; f <= NF; f += 2) printf "  %s %s", $(f - 1), (v[$1, f, int((n + 1) / 2)] + v[$1, f, int(n / 2) + 1]) / 2
      print ""
    }}' "$scratch/rounds"
}

start single 0
start node 1 --acks node --peer 127.0.0.1:19382
start node 2 --acks node --peer 127.0.0.1:19381
start region 3 --acks region --peer 127.0.0.1:19384
start region 4 --acks region --peer 127.0.0.1:19383
for n in "${!pids[@]}"; do
  until grep -sqx ready "$scratch/$n.log"; do
    kill -0 "${pids[n]}" || { cat "$scratch/$n.log" >&2; exit 1; }
    sleep 0.2
  done
done
for cluster in "${clusters[@]}"; do hot_post "$cluster" "$warm_up" >/dev/null; done

echo "One hot post. Forwards by outcome. Each node's CPU in microseconds, divided by the taps of its whole cluster."
for _ in $(seq "$rounds"); do
  for cluster in "${clusters[@]}"; do hot_post "$cluster" "$seconds"; done
done | with_medians

printf '\n%s\n' "One connection at the user's home. Median tap, median round trip and mean sync, in microseconds."
for cluster in node region; do latency "$cluster" 1 >/dev/null; done # warm up
latencies

printf '\n%s\n' "The same with a delay of $delay ms in each direction between the nodes."
for n in 1 3; do ./likewise link "us-$((n + 1))" --delay "${delay}ms" --admin "http://127.0.0.1:1738$n" >/dev/null; done
latencies
