// Package remotecharge is the leader's side of remote charges. If a region's bucket denies a request, one other bucket
// of the same limit may pay its whole cost:
//
//	agent ── charge ──▶ Router ── charge ──▶ an agent of another region, which takes the cost from its bucket
//	      ◀── result ──   │    ◀── result ──
//	                      └── or ledger.Spend, which takes it from the pool
//
// Router chooses the payer. Traffic classifies a key's requests, so that the planner knows whether its leases should
// move. Both work on estimates, and a wrong one costs only time or tokens. The bound needs one invariant:
//
//	Each result ChargePaid follows one successful take of the charge's key and cost, made after the charge arrived.
//
// While a region's store is down, its tally may stand in for the take. Then that region gets ChargeDebited.
package remotecharge

import "github.com/quorate/quorate/coordinator/quota"

const millisecond = quota.Second / 1000
