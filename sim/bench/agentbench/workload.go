package agentbench

import (
	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// Rules are for an agent without a coordinator. The region has all of the limit as its standing share, and no benchmark
// reaches it.
const Rules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000000000,
   quota: {algorithm: token_bucket, standing_share: 1}}}
`

// layout is the kind of Redis behind a server.
type layout int

const (
	oneRedis  layout = iota
	onCluster        // a Redis Cluster of three primaries
	onSixPrimaries
)

// population is the number of keys under Rules.
const population = 10_000

// request returns a request with one descriptor for each key and value.
func request(pairs ...string) load.Request {
	r := load.Request{Domain: "bench"}
	for i := 0; i < len(pairs); i += 2 {
		r.Entries = append(r.Entries, load.Entry{Key: pairs[i], Value: pairs[i+1]})
	}
	return r
}
