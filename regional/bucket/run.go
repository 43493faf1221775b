package bucket

import "github.com/quorate/quorate/coordinator/quota"

// Run is a number of consecutive requests with the same costs for the same buckets.
//
// Requests that are served in one step find no refill between them. So the buckets admit the first
// requests of a run until one bucket has too few tokens, and deny the rest. This takes one or two
// divisions for each bucket, however long the run is.
type Run struct {
	Count int
	Costs []quota.Tokens // for each bucket, like Ask.Cost
	// Denied says that something besides the buckets denies all requests of the run.
	Denied bool
}

// Admit returns how many requests of the run the buckets admit. It ignores the costs in asks.
func (r Run) Admit(asks []Ask, buckets []Balance) int {
	if r.Denied {
		return 0
	}
	n := int64(r.Count)
	for i := range buckets {
		b, cost := &buckets[i], r.Costs[i]
		switch least := asks[i].least(cost); {
		case least == 0 || b.Holding == Allowed:
		case b.Holding == Denied || b.Level < least:
			return 0
		case cost > 0:
			// The last one that is admitted may make a debt.
			n = min(n, int64((b.Level-least)/cost)+1)
		}
	}
	return int(n)
}

// Charge takes the tokens of n admitted requests, or gives them back. It ignores the costs in asks.
func (r Run) Charge(asks []Ask, buckets []Balance, n int) {
	for i := range buckets {
		asks[i].charge(&buckets[i], r.Costs[i], n)
	}
}

// Verdicts returns the verdicts on one request of a run. start has the buckets before the run and
// is not changed. position is the request's position in the run, from 0. n is how many requests of
// the run were admitted.
func Verdicts(asks []Ask, start []Balance, position, n int) []Verdict {
	verdicts := make([]Verdict, len(asks))
	for i := range asks {
		b := start[i]
		asks[i].charge(&b, asks[i].Cost, min(position, n))
		verdicts[i] = Judge(&asks[i], b, position < n)
	}
	return verdicts
}
