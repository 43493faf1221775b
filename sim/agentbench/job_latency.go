package agentbench

import "fmt"

// latencyJobs measure the tail latency of a rate limit plus a monthly budget, under open-loop load.
func latencyJobs() (all []job) {
	for _, rate := range []float64{300, 1000, 2000} {
		name := fmt.Sprintf("latency at %.0f a second", rate)
		all = append(all, job{name: name, limits: rateAndBudget, callers: 150, rate: rate, entrants: modes})
	}
	return all
}
