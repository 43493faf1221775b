package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// For the promise Serving. Each excuses the denial of a steady customer while their region's store is down.
var (
	RepeatedDenial = add(Tolerance{
		// After a request has waited in vain, its agent denies that limit at once for a moment. This also hits everybody
		// who shares the limit.
		Name:   "an agent repeats a denial",
		Needs:  allOf(StoreOutage),
		Amount: "each customer's next request, within a second of a denial that has followed a wait",
	})
	SecondStore = add(Tolerance{
		// That region may hold the customer's tokens, and pays for nobody until it has a session and has caught up.
		Name:   "a second store has just failed or recovered",
		Needs:  allOf(StoreOutage),
		Amount: "the denials until the leader knows of that failure, or until CatchUpTakes after it and a new session",
	})
	RepeatedCharge = add(Tolerance{
		// No real stream repeats a charge or a report. A simulated network does, and the leader counts both.
		Name:   "a repeated message is charged to a limit without spare tokens",
		Needs:  allOf(StoreOutage, BadNetwork),
		Amount: "the denials after a wait, under a window or a limit of at most 2 a second",
	})
	ShortenedSleep = add(Tolerance{
		// No pool pays shortly before shares wake. With the product's timing, the failed region's session has ended before.
		Name:   "shares wake sooner than in the product",
		Needs:  allOf(StoreOutage),
		Amount: "the denials within WakesSoon of that moment, in a run with a shorter wake_after",
	})
	DistantMove = add(Tolerance{
		// Under several limits, a request can need four round trips in a row to reach the tokens in the failed region.
		Name:   "a customer has just moved far from the leader",
		Needs:  allOf(StoreOutage),
		Amount: "the denials in an outage's first second, if four round trips outlast the request's wait",
	})
	OutlastedWait = add(Tolerance{
		// A second payer is asked if the reply of the first is lost, which can take longer than the request waits.
		Name:   "a remote charge outlasts its wait",
		Needs:  allOf(StoreOutage),
		Amount: "one in OneInOutlasted of a customer's requests",
	})
)

const (
	// CatchUpTakes is how long after a failure of its store a region may pay for nobody.
	CatchUpTakes = 3 * quota.Second
	// WakesSoon is how long before the shares wake a pool may stop paying.
	WakesSoon = 5 * quota.Second
	// OneInOutlasted is how rare OutlastedWait must be.
	OneInOutlasted = 100
)
