# Envoy in front of a language model with the API of OpenAI. An answer says what it has cost only at its end, so
# there are two entries of rate_limits:
#
#   1. A request is looked at when it comes (hits_addend 0). It is denied if its team has no tokens left.
#   2. It is charged when its answer is done (apply_on_stream_done). The Lua filter has found the tokens in the answer.
#
# Reading a stored answer costs nothing. Background responses and batches show their cost only in such reads, so they
# are refused with a 400.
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
                normalize_path: true # the path decides what is charged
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
                      failure_mode_deny: false # fails open: admits every request whose check fails or times out
                      enable_x_ratelimit_headers: DRAFT_VERSION_03
                      enable_retry_after_header: true # on denials, since Envoy 1.40
                      rate_limited_as_resource_exhausted: true # for gRPC clients; the default is UNAVAILABLE
                      rate_limit_service:
                        transport_api_version: V3
                        grpc_service:
                          envoy_grpc: {cluster_name: quorate_agent}
                          # Put the agents' client token in the place of `test`, which is that of quorate-dev. Without
                          # it they refuse the costs of budgets, and the answers are not billed.
                          initial_metadata: [{key: authorization, value: "Bearer test"}]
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
                          local ATTACHMENT = 1000 -- estimated tokens of an image, a sound, a video or a file
                          -- POSTs that run no model, and those that run it after their answer.
                          local FREE = {"/cancel$", "/chat/completions/[%w_-]+$", "/input_tokens$", "/files$", "/parts$"}
                          local DEFERRED = {"/batches/*$", "/runs/*$"}
                          -- JSON keys whose values are text, even if they look like base64.
                          local TEXT = {
                            content = true, text = true, messages = true, input = true, prompt = true, suffix = true,
                            system = true, instructions = true, description = true, arguments = true, output = true,
                          }

                          local function matches(path, patterns)
                            for _, pattern in ipairs(patterns) do
                              if path:find(pattern) then return true end
                            end
                            return false
                          end

                          local function is_attachment(key, value)
                            if key == "content" or key == "text" then return false end
                            if key == "url" or key == "file_id" or key:sub(-4) == "_url" then return true end
                            if value:find("^data:[^,]*;base64,") then return true end
                            return not TEXT[key] and #value >= 1000 and not value:find("[^%w+/=_\\-]")
                          end

                          local function closing_quote(json, opening)
                            local at = json:find('["\\]', opening + 1)
                            while at and json:sub(at, at) == "\\" do at = json:find('["\\]', at + 2) end
                            return at or #json
                          end

                          local function unescaped(key)
                            return (key:gsub("\\u00(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
                          end

                          -- Returns the estimated tokens of a request, one for four bytes of text, and whether it is
                          -- to run in the background. Envoy's Lua has no JSON parser.
                          local function inspect(json)
                            local tokens, background = #json / 4, false
                            local key, depth = "", 0
                            local at = json:find('["{}]')
                            while at do
                              local mark = json:sub(at, at)
                              if mark == '"' then
                                local last = closing_quote(json, at)
                                local value = json:sub(at + 1, last - 1)
                                local word = json:match("^%s*:%s*(%a*)", last + 1) -- only a key is followed by a colon
                                if word then
                                  key = unescaped(value)
                                  if depth == 1 and key == "background" then background = word ~= "false" and word ~= "null" end
                                elseif is_attachment(key, value) then
                                  tokens = tokens - #value / 4 + ATTACHMENT
                                end
                                at = last
                              else
                                depth = depth + (mark == "{" and 1 or -1)
                              end
                              at = json:find('["{}]', at + 1)
                            end
                            return math.ceil(tokens), background
                          end

                          -- A streamed completion reports its cost only if the request asks for that.
                          local function with_usage(json)
                            local options = '"stream_options":{"include_usage":true}'
                            json = json:gsub('"stream_options"%s*:%s*null', options):gsub('"stream_options"%s*:%s*{[^{}]*}', options)
                            if not json:find(options, 1, true) then json = json:gsub("{", "{" .. options .. ",", 1) end
                            return json
                          end

                          local function note(stream, name, value)
                            stream:streamInfo():dynamicMetadata():set("cost", name, value)
                          end

                          function envoy_on_request(request)
                            note(request, "tokens", 0)
                            local path = request:headers():get(":path"):match("^[^?]*")
                            if request:headers():get(":method") ~= "POST" or matches(path, FREE) then return end
                            request:headers():remove("accept-encoding") -- the answer must be readable
                            local body = request:body()
                            local text = body and body:getBytes(0, body:length()) or ""
                            local tokens, background = ATTACHMENT, false -- a body that is not JSON is an upload
                            if text == "" or text:find("^[%s\239\187\191]*{") then -- JSON may have a byte order mark
                              tokens, background = inspect(text)
                            end
                            if matches(path, DEFERRED) or background and not path:find("/images/") then
                              request:respond({[":status"] = "400", ["content-type"] = "application/json"},
                                '{"error": {"type": "invalid_request_error", "message": "This gateway cannot count the tokens of ' ..
                                'background responses, batches and runs. Send a request that waits for its answer, or streams it."}}')
                              return
                            end
                            note(request, "tokens", tokens)
                            note(request, "billable", true)
                            if path:find("/completions", 1, true) and text:find('"stream"%s*:%s*true') then
                              request:headers():replace("content-length", body:setBytes(with_usage(text)))
                            end
                          end

                          -- Until a stream says its cost, each event counts as one token. So a client that leaves early pays, too.
                          function envoy_on_response(answer)
                            local cost = answer:streamInfo():dynamicMetadata():get("cost") -- nil if the limit has denied the request
                            if not (cost and cost.billable) then return note(answer, "tokens", 0) end
                            local tokens, known, text = cost.tokens, false, ""
                            if tonumber(answer:headers():get(":status")) >= 300 then tokens = 0 end
                            note(answer, "tokens", tokens)
                            for chunk in answer:bodyChunks() do
                              local new = chunk:getBytes(0, chunk:length())
                              text = text:sub(-50) .. new -- the number may be in two chunks
                              -- Some servers send a total of 0 with every event but the last.
                              for number in text:gmatch('"total_tokens"%s*:%s*([1-9]%d*)') do tokens, known = tonumber(number), true end
                              if not known then tokens = tokens + select(2, new:gsub("data:", "")) end
                              note(answer, "tokens", tokens)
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
