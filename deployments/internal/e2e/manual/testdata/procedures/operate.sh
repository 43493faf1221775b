#@ ## See who is throttled
mkdir before
sed 's/: 60,/: 600,/' api.yaml >before/api.yaml
quoratectl rules apply before/api.yaml -m 'first limits'
await_rules

# send AGENT QUERY N sends N checks of the domain api, and prints their statuses.
send() {
  local i
  for ((i = 0; i < $3; i++)); do http_status "$1.example.com:8080/v1/check?domain=api&$2"; done
}

# spend AGENT KEY VALUE HITS must be admitted.
spend() {
  local descriptor='{"entries": [{"key": "'$2'", "value": "'$3'"}]}'
  says 200 http_status -H 'Content-Type: application/json' \
    -d '{"domain": "api", "descriptors": ['"$descriptor"'], "hits_addend": '"$4}" "$1.example.com:8080/json"
}

spend us-1 account acme 100
says 429 send us-1 account=acme 3
spend us-1 account globex 40
spend eu-1 account globex 30
spend eu-1 remote_address 203.0.113.7 200
await says 'acme .* 3  *us' quoratectl top
await says 'globex .* \(eu,us\|us,eu\)' quoratectl top
await says 203.0.113.7 quoratectl top

# The page does not show the domain shop, which has the background load.
eval "unfiltered_$(declare -f quoratectl)"
quoratectl() { unfiltered_quoratectl "$@" | grep -v '^shop '; }

#@ ## Change rules
eval "$(declare -f unfiltered_quoratectl | sed '1s/^unfiltered_//')"

#@ First see what would change
# The estimate leaves out the last seconds, for which regions may still report.
await says 'denied about' quoratectl rules diff api.yaml

#@ ## Roll back
await_rules
await says 'q=60;' curl -si 'eu-1.example.com:8080/v1/check?domain=api&remote_address=192.0.2.1'

#@ END
await_rules
await says 'q=600;' curl -si 'eu-1.example.com:8080/v1/check?domain=api&remote_address=192.0.2.1'
