# Envoy Gateway with quorate's agent in place of envoyproxy/ratelimit. These are values of its Helm chart. VERSION is the
# one that `helm list -n envoy-gateway-system` shows; without it, Helm upgrades Envoy Gateway as well.
#
#   helm upgrade eg oci://docker.io/envoyproxy/gateway-helm -n envoy-gateway-system --version VERSION --reuse-values -f values.yaml
#
# Install the coordinators' chart with `--set envoyGateway=true,enforcement=local_first`, so that no request waits for
# another region, and a failover denies no client below their limit.
#
# Your Redis settings stay: `rateLimit.backend`, and variables like REDIS_AUTH in `container.env`. Only a `patch` of your
# own is replaced: copy it into this one.
config:
  envoyGateway:
    provider:
      type: Kubernetes
      kubernetes:
        rateLimitDeployment:
          container:
            image: ghcr.io/quorate/quorate:latest
          patch:
            type: StrategicMerge
            value:
              spec:
                template:
                  spec:
                    containers:
                      - name: envoy-ratelimit
                        command: [quorate-agent]
                        env: # added to yours; in `container.env` they would replace them
                          - {name: QUORATE_REGION, value: us} # the region of this Kubernetes cluster
                          - {name: QUORATE_COORDINATORS, value: "quorate-0.quorate:7600,quorate-1.quorate:7600,quorate-2.quorate:7600"}
                          # Envoy has a certificate of Envoy Gateway's CA.
                          - {name: QUORATE_GRPC_TLS_CA, value: /certs/ca.crt}
                          - {name: QUORATE_ADMIN_ADDR, value: ":19001"} # where Envoy Gateway lets Prometheus look
                        readinessProbe: {httpGet: {path: /readyz, port: 8080}} # not before it has rules
    rateLimit:
      # The first request of a user may wait for the coordinators. Unless you set failClosed, Envoy admits every request
      # whose check times out.
      timeout: 1s
      # If you have had no global rate limit, name the Redis of this region:
      # backend: {type: Redis, redis: {url: "redis.redis-system:6379"}}
