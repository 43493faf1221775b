package grpclimit

import "github.com/quorate/quorate/regional/caller"

// APIKey is the digest of a secret in a metadata key.
//
// Deprecated: Use [Metadata], and give the rule hash_value. Envoy and /v1/check send the secret itself,
// so with APIKey they count a customer in another bucket.
func APIKey(name, key string, missing caller.Missing) Key {
	return caller.Secret(name, missing, Metadata(name, key, missing).Value)
}
