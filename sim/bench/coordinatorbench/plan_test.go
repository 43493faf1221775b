package coordinatorbench_test

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// customersPerCall is the size of a round, and of a part of an import.
const customersPerCall = 5000

// plan is the name of the one budget of all customers. It is a part of their keys.
type plan string

const usualPlan plan = "plan"

func (p plan) document() string {
	return fmt.Sprintf("domain: bench\ndescriptors:\n- {key: user, rate_limits: [{name: %s, unit: month, "+
		"requests_per_unit: 100000, quota: {algorithm: fixed_window, align: calendar, notify_at: [80%%, 100%%]}}]}\n", p)
}

func (p plan) sources() []quota.Source {
	return []quota.Source{{Name: "bench.yaml", Text: p.document()}}
}

func (p plan) key(customer int) quota.Key {
	return quota.Key("bench|user=" + customerName(customer) + "#" + string(p))
}

// rounds returns the keys of all customers in a random order that is the same in each run, divided into rounds.
func (p plan) rounds(customers int) [][]quota.Key {
	var keys []quota.Key
	for _, n := range rand.New(rand.NewPCG(1, 2)).Perm(customers) {
		keys = append(keys, p.key(n))
	}
	return slices.Collect(slices.Chunk(keys, customersPerCall))
}

// customerName has 24 bytes. Names are not in the order of their numbers.
func customerName(n int) string { return fmt.Sprintf("cus_%020d", uint64(n)*0x9e3779b97f4a7c15) }

// limitOf returns the limit in a customer's record.
func limitOf(customer int) uint32 { return [...]uint32{10_000, 50_000, 200_000, 1_000_000}[customer%4] }
