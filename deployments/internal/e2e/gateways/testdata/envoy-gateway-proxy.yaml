# An Envoy with the rate limit filters that Envoy Gateway makes: one for the listener, and one for each shared policy.
# The test replaces the words in capitals.
static_resources:
  listeners:
    - address: {socket_address: {address: 127.0.0.1, port_value: LISTENER_PORT}}
      filter_chains:
        - filters:
            - name: http
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: http
                route_config:
                  virtual_hosts:
                    - name: api
                      domains: ["*"]
                      routes:
                        - match: {path: /api}
                          route: {cluster: application, timeout: 0s}
                          typed_per_filter_config:
                            shared:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimitPerRoute
                              rate_limits:
                                - actions:
                                    - generic_key: {descriptor_key: SHARED_DOMAIN/rule/0, descriptor_value: SHARED_DOMAIN/rule/0}
                                    - &api_key {request_headers: {header_name: x-api-key, descriptor_key: rule-0-match-0}}
                        - match: {path: /own}
                          route: {cluster: application, timeout: 0s}
                          typed_per_filter_config:
                            listener:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimitPerRoute
                              rate_limits:
                                - actions:
                                    - generic_key: {descriptor_key: OWN_ROUTE, descriptor_value: OWN_ROUTE}
                                    - *api_key
                                  limit: {dynamic_metadata: {metadata_key: {key: plans, path: [{key: limit}]}}}
                http_filters:
                  - name: plans # stands for the service that tells a tenant's plan
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                      default_source_code:
                        inline_string: |
                          function envoy_on_request(request)
                            if request:headers():get("x-api-key") == "paying" then
                              request:streamInfo():dynamicMetadata():set("plans", "limit", {requests_per_unit = 20, unit = "HOUR"})
                            end
                          end
                  - name: shared
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
                      domain: SHARED_DOMAIN
                      timeout: 30s
                      failure_mode_deny: true
                      enable_x_ratelimit_headers: DRAFT_VERSION_03
                      rate_limit_service: &agent {transport_api_version: V3, grpc_service: {envoy_grpc: {cluster_name: agent}}}
                  - name: listener
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
                      domain: LISTENER_DOMAIN
                      timeout: 30s
                      failure_mode_deny: true
                      enable_x_ratelimit_headers: DRAFT_VERSION_03
                      rate_limit_service: *agent
                  - name: router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
    - name: application
      connect_timeout: 30s
      load_assignment:
        cluster_name: application
        endpoints:
          - lb_endpoints:
              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: APPLICATION_PORT}}}
    - name: agent
      connect_timeout: 30s
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http2_protocol_options: {}}
      load_assignment:
        cluster_name: agent
        endpoints:
          - lb_endpoints:
              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: AGENT_PORT}}}
      transport_socket:
        name: tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
          common_tls_context:
            alpn_protocols: [h2]
            tls_certificates: [{certificate_chain: {filename: envoy/tls.crt}, private_key: {filename: envoy/tls.key}}]
            validation_context: {trusted_ca: {filename: envoy/ca.crt}}
