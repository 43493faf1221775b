# An Envoy that sends a new traceparent with each check, and fails closed with 500. Requests have their cost in X-Hits.
static_resources:
  listeners:
    - address: {socket_address: {address: 127.0.0.1, port_value: ENVOY_PORT}}
      filter_chains:
        - filters:
            - name: http
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: ingress
                tracing:
                  provider:
                    name: envoy.tracers.opentelemetry
                    typed_config:
                      "@type": type.googleapis.com/envoy.config.trace.v3.OpenTelemetryConfig
                      service_name: envoy
                      grpc_service: {envoy_grpc: {cluster_name: nowhere}}
                route_config:
                  virtual_hosts:
                    - {name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: nowhere}}]}
                http_filters:
                  - name: envoy.filters.http.ratelimit
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
                      domain: api
                      timeout: 30s
                      failure_mode_deny: true
                      rate_limit_service: {grpc_service: {envoy_grpc: {cluster_name: agent}}}
                      rate_limits:
                        - actions: [{request_headers: {header_name: x-user, descriptor_key: user}}]
                        - actions: [{request_headers: {header_name: x-hits, descriptor_key: cost}}]
                          hits_addend: {format: "%REQ(x-hits)%"}
                  - name: envoy.filters.http.router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
    - name: nowhere # without endpoints, so an admitted request gets 503
    - name: agent
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http2_protocol_options: {use_oghttp2_codec: OGHTTP2}}
      load_assignment:
        cluster_name: agent
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: AGENT_PORT}}}}]}]
