package agentbench

import (
	"math/rand/v2"
	"strconv"

	"github.com/quorate/quorate/sim/agentbench/internal/load"
)

// Rules have higher limits than any benchmark reaches, except `spent`, which denies everything
// after its first request. The region has all of each limit as its standing share, so no
// coordinator is needed, and without one a limit by the day is no budget.
const Rules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000000000,
   quota: &bucket {algorithm: token_bucket, standing_share: 1}}}
- {key: address, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: *bucket}}
- {key: path, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: *bucket}}
- {key: spent, rate_limit: {unit: day, requests_per_unit: 1, quota: *bucket}}
`

// Workload is a kind of requests, drawn from a fixed seed, with the way on which they go.
type Workload struct {
	Name string `json:"name"`
	// Denied is true if (nearly) all requests are denied.
	Denied bool `json:"-"`
	draw   func(r *rand.Rand) load.Request
	route  route
	layout layout
	extent extent // in an abridged run
}

// route is how requests reach a server.
type route int

const (
	byGRPC route = iota // Envoy's rate limit service
	byHTTP              // /v1/check, or /json of the peer
)

// layout is the kind of Redis behind a server.
type layout int

const (
	oneRedis  layout = iota
	onCluster        // a Redis Cluster of three primaries
	onSixPrimaries
)

// population is the number of keys of the workloads that have many.
const population = 10_000

// Workloads returns all of them.
func Workloads() []Workload {
	id := func(r *rand.Rand) string { return strconv.Itoa(r.IntN(population)) }
	hot := func(*rand.Rand) load.Request { return request("user", "0") }
	uniform := func(r *rand.Rand) load.Request { return request("user", id(r)) }
	zipf := func(keys uint64) func(*rand.Rand) load.Request {
		return func(r *rand.Rand) load.Request {
			return request("user", strconv.FormatUint(rand.NewZipf(r, 1.1, 1, keys-1).Uint64(), 10))
		}
	}
	three := func(r *rand.Rand) load.Request {
		return request("user", id(r), "address", id(r), "path", strconv.Itoa(r.IntN(20)))
	}
	spent := func(*rand.Rand) load.Request { return request("spent", "0") }
	return []Workload{
		{Name: "hot key", draw: hot, extent: allRows},
		{Name: "10k keys", draw: uniform, extent: allRows},
		{Name: "zipf keys", draw: zipf(population), extent: costOnly},
		{Name: "three rules", draw: three, extent: costOnly},
		{Name: "denied key", draw: spent, Denied: true, extent: costOnly},
		{Name: "zipf 1M keys", draw: zipf(1_000_000), extent: costAndLatency},
		{Name: "10k keys by HTTP", draw: uniform, route: byHTTP, extent: costAndLatency},
		{Name: "hot key on a cluster", draw: hot, layout: onCluster, extent: costOnly},
		{Name: "10k keys on a cluster", draw: uniform, layout: onCluster, extent: costAndLatency},
	}
}

// request returns a request with one descriptor for each key and value.
func request(pairs ...string) load.Request {
	r := load.Request{Domain: "bench"}
	for i := 0; i < len(pairs); i += 2 {
		r.Entries = append(r.Entries, load.Entry{Key: pairs[i], Value: pairs[i+1]})
	}
	return r
}
