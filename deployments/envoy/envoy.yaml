# Envoy asks the agent of its region (port 8081) before it passes a request on. The agent counts by user if the
# client is logged in, otherwise by address, and caps each address as a whole (rules/api.yaml).
static_resources:
  listeners:
    - address:
        socket_address: {address: 127.0.0.1, port_value: 10080}
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: ingress
                # The client's address is that of the connection. Behind another proxy set
                # xff_num_trusted_hops, or clients choose their own.
                use_remote_address: true
                # To let a page on another origin read a 429, uncomment the lines marked cors.
                #cors local_reply_config:
                #cors   mappers:
                #cors     - filter: {response_flag_filter: {flags: [RL]}}
                #cors       headers_to_add:
                #cors         - header: {key: access-control-allow-origin, value: "https://app.example"}
                #cors         - header: {key: access-control-expose-headers, value: Retry-After}
                route_config:
                  virtual_hosts:
                    - name: application
                      domains: ["*"]
                      # The rate limit filter adds these. If the application sent them too, clients would get two values.
                      response_headers_to_remove: [x-ratelimit-limit, x-ratelimit-remaining, x-ratelimit-reset]
                      routes:
                        - {match: {prefix: "/"}, route: {cluster: application}}
                http_filters:
                  # To stop a flood from one address before it reaches an agent, uncomment the lines marked flood.
                  #flood - name: envoy.filters.http.local_ratelimit
                  #flood   typed_config:
                  #flood     "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
                  #flood     stat_prefix: flood
                  #flood     rate_limits: [{actions: [{remote_address: {}}]}]
                  #flood     descriptors:
                  #flood       - entries: [{key: remote_address}]
                  #flood         token_bucket: &bucket {max_tokens: 500, tokens_per_fill: 500, fill_interval: 1s}
                  #flood     max_dynamic_descriptors: 100000 # addresses to remember; the default is 20
                  #flood     token_bucket: *bucket
                  #flood     always_consume_default_token_bucket: false # or all addresses would share that bucket
                  #flood     filter_enabled: {default_value: {numerator: 100}}
                  #flood     filter_enforced: {default_value: {numerator: 100}}
                  #flood     rate_limited_as_resource_exhausted: true
                  # Put your own access filters above this one. It keeps only the first X-User field, and removes an empty
                  # one, or all clients who send it would count as one user. An empty value is never appended.
                  - name: envoy.filters.http.header_mutation
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutation
                      mutations:
                        request_mutations:
                          - remove: x-quorate-copy
                          - append: {header: {key: x-quorate-copy, value: "%REQ(x-user)%"}}
                          - remove: x-user
                          - append: {header: {key: x-user, value: "%REQ(x-quorate-copy)%"}}
                          - remove: x-quorate-copy
                  - name: envoy.filters.http.ratelimit
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                      extension_config:
                        name: envoy.filters.http.ratelimit
                        typed_config:
                          "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
                          domain: api
                          rate_limits:
                            - actions: [{request_headers: {header_name: x-user, descriptor_key: user}}]
                            # A request without this field counts as anonymous=true, remote_address=IP, unless it is a
                            # CORS preflight. Envoy has no "or" here, so there is one entry for each way not to be one.
                            - actions:
                                - header_value_match:
                                    descriptor_key: anonymous
                                    descriptor_value: "true"
                                    headers:
                                      - {name: x-user, present_match: false}
                                      - {name: ":method", string_match: {exact: OPTIONS}, invert_match: true}
                                - remote_address: {}
                            - actions:
                                - header_value_match:
                                    descriptor_key: anonymous
                                    descriptor_value: "true"
                                    headers:
                                      - {name: x-user, present_match: false}
                                      - {name: ":method", string_match: {exact: OPTIONS}}
                                      - {name: origin, string_match: {exact: ""}, treat_missing_header_as_empty: true}
                                - remote_address: {}
                            - actions:
                                - header_value_match:
                                    descriptor_key: anonymous
                                    descriptor_value: "true"
                                    headers:
                                      - {name: x-user, present_match: false}
                                      - {name: ":method", string_match: {exact: OPTIONS}}
                                      - {name: origin, string_match: {exact: ""}, invert_match: true}
                                      - name: access-control-request-method
                                        string_match: {exact: ""}
                                        treat_missing_header_as_empty: true
                                - remote_address: {}
                            # The cap for all requests of an address. The agent counts an IPv6 /64 as one address.
                            - actions: [{remote_address: {}}]
                          # How long Envoy waits for the agent. The first requests of a user may wait for the
                          # coordinators, all others take a few milliseconds. The default of 20 ms is too short.
                          timeout: 1s
                          # false fails open: it admits every request whose check fails or times out. true denies
                          # them with 500.
                          failure_mode_deny: false
                          enable_x_ratelimit_headers: DRAFT_VERSION_03 # on every answer
                          enable_retry_after_header: true # on denials, since Envoy 1.40
                          rate_limited_as_resource_exhausted: true # for gRPC clients; the default is UNAVAILABLE
                          rate_limit_service:
                            transport_api_version: V3
                            grpc_service:
                              envoy_grpc: {cluster_name: quorate_agent}
                              # Until a health check notices that an agent is down, its checks are retried at the others.
                              retry_policy:
                                retry_on: connect-failure,refused-stream,reset
                                num_retries: 5
                                # max_interval is also the timeout of each try, so keep it above the filter's.
                                retry_back_off: {base_interval: 0.001s, max_interval: 60s}
                                host_selection_retry_max_attempts: 10
                                retry_host_predicate:
                                  - name: envoy.retry_host_predicates.previous_hosts
                                    typed_config:
                                      "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
                      # After an internal redirect, Envoy runs all filters again. This keeps it from counting twice.
                      xds_matcher:
                        matcher_list:
                          matchers:
                            - predicate:
                                single_predicate:
                                  input:
                                    name: redirects
                                    typed_config:
                                      "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.FilterStateInput
                                      key: num_internal_redirects
                                  value_match: {safe_regex: {google_re2: {}, regex: "[1-9][0-9]*"}}
                              on_match:
                                action:
                                  name: skip
                                  typed_config:
                                    "@type": type.googleapis.com/envoy.extensions.filters.common.matcher.action.v3.SkipFilter
                  - name: envoy.filters.http.router
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
  clusters:
    - name: quorate_agent
      # Write all agents of the region into `endpoints`. Without these checks, Envoy also asks one that is gone, and lets
      # the request pass.
      health_checks:
        - grpc_health_check: {}
          interval: 1s
          # By default, a new Envoy waits 60 s after its first check, and misses an agent that drains meanwhile.
          no_traffic_interval: 1s
          timeout: 1s
          unhealthy_threshold: 1
          healthy_threshold: 1
      # By default, Envoy ignores health checks once most agents are down. With 1 %, it does so only if all are.
      common_lb_config: {healthy_panic_threshold: {value: 1}}
      # By default, Envoy asks about 1024 requests at a time, and lets all others pass.
      circuit_breakers: {thresholds: [{max_requests: 1000000, max_pending_requests: 1000000, max_retries: 1000000}]}
      connect_timeout: 0.25s
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http2_protocol_options: {connection_keepalive: {interval: 15s, timeout: 2s}}} # gRPC needs HTTP/2
      load_assignment:
        cluster_name: quorate_agent
        endpoints:
          - lb_endpoints:
              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8081}}}
    - name: application
      load_assignment:
        cluster_name: application
        endpoints:
          - lb_endpoints:
              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 9000}}}
