# See README.md. The arguments go to psql, like -v meter=none.
set -euo pipefail
file=$(mktemp)
trap 'rm "$file"' EXIT

quoratectl usage --domain "${DOMAIN:-api}" --period all -o csv --for program > "$file"
columns=$(LC_ALL=C awk -f columns.awk "$file")
# A customer's key can have escape codes, which must not reach the terminal.
psql -XqAt -v columns="$columns" "$@" -f invoices.sql < "$file" |
  LC_ALL=C sed -E $'s/[[:cntrl:]]|\xc2[\x80-\x9f]/?/g'
