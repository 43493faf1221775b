# quorate on one machine: three coordinators, two regions with a Redis each, Prometheus and Grafana.
#
#   docker compose -f deployments/compose.yaml up
#
# http://localhost:7680  see how the limits are divided among the regions
# http://localhost:3000  a dashboard, with the user and the password admin
# http://localhost:8080  the region us: curl 'localhost:8080/v1/check?domain=api&user=ann'
# http://localhost:8090  the region eu
#
# The limits are in the folder rules; save a file there, and it is in force. To try it in production you also
# need certificates, see docs/security.md, and machines that do not fail together.

name: quorate

x-coordinator: &coordinator
  image: &image ghcr.io/quorate/quorate:${QUORATE_VERSION:-latest}
  command: [quorate-coordinator]
  restart: always
  environment: &cluster
    QUORATE_INITIAL_CLUSTER: coordinator-1=coordinator-1:7601,coordinator-2=coordinator-2:7601,coordinator-3=coordinator-3:7601
    QUORATE_REGIONS: us=1,eu=1
    QUORATE_RULES: /rules
    QUORATE_RULES_SHARED: "true"   # edits between `down` and `up` take effect too, after two minutes
    QUORATE_DATA_DIR: /var/lib/quorate
    QUORATE_ADMIN_ADDR: ":7680"
    QUORATE_INSECURE: "true"   # no certificates: every container of this project can change all limits
    # For quoratectl: docker compose exec coordinator-1 quoratectl cluster status
    QUORATE_ENDPOINTS: &coordinators coordinator-1:7600,coordinator-2:7600,coordinator-3:7600

x-agent: &agent
  image: *image
  command: [quorate-agent]
  restart: always
  healthcheck: {test: [CMD, quorate-agent, check-ready], interval: 5s, start_period: 2m}   # for `up --wait`
  environment: &region
    QUORATE_COORDINATORS: *coordinators
    QUORATE_ADMIN_ADDR: ":6070"
    QUORATE_TRUST_QUERY: "true"   # so that you can try larger requests with curl, like …&hits=50

x-redis: &redis
  image: redis:8
  restart: always
  # A Redis that evicts buckets would let too many requests pass. Without appendonly, a restart would lose them.
  command: [redis-server, --maxmemory-policy, noeviction, --appendonly, "yes"]

services:
  coordinator-1:
    <<: *coordinator
    environment: {<<: *cluster, QUORATE_NODE: coordinator-1}
    ports: ["127.0.0.1:7680:7680"]
    volumes: ["coordinator-1:/var/lib/quorate", "./rules:/rules:ro"]
  coordinator-2:
    <<: *coordinator
    environment: {<<: *cluster, QUORATE_NODE: coordinator-2}
    volumes: ["coordinator-2:/var/lib/quorate", "./rules:/rules:ro"]
  coordinator-3:
    <<: *coordinator
    environment: {<<: *cluster, QUORATE_NODE: coordinator-3}
    volumes: ["coordinator-3:/var/lib/quorate", "./rules:/rules:ro"]

  agent-us-1:
    <<: *agent
    environment: {<<: *region, QUORATE_REGION: us, QUORATE_REDIS: "redis://redis-us:6379"}
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:8081:8081"]
  agent-eu-1:
    <<: *agent
    environment: {<<: *region, QUORATE_REGION: eu, QUORATE_REDIS: "redis://redis-eu:6379"}
    ports: ["127.0.0.1:8090:8080", "127.0.0.1:8091:8081"]
  redis-us:
    <<: *redis
    volumes: ["redis-us:/data"]
  redis-eu:
    <<: *redis
    volumes: ["redis-eu:/data"]

  prometheus:
    image: prom/prometheus:v3.5.0
    volumes: ["./prometheus:/etc/prometheus:ro"]
    command: [--config.file=/etc/prometheus/prometheus.yaml]
  grafana:
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./grafana:/dashboards:ro"]
    configs:
      - {source: prometheus, target: /etc/grafana/provisioning/datasources/prometheus.yaml}
      - {source: dashboards, target: /etc/grafana/provisioning/dashboards/quorate.yaml}

configs:
  prometheus:
    content: |
      apiVersion: 1
      datasources: [{name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true}]
  dashboards:
    content: |
      apiVersion: 1
      providers: [{name: quorate, options: {path: /dashboards}}]

volumes: {coordinator-1: , coordinator-2: , coordinator-3: , redis-us: , redis-eu: }
