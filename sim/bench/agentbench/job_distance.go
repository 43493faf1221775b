package agentbench

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// farJobs measure how long a decision takes in the farthest region. A page is eight requests at once from a new
// address, which is more than a region's share.
func farJobs() []job {
	ours := func(enforcement string) setup {
		return setup{system: Quorate, regions: true, far: true, enforcement: enforcement}
	}
	central := entrant{"central peer", setup{system: Peer, far: true}}
	ledFromAfar := ours(strict)
	ledFromAfar.farLeader = true
	second := steadySecond()
	return []job{
		{
			name: "steady clients over distance", limits: steadyRates,
			keys: len(steadyClients), callers: len(second), rate: float64(len(second)),
			entrants: []entrant{{"strict", ours(strict)}, {localFirst, ours(localFirst)}, central},
		},
		{name: "pages over distance", limits: smallRate, together: 8, callers: 30, rate: 15, entrants: []entrant{
			{localFirst, ours(localFirst)}, {perRegion, ours(perRegion)}, {"strict", ours(strict)}, central,
		}},
		{name: "pages under two limits", limits: twoSmallRates, together: 8, callers: 30, rate: 15, entrants: []entrant{
			{"strict", ours(strict)}, {"strict with a far leader", ledFromAfar},
		}},
		{name: "real job over distance", limits: rateAndBudget, keys: 1000, callers: 60, rate: 120, entrants: []entrant{
			{Quorate, ours(strict)}, central,
		}},
	}
}

// twoSmallRates are smallRate and apiKeyRule. A page exceeds the region's share of both.
const twoSmallRates limits = "api_key"

const apiKeyRule = "- {key: api_key, hash_value: false, rate_limit: {unit: minute, requests_per_unit: 12}}\n"

// newAddressAndKey returns a request whose address and API key are both new.
func newAddressAndKey(r *rand.Rand) load.Request {
	client := strconv.FormatUint(r.Uint64(), 10)
	return request(string(smallRate), client, string(twoSmallRates), client)
}

// steadyRates has a rule for each of steadyClients, whose index is its value.
const steadyRates limits = "steady"

// steadyClients each send 80 % of their limit to one region, whose standing share is 30 %.
var steadyClients = []struct {
	limit     int
	unit      string
	perSecond int
}{
	{600, "minute", 8}, {600, "minute", 8}, {600, "minute", 8},
	{10, "second", 8}, {10, "second", 8}, {10, "second", 8},
	{100, "second", 80},
}

// steadyRules continues a rule document. The peer can read those that are strict.
func steadyRules(enforcement string) (text string) {
	for i, c := range steadyClients {
		text += fmt.Sprintf("- {key: %s, value: '%d', rate_limit: {unit: %s, requests_per_unit: %d%s}}\n",
			steadyRates, i, c.unit, c.limit, quotaOf(enforcement))
	}
	return text
}

// steadySecond returns the requests of an average second.
func steadySecond() (all []load.Request) {
	for i, c := range steadyClients {
		for range c.perSecond {
			all = append(all, request(string(steadyRates), strconv.Itoa(i)))
		}
	}
	return all
}

// drawSteady returns a load.Plan.Draw that picks clients at random, so that each has bursts and pauses.
func drawSteady() func(*rand.Rand) load.Request {
	second := steadySecond()
	return func(r *rand.Rand) load.Request { return second[r.IntN(len(second))] }
}

// waited counts the requests that have waited for another region. It goes by their latency, so that it is the same
// measure for every system.
func (s setup) waited(took load.Latencies) int {
	if !s.far {
		return 0
	}
	local, _ := slices.BinarySearch(took, roundTrip(farthest, centre)/2)
	return len(took) - local
}

const waitsHead = `
Over distance, a request has waited for another region if it took at least half the round trip to us. Steady clients
send 80 % of their limits at random times, so even a central server denies some. These are the totals of all rounds.
` + "\trequests\twaited %\tdenied %\t\n"

// writeWaits draws a row for each system of the jobs over distance. w aligns the columns.
func writeWaits(w io.Writer, rows []JobResult) {
	head := waitsHead
	for _, x := range rows {
		var requests, waited, denied float64
		for _, round := range x.Rounds {
			if round.Far {
				requests += float64(round.Requests)
				waited += float64(round.Waited)
				denied += float64(round.Denied)
			}
		}
		if requests > 0 {
			fmt.Fprintf(w, "%s%s, %s\t%.0f\t%.1f\t%.1f\t\n",
				head, x.Job, x.System, requests, 100*waited/requests, 100*denied/requests)
			head = ""
		}
	}
}
