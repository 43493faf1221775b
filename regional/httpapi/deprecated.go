package httpapi

import "github.com/quorate/quorate/regional/enforce"

// ParseCheck reads the query of /v1/check. Values like header:X-User stay plain text, and wait and body
// have no effect.
//
// Deprecated: Use [Handler], which also reads the values that a query takes from its request.
func ParseCheck(raw string) (enforce.Request, error) {
	q, err := parse("/v1/check", raw, nil)
	return q.Request, err
}

// ParseSettle reads the query of /v1/settle, as ParseCheck does.
//
// Deprecated: Use [Handler].
func ParseSettle(raw string) (enforce.Request, error) { return parseSettle(raw, nil) }
