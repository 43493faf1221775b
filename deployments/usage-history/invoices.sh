# See README.md. The arguments go to psql, like -v budget=requests.
set -eu
file=$(mktemp)
trap 'rm "$file"' EXIT

quoratectl usage --domain "${DOMAIN:-api}" --period all -o csv --for program > "$file"
columns=$(LC_ALL=C awk -f columns.awk "$file")
# The lines are printed only once they are committed.
lines=$(psql -XqAt -v columns="$columns" -v key=org -v budget=tokens -v since=-infinity "$@" -f invoices.sql < "$file")
[ -z "$lines" ] || printf '%s\n' "$lines"
