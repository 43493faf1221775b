# The agent serves this as JSON at /openapi.json. openapi_test.go compares it with the code, and `make test-openapi` with a running agent.
openapi: 3.1.0
info:
  title: quorate agent
  version: "1"
  description: >-
    The agent's HTTP API. Later releases may add fields, reasons and routes but never remove them; ignore unknown ones.
    The URL and headers are limited to 64 KiB in total; larger requests get a 431.
security: [{}, {clientToken: []}]

paths:
  /v1/check:
    post:
      operationId: check
      summary: Check a request
      description: >-
        Charges all descriptors or none. A check that is sent twice counts twice. The body is read only if the URL has no query, because
        gateways may forward their client's body; with a query this is the same as GET.
      parameters:
        - $ref: "#/components/parameters/Timeout"
        - $ref: "#/components/parameters/Explain"
      requestBody:
        required: true
        description: At most 65536 bytes. No name may appear twice in an object.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Check"}
            examples:
              plain: {value: {domain: shop, descriptors: [{api_key: k1}]}}
              reserve: {value: {domain: shop, descriptors: [{team: a}, {api_key: k1}], hits: 500, reserve: true}}
              costs: {value: {domain: shop, descriptors: [{api_key: k1}, {team: a}], hits: [1, 2000]}}
      responses:
        "200":
          description: Admitted and charged.
          headers: &admitted
            X-RateLimit-Limit: {$ref: "#/components/headers/Limit"}
            X-RateLimit-Remaining: {$ref: "#/components/headers/Remaining"}
            X-RateLimit-Reset: {$ref: "#/components/headers/Reset"}
            RateLimit: {$ref: "#/components/headers/RateLimit"}
            RateLimit-Policy: {$ref: "#/components/headers/Policy"}
            X-RateLimit-Reason: {$ref: "#/components/headers/Reason"}
            X-RateLimit-Delay-Ms: {$ref: "#/components/headers/Delay"}
            X-RateLimit-Explain: {$ref: "#/components/headers/Explain"}
            X-RateLimit-Warning: {$ref: "#/components/headers/Warning"}
            X-RateLimit-Unmatched: {$ref: "#/components/headers/Unmatched"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Allowed"}
        "429": {$ref: "#/components/responses/Denied"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Failed"}
    get:
      operationId: checkQuery
      summary: Check a request from a gateway
      description: >-
        Any method works. A value is literal, or one of the sources header:NAME, client:ip, request:method, request:host, request:path and
        request:bearer. With its colon escaped, as most libraries write it, a source is literal text. Programs should use POST.
        After header:NAME or request:bearer, ",else:KEY=VALUE" names the entry that counts instead if the request lacks that value, as in
        user=header:X-User,else:remote_address=client:ip. Several such entries are separated by commas.
        A CORS preflight (OPTIONS with Origin and Access-Control-Request-Method) skips the descriptors whose header or token it lacks.
        With the Content-Type application/grpc, a 429 has Grpc-Status 8 instead of a body.
      parameters:
        - {name: domain, in: query, required: true, schema: {$ref: "#/components/schemas/Domain"}, example: shop}
        - name: entries
          in: query
          description: All other parameters form one descriptor. At least one entry or descriptor is required.
          style: form
          explode: true
          schema: {$ref: "#/components/schemas/Descriptor"}
          example: {api_key: k1}
        - name: descriptor
          in: query
          description: An additional descriptor, as a URL-encoded query string like path%3D/login; repeatable. Inside it, reserved parameter names are ordinary keys.
          schema: {type: array, items: {type: string, minLength: 1}}
        - {name: hits, in: query, description: "The cost, 1 by default. 0 is a probe, which passes while anything is left, even a fraction of a hit. Requires the client token or trust_query.", schema: {$ref: "#/components/schemas/Hits"}}
        - {name: override, in: query, schema: {$ref: "#/components/schemas/Override"}}
        - {name: wait, in: query, description: "Like wait_ms, but with a unit, as in 2s.", schema: {type: string, examples: [2s]}}
        - {name: body, in: query, description: "With body=true, a 200 has a body. Without one, gateways can reuse the connection.", schema: {type: string, enum: ["true"]}}
        - $ref: "#/components/parameters/Timeout"
        - $ref: "#/components/parameters/Explain"
      responses:
        "200":
          description: Admitted and charged. The body is sent only with body=true.
          headers: *admitted
        "429": {$ref: "#/components/responses/Denied"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Failed"}

  /v1/settle:
    post:
      operationId: settle
      summary: Correct an estimate
      description: >-
        Charges or refunds the difference from the actual cost. With a reservation or an Idempotency-Key it counts once at all agents of
        the region, for 24 hours and as long as it is among the region's latest 300,000 (on a Redis Cluster, its partition's 18,000). In place of JSON, the query or a form can have
        reservation and actual, or the parameters of GET /v1/check with estimate and actual for hits, wait and body.
      security: [{clientToken: []}, {clientCertificate: []}]
      parameters:
        - name: Idempotency-Key
          in: header
          description: Identifies a settlement within its domain. A reservation's own ID takes precedence.
          schema: {type: string, minLength: 1, maxLength: 255}
        - $ref: "#/components/parameters/Timeout"
        - $ref: "#/components/parameters/Explain"
      requestBody:
        required: true
        description: At most 65536 bytes.
        content:
          application/json:
            schema:
              oneOf: [{$ref: "#/components/schemas/SettleReservation"}, {$ref: "#/components/schemas/SettleEstimate"}]
            example: {domain: shop, descriptors: [{team: a}], estimate: 500, actual: 742}
      responses:
        "200":
          description: Settled by this request or an earlier one.
          headers: *admitted
          content: &settled
            application/json:
              schema: {$ref: "#/components/schemas/Settled"}
        "202":
          description: Deferred for up to a day, because Redis is unavailable or has just failed over. The coordinators get it after about a second if it settles a reserved budget, and otherwise after 10 minutes or when the agent stops. A refund applies immediately to rate limits that this agent has charged in memory.
          content: *settled
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "422":
          description: The reservation or key was already settled with different numbers or values, or the reservation belongs to another region.
          content: &error
            application/problem+json:
              schema: {$ref: "#/components/schemas/Error"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Failed"}

  /json:
    post:
      operationId: shouldRateLimit
      summary: Envoy's rate limit service as JSON
      description: For clients of envoyproxy/ratelimit. The messages are those of envoy.service.ratelimit.v3, in the JSON mapping of protobuf.
      parameters:
        - $ref: "#/components/parameters/Timeout"
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, description: A RateLimitRequest.}
            example: {domain: shop, descriptors: [{entries: [{key: api_key, value: k1}]}]}
      responses:
        "200":
          description: Admitted.
          content: &envoy
            application/json:
              schema: {$ref: "#/components/schemas/RateLimitResponse"}
        "429": {description: Denied., content: *envoy}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {description: The body exceeds 1 MiB., content: *error}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Failed"}

  /healthz:
    get:
      operationId: alive
      summary: Liveness probe
      responses:
        "200": &ok
          description: The process is alive.
          content: &text
            text/plain: {schema: {type: string}}
  /readyz:
    get:
      operationId: ready
      summary: Readiness probe
      responses: &readiness
        "200": {description: Ready., content: *text}
        "503": {description: Not ready. The body gives the reason., content: *text}
  /ready:
    get:
      operationId: envoyproxyReady
      summary: Same as /readyz
      responses: *readiness
  /healthcheck:
    get:
      operationId: healthcheck
      summary: Health check as in envoyproxy/ratelimit, which passes until a shutdown begins
      responses:
        "200": *ok
        "500": {description: The agent is shutting down., content: *text}
  /openapi.json:
    get:
      operationId: openapi
      summary: The OpenAPI document
      responses:
        "200":
          description: OpenAPI 3.1.
          content:
            application/json: {schema: {type: object}}

components:
  securitySchemes:
    clientToken: {type: http, scheme: bearer, description: The agent's client_token.}
    clientCertificate: {type: mutualTLS, description: "A certificate that the listener trusts. Among the cluster's own certificates, only an operator's is accepted."}

  parameters:
    Timeout:
      name: X-Envoy-Expected-Rq-Timeout-Ms
      in: header
      description: The caller's timeout in milliseconds, so that the agent responds in time. Invalid values are ignored.
      schema: {type: string, examples: ["250"]}
    Explain:
      name: X-RateLimit-Explain
      in: header
      description: Any value other than 0 or false adds this header to the response.
      schema: {type: string}

  headers:
    Limit: {description: "requests_per_unit of the limit that the client reaches first, or its burst or remainder if that is larger.", schema: &count {type: integer, format: int64, minimum: 0}}
    Remaining: {description: Remaining quota across all regions. Absent if unknown in this region., schema: *count}
    Reset: {description: "Seconds until a bucket has one more hit, a fixed window ends, or a sliding window is empty; in a denial, the same as Retry-After. With `headers: epoch`, a Unix time.", schema: *count}
    RateLimit: {description: "Remaining quota of every limit, as in draft-ietf-httpapi-ratelimit-headers-11 (r, t) and -12 (a, w).", schema: &string {type: string}}
    Policy: {description: "The size of every limit, as in the same draft.", schema: *string}
    RetryAfter: {description: "Seconds to wait before retrying; usually 1 if the agent cannot know. Absent if the cost exceeds the whole limit.", schema: {type: integer, format: int64, minimum: 1}}
    XRetryAfter: {description: Same as Retry-After., schema: *count}
    Rule: {description: The rule that denied the request., schema: *string}
    Reason: {description: "The reason for the denial. A 200 has it only if no rule matched, as no_rule.", schema: {$ref: "#/components/schemas/Reason"}}
    Delay: {description: "How long the caller must delay a shaped request, in milliseconds.", schema: *count}
    Explain: {description: "The outcome of each descriptor, if the request asks for it.", schema: *string}
    Unmatched: {description: "The indexes of the descriptors that match no rule, like `0, 2`.", schema: *string}
    Warning: {description: "A likely mistake in the query: escaped_source and the key.", schema: *string}

  responses:
    Denied:
      description: Denied.
      headers:
        Retry-After: {$ref: "#/components/headers/RetryAfter"}
        X-RateLimit-Retry-After: {$ref: "#/components/headers/XRetryAfter"}
        X-RateLimit-Limit: {$ref: "#/components/headers/Limit"}
        X-RateLimit-Remaining: {$ref: "#/components/headers/Remaining"}
        X-RateLimit-Reset: {$ref: "#/components/headers/Reset"}
        RateLimit: {$ref: "#/components/headers/RateLimit"}
        RateLimit-Policy: {$ref: "#/components/headers/Policy"}
        X-RateLimit-Rule: {$ref: "#/components/headers/Rule"}
        X-RateLimit-Reason: {$ref: "#/components/headers/Reason"}
        X-RateLimit-Explain: {$ref: "#/components/headers/Explain"}
        X-RateLimit-Warning: {$ref: "#/components/headers/Warning"}
        X-RateLimit-Unmatched: {$ref: "#/components/headers/Unmatched"}
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Denial"}
    BadRequest: {description: Invalid request. Nothing was charged., content: *error}
    Forbidden: {description: "The request settles, refunds, or has a cost or override for a rule that bills, but the caller has neither the client token nor a certificate.", content: *error}
    Unavailable: {description: "The agent has no rules yet, or no room to defer a settlement. Nothing was charged.", content: *error}
    Failed: {description: "504 if the caller's deadline has passed or the check was shed, 500 for an internal error.", content: *error}

  schemas:
    Domain: {type: string, minLength: 1, description: The domain of the rules.}
    Descriptor:
      type: object
      description: Keys and values, in any order.
      minProperties: 1
      maxProperties: 64
      propertyNames: {minLength: 1}
      additionalProperties: {type: string}
    Descriptors:
      type: array
      description: The descriptors to count, with at most 64 entries in total. Values are always literal.
      minItems: 1
      maxItems: 64
      items: {$ref: "#/components/schemas/Descriptor"}
    Hits:
      type: integer
      format: int64
      minimum: 0
      maximum: 9007199254
      description: A cost. Use 0 to check without charging.
    Override:
      type: string
      description: A per-request limit that replaces the rule's, like 10/minute. Requires the client token or trust_query.
      pattern: &override ^(0|[1-9][0-9]{0,8})/(second|minute|hour|day|week|month|year)$
      examples: [10/minute]
    Costs:
      description: One cost for all descriptors, or a list with one for each.
      oneOf:
        - {$ref: "#/components/schemas/Hits"}
        - {type: array, minItems: 1, maxItems: 64, items: {$ref: "#/components/schemas/Hits"}}
    Overrides:
      description: A limit that replaces the rule's, like 10/minute, or a list with one for each descriptor, in which null stands for none. Requires the client token or trust_query.
      oneOf:
        - {$ref: "#/components/schemas/Override"}
        - {type: array, minItems: 1, maxItems: 64, items: {type: [string, "null"], pattern: *override}}

    Check:
      type: object
      required: [domain, descriptors]
      additionalProperties: false
      properties:
        domain: {$ref: "#/components/schemas/Domain"}
        descriptors: {$ref: "#/components/schemas/Descriptors"}
        hits:
          $ref: "#/components/schemas/Costs"
          description: The cost, 1 by default and at most 9,007,199,254, or a list with one for each descriptor. Other values require the client token or trust_query.
        override: {$ref: "#/components/schemas/Overrides"}
        wait_ms:
          type: integer
          minimum: 0
          maximum: 30000
          description: >-
            How long the agent may hold the request until it can pass. It denies at once if the limit cannot serve the request in that
            time, or if 4096 requests are already waiting. The wait ends up to 100 ms before the caller's timeout.
        reserve: {type: boolean, description: "Return a reservation, with which /v1/settle corrects the cost."}
    SettleReservation:
      type: object
      description: A settlement by reservation, which is the usual one.
      required: [reservation, actual]
      additionalProperties: false
      properties:
        reservation: {$ref: "#/components/schemas/Reservation"}
        actual: &actual
          $ref: "#/components/schemas/Costs"
          description: The actual cost. 0 refunds everything. If the estimates differ, any other value must be a list.
    SettleEstimate:
      type: object
      description: A settlement by descriptors, which repeats the check's domain, descriptors and override.
      required: [domain, descriptors, estimate, actual]
      additionalProperties: false
      properties:
        domain: {$ref: "#/components/schemas/Domain"}
        descriptors: {$ref: "#/components/schemas/Descriptors"}
        override: {$ref: "#/components/schemas/Overrides"}
        estimate: {$ref: "#/components/schemas/Costs", description: The hits of the check.}
        actual: *actual
        reserved:
          type: boolean
          description: "The check had `reserve`. Budgets then release `estimate` from their oldest holds, and they and meters are charged the whole actual cost. Without it, the difference corrects an earlier charge."
    Reservation:
      type: string
      minLength: 1
      maxLength: 32768
      description: >-
        A reservation ID, valid at any agent in the same region. It can be settled even after its hold has expired, and records which descriptors were charged.
        It contains the values of the request, or their digests if they are hashed, and is not signed:
        do not log it, and never accept one from a customer.

    Allowed:
      type: object
      required: [allowed, reason]
      properties:
        allowed: {type: boolean, description: Always true.}
        rule: &rule {type: string, description: The rule whose limit is closest to running out.}
        reason: {$ref: "#/components/schemas/Reason"}
        remaining: &remaining {type: integer, format: int64, minimum: 0, description: Remaining quota across all regions. Absent if unknown in this region.}
        delay_ms: {type: integer, format: int64, minimum: 1, description: "How long the caller must delay the request, for a shaped limit."}
        unmatched: &unmatched
          type: array
          items: {type: integer}
          description: Zero-based indexes of the descriptors that match no rule. Absent if there are none.
        reservation: {$ref: "#/components/schemas/Reservation"}
    Settled:
      type: object
      required: [charged, refunded, uncharged, outcome]
      properties:
        outcome:
          type: string
          examples: [settled, repeated, deferred]
          description: "`settled`, `repeated` or `deferred`. Only the first means that this call took effect. Otherwise the numbers are 0 and other fields are absent."
        charged: {type: integer, format: int64, minimum: 0, description: The hits that were charged beyond the estimate.}
        refunded: {type: integer, format: int64, minimum: 0, description: "The hits that were refunded. Without a reservation or an Idempotency-Key, nothing is refunded while Redis is down."}
        refund_pending: {type: boolean, description: "True after a refund to a budget by descriptors, and otherwise absent. `refunded` is then only what was requested. The coordinators cancel it as far as the running period has charges, and the export shows the rest as `unplaced`."}
        uncharged: {type: integer, format: int64, minimum: 0, description: "The hits that could not be charged, because of max_debt."}
        rule: *rule
        reason: {$ref: "#/components/schemas/Reason"}
        remaining: *remaining
        unmatched: *unmatched
    Denial:
      type: object
      description: RFC 9457.
      required: [type, title, status, retry_after_s]
      properties:
        type:
          type: string
          description: "IANA's problem type `#quota-exceeded`, or `#temporary-reduced-capacity` if a failure caused the denial."
          examples:
            - https://iana.org/assignments/http-problem-types#quota-exceeded
            - https://iana.org/assignments/http-problem-types#temporary-reduced-capacity
        title: {type: string, description: A summary.}
        status: {type: integer, description: Always 429.}
        detail: {type: string, description: The reason as a sentence.}
        violated-policies: {type: array, items: {type: string}, description: "The limits that denied the request, named as in RateLimit-Policy."}
        rule: {type: string, description: The rule with the longest wait.}
        reason: {$ref: "#/components/schemas/Reason"}
        source:
          type: string
          examples: [lease, standing_share, held_lease, fallback, policy, none]
          description: "Which part of the limit was too small: `lease`, `standing_share`, `held_lease`, `fallback` (without Redis), `policy` (fail closed) or `none`."
        scope:
          type: string
          examples: [world, region, limit]
          description: "`world` if no region has anything left (with per_region, if this region's whole limit is used up), `region` if only this one has nothing, or `limit` if the cost exceeds the whole limit."
        retry_after_s: {type: integer, format: int64, minimum: 1, description: Same as Retry-After.}
        never: {type: boolean, description: True if waiting cannot help.}
        unmatched: *unmatched
    Error:
      type: object
      description: RFC 9457.
      required: [title, status, detail]
      properties:
        title: {type: string, description: The HTTP status text.}
        status: {type: integer, minimum: 400, maximum: 599, description: The status.}
        detail: {type: string, description: "What is wrong, and what to do."}
        type: {type: string, description: "The problem type, if the check was shed."}
        reason: {type: string, description: "overloaded, if the agent has shed the check. Nothing was charged. Do not retry at another agent."}
        retry_after_s: {type: integer, format: int64, minimum: 1, description: "Same as Retry-After, if the check was shed."}
    Reason:
      type: string
      description: The reason for the decision. docs/troubleshooting.md explains each, and later releases add more.
      examples:
        - within_lease
        - standing_share
        - cold_start
        - lease_empty
        - global_exhausted
        - quota_held
        - region_unreachable
        - coordinator_unreachable
        - unknown_region
        - store_degraded
        - burst_exceeded
        - delay_too_long
        - shadow
        - no_rule
        - unmatched
        - unlimited
        - zero_limit
        - blocked
        - replaced
        - not_asked
    RateLimitResponse:
      type: object
      required: [overallCode, statuses]
      properties:
        overallCode: &code {type: string, enum: [OK, OVER_LIMIT], description: OVER_LIMIT denies.}
        statuses:
          type: array
          description: One for each descriptor.
          items:
            type: object
            properties:
              code: *code
              currentLimit:
                type: object
                description: The most restrictive limit.
                properties: {name: *string, requestsPerUnit: *count, unit: *string}
              limitRemaining: {type: integer, format: int64, minimum: 1, description: Remaining quota. Omitted if 0.}
              durationUntilReset: {type: string, description: "Time until the limit resets, like 3s."}
        responseHeadersToAdd:
          type: array
          description: "The header fields for the client, if the agent is configured to send them."
          items: &header {type: object, properties: {key: *string, value: *string}}
        requestHeadersToAdd: {type: array, description: Likewise for the backend., items: *header}
        quotaMode: {type: string, enum: [CHECK_AND_CONSUME, CHECK, CONSUME], description: That of the request.}
        dynamicMetadata: {type: object, description: "The deciding rules, if the agent is configured to send them."}
