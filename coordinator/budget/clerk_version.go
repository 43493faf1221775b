package budget

import "github.com/quorate/quorate/coordinator/quota"

// This file is version.go for the clerk, which must compile without the books.

// hasChargeLog reports whether a plain check may use the charge log. That of a strict budget needs all agents to store
// an answer's allowances before its hints.
func hasChargeLog(v quota.ClusterVersion, a *Ask) bool {
	if a.LocalFirst {
		return v >= quota.FleetVersion
	}
	return v >= quota.StrictVersion
}

// acceptsHandovers reports whether the books accept the in-memory usage of an agent that stops.
func acceptsHandovers(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// hasTickets reports whether the books can recover a lost write from an agent's copy.
func hasTickets(v quota.ClusterVersion) bool { return v >= quota.FleetVersion }

// ticketsSettledCosts reports whether a cost that the settlement of a reservation adds gets a ticket, as refunds do.
func ticketsSettledCosts(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }

// chunksTickets reports whether all agents can read tickets that Redis keeps in chunks.
func chunksTickets(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }
