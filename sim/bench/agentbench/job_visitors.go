package agentbench

import (
	"math/rand/v2"
	"net/netip"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// The values of `enforcement` for the limit of addresses. Strict is the default, and so all releases know it.
const (
	strict     = ""
	localFirst = "local_first"
	perRegion  = "per_region"
)

// addressRule continues jobRules with the most common limit of all: a small one for each address.
func addressRule(enforcement string) string {
	return "- {key: remote_address, rate_limit: {unit: minute, requests_per_unit: 10" + quotaOf(enforcement) + "}}\n"
}

// quotaOf returns the end of a rate_limit with this enforcement.
func quotaOf(enforcement string) string {
	if enforcement == strict {
		return ""
	}
	return ", quota: {enforcement: " + enforcement + "}"
}

// newAddress returns a request from one of four billion addresses. So nearly each is new.
func newAddress(r *rand.Rand) load.Request {
	var address [4]byte
	for i := range address {
		address[i] = byte(r.Uint32())
	}
	return request(string(smallRate), netip.AddrFrom4(address).String())
}

// visitorJobs measure the CPU time for addresses that make three requests each, and never come back.
func visitorJobs() (all []job) {
	for _, kind := range []struct{ name, enforcement string }{{"visitors", localFirst}, {"strict visitors", strict}} {
		entrants := []entrant{
			{Quorate, setup{system: Quorate, regions: true, enforcement: kind.enforcement}},
			{"peer in each region", threePeers},
		}
		full := job{name: kind.name, limits: smallRate, repeats: 3, callers: 150, entrants: entrants}
		paced := full
		paced.name += " at 500 a second"
		paced.rate = 500
		paced.callers = 30 // so that each of them is many visitors in a round
		all = append(all, full, paced)
	}
	return all
}
