// Package rules parses and validates rule documents (YAML), finds the rule of a
// request and makes the key of the bucket that counts the request.
//
// Documents of envoyproxy/ratelimit load unchanged in its dialect. quorate adds the keys `quota`,
// `unit_multiplier` and `rate_limits`, among others. If one document has a mistake,
// all are refused, and the error lists every problem with file and line.
//
// Three things must hold:
//
//   - What a release has stored is read for ever, with the same meaning (vet.go). A new key needs a newer
//     version of the cluster (needs.go).
//   - Different requests have different keys. No separator in a value can make a
//     request count in the bucket of another one.
//   - The coordinator sees keys only. Set.LimitOf finds for a key the limit that the
//     region found for the request with Set.Match or Set.Overridden.
//
// A leaky bucket admits the same requests as a token bucket with the same rate and burst,
// because its content is what the token bucket lacks:
//
//	content = burst - level
//
// So the ledger, Redis and the scripts know token buckets only, and an edit of the
// algorithm keeps the counts. With `shape`, a leaky bucket also delays requests (package
// enforce).
//
// A limit with fixed windows has one key for each window (calendar.go). The region finds
// the window of a request by its clock and its time zones. The coordinator needs neither.
//
// A request can bring its own limit for a descriptor (override.go), as in Envoy. This limit
// is a part of the key, so the coordinator and every agent can read it there. Such a key has
// its own bucket for all regions together. It has no standing shares, because nobody knew
// the limit before the request. Regions serve it from leases only.
//
// The dialect of a document or a rule chooses defaults of its limits (dialect.go). Defaults that came
// with a later release are written into the text before it is stored (defaults.go).
//
// Package lint has the warnings about rules that are valid, and reads a Set through Descriptor (view.go).
//
// A Set never changes after Parse and may be shared.
package rules
