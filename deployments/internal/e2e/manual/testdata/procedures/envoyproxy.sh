#@ ## What will change
# The cluster of the guide, an Envoy in each region, and the old service.
for name in edge-us edge-eu old; do
  addresses[$name]=$network.$((first_address + ${#addresses[@]}))
  mkdir "$machines/$name"
done
quoratectl init --coordinators c1.example.com,c2.example.com,c3.example.com \
  --agents us=us-1.example.com,us=us-2.example.com,eu=eu-1.example.com,eu=eu-2.example.com \
  --redis us=redis://redis-us.example.com:6379 --redis eu=redis://redis-eu.example.com:6379
for region in us eu; do
  start_redis $region
done
install_on() {
  scp -rp cluster/$1/* root@$1:/etc/quorate
  ssh root@$1 systemctl start $2
}
for host in c{1,2,3}.example.com; do install_on $host quorate-coordinator; done
export QUORATE_ENDPOINTS=c1.example.com:7600,c2.example.com:7600,c3.example.com:7600
export QUORATE_TLS_CA=cluster/operator/ca.crt
use_certificate cluster/operator/operator-admin
await quoratectl cluster status --wait 5s
for host in {us,eu}-{1,2}.example.com; do install_on $host quorate-agent; done

# quorate-dev stands in for envoyproxy/ratelimit: it has the same protocol, and here counts in each region separately.
declare -A old_ports=([us]=8081 [eu]=8091)
start_old_service() {
  cat >"$machines/old/edge.yaml" <<RULES
{domain: edge, enforcement: per_region, descriptors: [{key: project, rate_limit: {unit: minute, requests_per_unit: 60}}]}
RULES
  on old start_service quorate-dev --host "${addresses[old]}" --coordinator-port 0 --console-port 0 --api-port 0 \
    --ready-file started edge.yaml
  await test -e "$machines/old/started"
}
start_old_service

descriptors='rate_limits: [{actions: [{request_headers: {header_name: x-project, descriptor_key: project}}]}]'
cat >old-filter.yml <<FILTER
- name: envoy.filters.http.ratelimit
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
    domain: edge
    $descriptors
    timeout: 5s
    enable_x_ratelimit_headers: DRAFT_VERSION_03
    rate_limit_service: {transport_api_version: V3, grpc_service: {envoy_grpc: {cluster_name: old}}}
FILTER

# start_envoy REGION FILTER... restarts the region's Envoy with the guide's cluster, and the filters in these files.
# Its timeouts are longer, for a busy machine. eu still has its descriptors in the deprecated field of a virtual host.
start_envoy() {
  local region=$1 name=edge-$1 of_host= edit_filters=
  if [[ $region = eu ]]; then
    of_host=$descriptors
    edit_filters='/ rate_limits:/d'
  fi
  on $name crash
  sed -e "$resolve" -e 's/timeout: [0-9.]*s/timeout: 30s/g' >"$machines/$name/envoy.yaml" <<CONFIG
static_resources:
  listeners:
  - address: {socket_address: {address: ${addresses[$name]}, port_value: 10080}}
    filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: ingress
          route_config:
            virtual_hosts:
            - name: application
              domains: ["*"]
              routes: [{match: {prefix: /}, route: {cluster: application}}]
              $of_host
          http_filters:
$(cat "${@:2}" | sed -e "$edit_filters" -e 's/^/          /')
          - name: envoy.filters.http.router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  - address: {socket_address: {address: ${addresses[$name]}, port_value: 9000}}
    filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: application
          route_config:
            virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, direct_response: {status: 200}}]}]
          http_filters:
          - name: envoy.filters.http.router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
$(sed -e 's/^/  /' -e "s/ us-/ $region-/" agents.yml)
$(envoy_cluster application "${addresses[$name]}" 9000)
$(envoy_cluster old "${addresses[old]}" "${old_ports[$region]}")
CONFIG
  on $name start_service envoy -c envoy.yaml --concurrency 1 --disable-hot-restart -l warning
  await curl -sf $name.example.com:10080
}

# envoy_cluster NAME ADDRESS PORT
envoy_cluster() {
  cat <<CLUSTER
  - name: $1
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http2_protocol_options: {}}
    load_assignment:
      cluster_name: $1
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: $2, port_value: $3}}}}]}]
CLUSTER
}

# admitted REGION KEY COUNT sends requests through the region's Envoy, and prints how many got a 200.
admitted() {
  curl -s -w '%{http_code}\n' -H "X-Project: $2" "edge-$1.example.com:10080/[1-$3]" | grep -c '^200$' || true
}
is_admitted() { test "$(admitted "$@")" = "$3"; }

#@ ## 2. Turn shadow mode on
await_rules

#@ Roll this out in every region
for region in us eu; do start_envoy $region old-filter.yml new-filter.yml; done
is_admitted us globex 55 || fail 'us denies in shadow mode'
is_admitted eu globex 20 || fail 'eu denies in shadow mode'
sleep 2 # eu learns what us has admitted
is_admitted eu globex 35 || fail 'eu denies in shadow mode'
is_admitted us acme 30 || fail 'us denies below the limit'
# On a busy machine, the report of us can come too late to count. Further requests then exceed the global limit.
is_throttled() {
  says 'globex.*[1-9][0-9]* (shadow)' quoratectl top && return
  for region in us eu; do admitted $region globex 10 >/dev/null; done
  return 1
}
await is_throttled
await says acme quoratectl top

#@ Send a request as globex
echo '    enable_x_ratelimit_headers: DRAFT_VERSION_03' | cat new-filter.yml - >only-filter.yml
start_envoy us only-filter.yml

#@ Watch the region's 429s
# quorate alone now limits us: to a burst of 60, and one more for each second that the requests take.
began=$SECONDS
have=$(admitted us initech 200)
((have >= 60 && have <= 61 + SECONDS - began)) || fail "$have requests were admitted in $((SECONDS - began)) s"

#@ Only then turn shadow mode on again
start_envoy us old-filter.yml new-filter.yml

#@ END
# The old service limits us again, and quorate denies nothing.
await says 'edge deny nobody in us' quoratectl doctor
await is_admitted us initech 10
