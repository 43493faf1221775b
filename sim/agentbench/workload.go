package agentbench

import (
	"fmt"
	"math/rand/v2"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
)

// Rules have higher limits than any benchmark reaches, except `spent`, which denies everything
// after its first request. The region has all of each limit as its standing share, so no
// coordinator is needed, and without one a limit by the day is no budget.
const Rules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: {standing_share: 1}}}
- {key: address, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: {standing_share: 1}}}
- {key: path, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: {standing_share: 1}}}
- {key: spent, rate_limit: {unit: day, requests_per_unit: 1, quota: {standing_share: 1}}}
`

// Workload is a kind of requests, drawn from a fixed seed.
type Workload struct {
	Name string `json:"name"`
	// Denied is true if (nearly) all requests are denied.
	Denied bool `json:"-"`
	draw   func(r *rand.Rand) *rls.RateLimitRequest
}

// population is the number of keys of the workloads that have many.
const population = 10_000

// Workloads returns all of them.
func Workloads() []Workload {
	id := func(r *rand.Rand) string { return fmt.Sprint(r.IntN(population)) }
	return []Workload{
		{Name: "hot key", draw: func(*rand.Rand) *rls.RateLimitRequest { return request("user", "0") }},
		{Name: "10k keys", draw: func(r *rand.Rand) *rls.RateLimitRequest { return request("user", id(r)) }},
		{Name: "zipf keys", draw: func(r *rand.Rand) *rls.RateLimitRequest {
			return request("user", fmt.Sprint(rand.NewZipf(r, 1.1, 1, population-1).Uint64()))
		}},
		{Name: "three rules", draw: func(r *rand.Rand) *rls.RateLimitRequest {
			return request("user", id(r), "address", id(r), "path", fmt.Sprint(r.IntN(20)))
		}},
		{Name: "denied key", Denied: true, draw: func(*rand.Rand) *rls.RateLimitRequest { return request("spent", "0") }},
	}
}

// request returns a request with one descriptor for each key and value.
func request(pairs ...string) *rls.RateLimitRequest {
	m := &rls.RateLimitRequest{Domain: "bench"}
	for i := 0; i < len(pairs); i += 2 {
		m.Descriptors = append(m.Descriptors, &common.RateLimitDescriptor{
			Entries: []*common.RateLimitDescriptor_Entry{{Key: pairs[i], Value: pairs[i+1]}},
		})
	}
	return m
}

// requests draws the requests before a measurement, so that this is not measured.
func (w Workload) requests() []*rls.RateLimitRequest {
	r := rand.New(rand.NewPCG(1, 2))
	out := make([]*rls.RateLimitRequest, 1<<14)
	for i := range out {
		out[i] = w.draw(r)
	}
	return out
}
