# The set-up and the faults around the commands of docs/partner.md. The test replaces all ports by free ones.
export QUORATE_ENDPOINTS=127.0.0.1:7701 QUORATE_CLIENT_TOKEN=only-for-this-example
PARTNER_URL=http://127.0.0.1:9000

start_coordinator() {
  quorate-coordinator --node n1 --data-dir data --initial-cluster n1=127.0.0.1:7711 --regions us=1,eu=1 \
    --grpc-addr 127.0.0.1:7701 --raft-addr 127.0.0.1:7711 --admin-addr 127.0.0.1:7781 2>>n1.log &
  quoratectl cluster status --wait 3m
}

# start_agent REGION REDIS ADDRESS
start_agent() {
  quorate-agent --region $1 --redis redis://$2 --http-addr $3 --grpc-addr '' --admin-addr '' \
    --coordinators 127.0.0.1:7701 2>>$1.log &
}

start_regions() {
  redis-server --bind 127.0.0.1 --port 6391 --save '' >>redis.log &
  redis-server --bind 127.0.0.1 --port 6392 --save '' >>redis.log &
  start_agent eu 127.0.0.1:6392 127.0.0.1:8112
  start_agent us 127.0.0.1:6391 127.0.0.1:8111
  us_agent=$!
}

await_rules() {
  until quoratectl rules get 2>&1 | grep 'in force now'; do sleep 0.5; done
}

# Each region gets python_worker, the page's command, with large jobs, and the Go worker with small ones.
start_workers() {
  python3 server.py 9000 2>>partner.log &
  until curl -s $PARTNER_URL/use; do sleep 1; done
  for AGENT_URL in http://127.0.0.1:8111 http://127.0.0.1:8112; do
    python_worker >>workers.log 2>&1 &
    worker $AGENT_URL $PARTNER_URL >>workers.log 2>&1 &
  done
}

restart_agent() {
  kill $us_agent
  wait $us_agent
  start_agent us 127.0.0.1:6391 127.0.0.1:8111
}

reset_statistics() { curl -s -X POST $PARTNER_URL/count; }
refuse_one_call() { curl -s -X POST $PARTNER_URL/refuse; }
