#!/usr/bin/env bash
# Prints small-limits.txt: the wrong denials of one customer who uses 80 % of a small limit, evenly over the regions.
# It needs quorate-sim in the PATH.
set -euo pipefail
scenario=$(mktemp)
trap 'rm "$scenario"' EXIT

# denied RATE UNIT REGIONS COUNT DURATION
denied() {
  cat >"$scenario" <<END
limit: {rate: $1, unit: $2}
regions: [$3]
network: {delay: 80ms}
log: {commit: 80ms}
load: [{steady: $(awk "BEGIN { print 0.8 * $1 / $4 }")/$2}]
duration: $5
END
  quorate-sim run "$scenario" | sed -nE 's/^wrong denials (0$|[0-9]+ \(([0-9.]+) %.*)/\2/p' | awk '{ printf "%.1f %%", $1 }'
}

quorate-sim --version
echo "sim/results/small-limits.sh: wrong denials in 2, 3, 5, 12 and 30 regions"
echo "with a round trip of 160 ms to the coordinators, and commits of 80 ms"
for limit in "2 second 10m" "5 second 10m" "10 second 10m" "20 second 10m" "100 second 2m" \
  "5 minute 2h" "60 minute 1h" "300 minute 10m"; do
  read -r rate unit duration <<<"$limit"
  two=$(denied "$rate" "$unit" a,b 2 "$duration")
  three=$(denied "$rate" "$unit" a,b,c 3 "$duration")
  five=$(denied "$rate" "$unit" a,b,c,d,e 5 "$duration")
  twelve=$(denied "$rate" "$unit" "$(seq -s, -f r%g 12)" 12 "$duration")
  thirty=$(denied "$rate" "$unit" "$(seq -s, -f r%g 30)" 30 "$duration")
  echo "$rate a $unit | $two | $three | $five | $twelve | $thirty"
done
