package httplimit

import "github.com/quorate/quorate/regional/caller"

// APIKey is the digest of a secret in a header field.
//
// Deprecated: Use [Header], and give the rule hash_value. Envoy and /v1/check send the secret itself,
// so with APIKey they count a customer in another bucket.
func APIKey(name, header string, missing caller.Missing) Key {
	return caller.Secret(name, missing, Header(name, header, missing).Value)
}
