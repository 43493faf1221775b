#!/usr/bin/env bash
# Prints small-limits.txt: the wrong denials of one customer who uses 80 % of a small limit, evenly over the regions.
# It needs quorate-sim and redis-server in the PATH, and takes about ten minutes.
set -euo pipefail
scenario=$(mktemp)
trap 'rm "$scenario"' EXIT

command=run
delay=80ms
commit=80ms
limits=1

# denied RATE UNIT REGIONS DURATION
denied() {
  local all=() i
  for ((i = 1; i <= limits; i++)); do
    all+=("{name: l$i, unit: $2, requests_per_unit: $1},")
  done
  cat >"$scenario" <<END
rules: |
  {domain: api, descriptors: [{key: user, rate_limits: [${all[*]}]}]}
keys: [{domain: api, descriptor: {user: ann}}]
regions: [$(seq -s, -f r%g "$3")]
network: {delay: $delay}
log: {commit: $commit}
load: [{steady: $(awk "BEGIN { print 0.8 * $1 / $3 }")/$2}]
duration: $4
END
  quorate-sim $command "$scenario" | sed -nE 's/^wrong denials (0$|[0-9]+ \(([0-9.]+) %.*)/\2/p' |
    awk '{ printf "%.1f %%", $1 }'
}

# row RATE UNIT DURATION [REMARK]
row() {
  local regions line="$1 a $2${4:+, $4}"
  for regions in 2 3 5 12 30; do
    line+=" | $(denied "$1" "$2" $regions "$3")"
  done
  echo "$line"
}

quorate-sim --version
echo "sim/results/small-limits.sh: wrong denials in 2, 3, 5, 12 and 30 regions"
echo "with a round trip of 160 ms to the coordinators, and commits of 80 ms"
row 2 second 10m
row 4 second 10m
row 5 second 10m
row 10 second 10m
row 20 second 10m
row 100 second 2m
row 5 minute 2h
row 60 minute 1h
row 300 minute 10m
limits=2 row 5 second 10m "under two such limits"
delay=120ms commit=160ms row 5 second 10m "with the leader 240 ms away, and commits of 160 ms"
echo "4 a second, on real processes | | $(command=live denied 4 second 3 5m) | | |"
