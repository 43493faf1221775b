// Package accesslog reads requests from the access logs of gateways.
//
// It finds out by itself whether a log is compressed (gzip, zstd) and which format it has: JSON of Envoy, Caddy,
// nginx, Traefik, Cloudflare or CloudFront; the text of nginx, Apache, Envoy, Istio, HAProxy or AWS load balancers; or a
// table with a header, as CloudFront and spreadsheets write it. Each format gives named fields. Field says which of them
// is a key of a descriptor, so the rest of the program does not know the formats.
//
//	lines.go → container.go → format.go → json.go, text.go or table.go → parse.go → order.go
//
// A log is never read whole, and nothing is guessed silently: Taken and Doubts say what was read.
//
// Gateways write a line when a request ends, so lines are not quite in the order of their times. A
// Log sorts them, see order.go.
package accesslog
