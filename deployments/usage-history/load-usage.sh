# See README.md.
set -eu
day=${1:-$(date -u -d yesterday +%F)}
file=$(mktemp)
trap 'rm "$file"' EXIT

quoratectl usage --domain api --period all -o csv --for program > "$file"
columns=$(LC_ALL=C awk -f columns.awk "$file")
psql -X -q --single-transaction -v ON_ERROR_STOP=1 -v day="$day" -v columns="$columns" -f load-usage.sql < "$file"
