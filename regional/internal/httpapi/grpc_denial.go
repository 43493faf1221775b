package httpapi

import (
	"net/http"
	"strings"
)

const grpcType = "application/grpc"

// isForGRPC reports whether a gateway asks about a gRPC call, whose header fields it has passed on.
func isForGRPC(r *http.Request) bool {
	kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), "+")
	return kind == grpcType
}

// denyGRPC writes a denial that the gateway can pass on to a gRPC client. Such a client takes a plain 429 for
// UNAVAILABLE, which invites a retry, and reads a status among the header fields only if there is no body.
func denyGRPC(w http.ResponseWriter) {
	const resourceExhausted = "8"
	w.Header().Set("Content-Type", grpcType)
	w.Header().Set("Grpc-Status", resourceExhausted)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(http.StatusTooManyRequests)
}
