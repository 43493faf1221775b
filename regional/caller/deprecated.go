package caller

import "github.com/quorate/quorate/coordinator/rules"

// Digest returns the text that stands for a secret in keys, Redis and logs.
//
// Deprecated: Use [rules.Digest], which returns the same.
func Digest(secret string) string { return rules.Digest(secret) }

// Secret is an entry whose value is the digest of what read returns.
//
// Deprecated: Use a [Key] that returns the secret, and give its rule hash_value. Envoy and /v1/check
// send the secret itself, so with Secret they count a customer in another bucket.
func Secret[T any](name string, missing Missing, read func(call T) (string, error)) Key[T] {
	return Key[T]{Name: name, Missing: missing, Value: func(call T) (string, error) {
		value, err := read(call)
		if value == "" || err != nil {
			return "", err
		}
		return rules.Digest(value), nil
	}}
}
