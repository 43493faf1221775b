# Envoy Gateway with quorate's agent in place of envoyproxy/ratelimit. These are values of its Helm chart, and
# docs/envoy-gateway.md has the steps. Set the image, the region and the coordinators.
#
# `rateLimit.backend` must be set already, to a Redis of version 7 or later. It stays, as do variables like REDIS_AUTH
# in `container.env`. Only a `patch` of your own is replaced: copy it into this one.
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
                          - {name: QUORATE_COORDINATORS, value: "c-us-0.example.com:7600,c-us-1.example.com:7600,c-eu-0.example.com:7600"}
                          # mTLS to the coordinators.
                          - {name: QUORATE_TLS_CA, value: /quorate/ca.crt}
                          - {name: QUORATE_TLS_CERT, value: /quorate/tls.crt}
                          - {name: QUORATE_TLS_KEY, value: /quorate/tls.key}
                          # Envoy has a certificate of Envoy Gateway's CA. Since 1.9.5, Envoy Gateway sets this itself.
                          - {name: GRPC_CLIENT_TLS_CACERT, value: /certs/ca.crt}
                          - {name: QUORATE_ADMIN_ADDR, value: ":19001"} # where Envoy Gateway lets Prometheus look
                          - {name: QUORATE_DRAIN_DELAY, value: 5s} # until Kubernetes sends no more requests
                        readinessProbe: {httpGet: {path: /readyz, port: 8080}} # not before it has rules
                        volumeMounts:
                          - {name: quorate, mountPath: /quorate, readOnly: true}
                    volumes:
                      - {name: quorate, secret: {secretName: quorate-agent}}
    rateLimit:
      # The first request of a user may wait for the coordinators. Unless you set failClosed, Envoy admits every request
      # whose check times out.
      timeout: 1s
