# See README.md. The arguments go to psql, like -v meter=none.
set -eu
file=$(mktemp)
trap 'rm "$file"' EXIT

quoratectl usage --domain "${DOMAIN:-api}" --period all -o csv --for program > "$file"
columns=$(head -n 1 "$file" | sed 's/[^,]*/"&" text/g')
psql -XqAt -v columns="$columns" "$@" -f invoices.sql < "$file"
