# What the hidden steps of all pages share: waits, checks and the background load.

# await COMMAND... repeats a command until it succeeds. Its last output is shown if the test times out.
await() {
  until "$@" >awaited 2>&1; do
    check_services
    sleep 0.5
  done
}

# says PATTERN COMMAND... checks a command's output, whatever its exit code.
says() {
  local output=$("${@:2}" 2>&1)
  grep -q -- "$1" <<<"$output" && return 0
  echo "${*:2}: want $1 in: $output" >&2
  return 1
}

await_ready() {
  local name
  for name; do await curl -sf "$name.example.com:8080/readyz"; done
}

await_rules() { await says 'in force now' quoratectl rules get; }

# await_agents COUNT waits until doctor passes with that many agents.
await_agents() { await is_healthy_with "$1"; }
is_healthy_with() { quoratectl doctor >report && grep "^agents  *ok  *$1 agents" report; }

distribute_revocations() {
  local host
  for host in {c1,c2,c3,us-1,us-2,eu-1,eu-2}.example.com; do scp cluster/ca/revoked root@$host:./etc; done
}

# revoke_everywhere NAME issues a certificate and revokes it, so that a step can check that a new machine knows.
revoke_everywhere() {
  quoratectl certs issue --dir cluster/ca "$1"
  quoratectl certs revoke --dir cluster/ca "$1"
  distribute_revocations
}

# use_certificate PATH selects PATH.crt and PATH.key for quoratectl.
use_certificate() { export QUORATE_TLS_CERT=$1.crt QUORATE_TLS_KEY=$1.key; }

# as NAME ARGS... runs quoratectl with a certificate from the CA's directory.
as() (
  use_certificate "cluster/ca/$1"
  quoratectl "${@:2}"
)

http_status() { curl -s -o /dev/null -m 20 -w '%{http_code}' "$@" || true; }

# check AGENT KEY HITS prints the status of a check. /json takes a cost without the client token, which a page rotates.
check() {
  local descriptor='{"entries": [{"key": "api_key", "value": "'$2'"}]}'
  http_status -H 'Content-Type: application/json' \
    -d '{"domain": "shop", "descriptors": ['"$descriptor"'], "hits_addend": '"$3}" "$1.example.com:8080/json"
}

# probe runs on an agent's machine. From the moment that it is ready until it is stopped, an agent must decide.
# The file evacuated stands for a load balancer that sends the machine no traffic.
probe() {
  local pid now ready status
  if [[ -e evacuated ]]; then return 0; fi
  read -r pid <pid || return 0
  read -r ready <ready || true
  if [[ $ready != "$pid" ]]; then
    curl -sf -o /dev/null localhost:8080/readyz || return 0
    echo "$pid" >ready
  fi
  status=$(check "$machine" audited 4)
  read -r now <pid || true
  if [[ $status = 200 || $now = "$pid" ]]; then echo "$SECONDS $machine $status"; fi
}

# send_load asks all agents for one key, far above its limit, until the file stop-load exists. See checkAudit.
send_load() {
  SECONDS=0
  until [[ -e stop-load ]]; do
    for name in us-1 eu-1 us-2 eu-2 ap-1; do on $name probe 2>/dev/null; done
    sleep 0.3
  done >audit
}

stop_load() {
  touch stop-load
  wait $load
}
