# Envoy in front of a language model with the API of OpenAI. An answer says what it has cost only at its end, so
# there are two entries of rate_limits:
#
#   1. A request is looked at when it comes (hits_addend 0). It is denied if its team has no tokens left.
#   2. It is charged when its answer is done (apply_on_stream_done). The Lua filter has found the tokens in the answer.
#
# The rules are in ../rules/models.yaml.
static_resources:
  listeners:
    - name: ingress
      address:
        socket_address: {address: 127.0.0.1, port_value: 10080}
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: ingress
                route_config:
                  name: local
                  virtual_hosts:
                    - name: models
                      domains: ["*"]
                      request_body_buffer_limit: 50000000 # bytes; for longer questions, clients get a 413
                      routes:
                        - match: {prefix: "/"}
                          route: {cluster: service, timeout: 0s} # by default, Envoy ends an answer after 15 seconds
                          # Not among the route's own rate_limits, where Envoy has no
                          # hits_addend.
                          typed_per_filter_config:
                            envoy.filters.http.ratelimit:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimitPerRoute
                              rate_limits:
                                - actions:
                                    - request_headers: {header_name: x-team, descriptor_key: team}
                                  hits_addend: {number: 0}
                                - actions:
                                    - request_headers: {header_name: x-team, descriptor_key: team}
                                  hits_addend: {format: "%DYNAMIC_METADATA(cost:tokens)%"}
                                  apply_on_stream_done: true
                http_filters:
                  - name: envoy.filters.http.ratelimit
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
                      domain: models
                      timeout: 1s
                      failure_mode_deny: false
                      enable_x_ratelimit_headers: DRAFT_VERSION_03
                      rate_limit_service:
                        transport_api_version: V3
                        grpc_service:
                          envoy_grpc: {cluster_name: quorate_agent}
                          # Until a health check notices that an agent is down, its checks are retried at the others.
                          retry_policy:
                            retry_on: connect-failure,refused-stream
                            num_retries: 5
                            # max_interval is also the timeout of each try, so keep it above the filter's.
                            retry_back_off: {base_interval: 0.001s, max_interval: 60s}
                            host_selection_retry_max_attempts: 10
                            retry_host_predicate:
                              - name: envoy.retry_host_predicates.previous_hosts
                                typed_config:
                                  "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
                  - name: envoy.filters.http.lua
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                      default_source_code:
                        inline_string: |
                          -- Until the cost is known, a question costs a token for four bytes. A streamed answer has its cost
                          -- only if the request wants it (include_usage).
                          function envoy_on_request(request)
                            request:headers():remove("accept-encoding") -- the answer must be readable
                            local body = request:body()
                            local text = body and body:getBytes(0, body:length()) or ""
                            local file = text:sub(1, 2) == "--" -- a form with an upload
                            request:streamInfo():dynamicMetadata():set("cost", "tokens", file and 0 or math.ceil(#text / 4))
                            if not request:headers():get(":path"):find("/completions", 1, true) then return end
                            if not text:find('"stream"%s*:%s*true') then return end
                            local options = '"stream_options":{"include_usage":true}'
                            text = text:gsub('"stream_options"%s*:%s*null', options):gsub('"stream_options"%s*:%s*{[^{}]*}', options)
                            if not text:find(options, 1, true) then text = text:gsub("{", "{" .. options .. ",", 1) end
                            request:headers():replace("content-length", body:setBytes(text))
                          end

                          -- Until a stream says its cost, each event counts as one token. So a client that leaves early pays, too.
                          function envoy_on_response(answer)
                            local cost, known, text = answer:streamInfo():dynamicMetadata():get("cost"), false, ""
                            local tokens = cost and cost.tokens or 0 -- there is none if the limit has denied the request
                            if tonumber(answer:headers():get(":status")) >= 400 then tokens = 0 end
                            answer:streamInfo():dynamicMetadata():set("cost", "tokens", tokens)
                            for chunk in answer:bodyChunks() do
                              local new = chunk:getBytes(0, chunk:length())
                              text = text:sub(-50) .. new -- the number may be in two chunks
                              for number in text:gmatch('"total_tokens"%s*:%s*(%d+)') do tokens, known = tonumber(number), true end
                              if not known then tokens = tokens + select(2, new:gsub("data:", "")) end
                              answer:streamInfo():dynamicMetadata():set("cost", "tokens", tokens)
                            end
                          end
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
      type: STATIC
      connect_timeout: 0.25s
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config:
            http2_protocol_options: {connection_keepalive: {interval: 15s, timeout: 2s}}
      load_assignment:
        cluster_name: quorate_agent
        endpoints:
          - lb_endpoints:
              - endpoint:
                  address:
                    socket_address: {address: 127.0.0.1, port_value: 8081}
    - name: service
      type: STATIC
      connect_timeout: 0.25s
      load_assignment:
        cluster_name: service
        endpoints:
          - lb_endpoints:
              - endpoint:
                  address:
                    socket_address: {address: 127.0.0.1, port_value: 9000}
