package agentbench

import "fmt"

// latencyJobs measure the tail latency of a rate limit plus a monthly budget, under open-loop load.
func latencyJobs() (all []job) {
	entrants := []entrant{
		{"strict", inRegions},
		{localFirst, setup{system: Quorate, regions: true, localCustomers: true}},
		{"peer in each region", threePeers},
	}
	for _, rate := range []float64{300, 1000, 2000} {
		name := fmt.Sprintf("latency at %.0f a second", rate)
		all = append(all, job{name: name, limits: rateAndBudget, callers: 150, rate: rate, entrants: entrants})
	}
	return all
}
