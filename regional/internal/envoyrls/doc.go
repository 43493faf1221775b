// Package envoyrls is the front end for Envoy: the service
// envoy.service.ratelimit.v3.RateLimitService over gRPC, and the same messages as JSON for clients
// without gRPC.
//
// It answers like envoyproxy/ratelimit: one status for each descriptor in the order of the request,
// with the limit, what is left of it and the time until it resets. A function that is passed in
// makes the decision.
//
// Generated messages would cost more than many decisions. So this package reads requests from the
// wire format and writes replies in it, and uses the memory again. JSON is converted to the wire
// format.
//
// Invariant: a decision is an answer with code OK, also when it denies. An RPC error means that there is no decision.
// Either the request is invalid (code Unknown, like envoyproxy/ratelimit, or InvalidArgument if it has too many parts,
// an invalid limit or quota mode, or a cost above what Envoy ever sends), or its context has ended. A gateway may let
// requests pass after an error, so no value that its clients can send makes a request invalid.
package envoyrls
