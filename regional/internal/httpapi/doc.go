// Package httpapi is the HTTP side of an agent: the front end for clients and
// proxies that have no Envoy filter, and the admin port.
//
//	POST /json        Envoy's RateLimitRequest as JSON; 200, or 429 when over
//	any  /v1/check    ?domain=api&user=header:X-User&path=/login; 200, or 429 with a problem body; 504 if shed
//	POST /v1/check    the same as JSON, if there is no query; it can return a reservation
//	POST /v1/settle   ?domain=api&user=42&estimate=10&actual=7; 200 says what was charged or given back;
//	                  403 for clients that have not proven who they are. With a reservation or an Idempotency-Key it counts once
//	GET  /openapi.json all routes and fields
//	GET  /healthz     the process is alive
//	GET  /readyz      the agent can decide; the body says what is missing
//	GET  /ready       the same, for the probes of envoyproxy/ratelimit
//	GET  /healthcheck 200 until a shutdown begins, for the probes of envoyproxy/ratelimit
//
// /v1/check suits nginx auth_request, and forward_auth of Traefik and Caddy. It answers any method,
// reads no body beside a query, and gives the whole answer in status and header fields. It reads values from the
// header fields that gateways send (see sources), so that no client can write into the query. nginx turns a 429 into a 500;
// deployments/nginx/nginx.conf turns it back.
//
// Status codes have their meaning in HTTP: 400 is the caller's mistake, 5xx is ours.
// (envoyproxy/ratelimit answers 400 for every error, which clients take for their own mistake; this
// differs on purpose.) Only this package turns errors of an agent's ports into HTTP status codes.
package httpapi
