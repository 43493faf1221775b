package agentbench

import "github.com/quorate/quorate/sim/bench/agentbench/internal/load"

// api is the interface through which a server gets its load.
type api uint8

const (
	overGRPC api = iota
	jsonChecks
	reservations // each with its settlement
)

// clientToken lets the load settle its reservations.
const clientToken = "the-client-token-of-a-benchmark-on-loopback"

// connect returns a client of a server.
func (a api) connect(server ports) (load.Client, error) {
	if a == overGRPC {
		return load.GRPC(server.grpc)
	}
	return load.HTTP(server.http, "bench", clientToken, a == reservations)
}

// reserveJob compares a reservation and its settlement with one check of the same plan, at one agent.
func reserveJob() job {
	reserving := setup{system: Quorate, agents: 1, api: reservations}
	checking := setup{system: Quorate, agents: 1, api: jsonChecks}
	return job{name: "reserve and settle", limits: rateAndBudget, keys: 2000, callers: 32, entrants: []entrant{
		{Quorate, reserving}, {"quorate, one JSON check", checking}, reserving.ofBaseline(),
	}}
}
