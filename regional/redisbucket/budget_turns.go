package redisbucket

import (
	"cmp"
	"context"
	"time"
)

// Redis runs one script at a time, so requests wait for whatever a round of bookkeeping does there. These bounds keep
// each of its calls to about a millisecond. BenchmarkCallsOfASweep measures that.
const (
	// sealLines is how many lines one call seals.
	sealLines = 4
	// pageEntries is how many entries one call lists.
	pageEntries = 150
	// partItems is how many allowances and hints of one answer a call stores. A longer answer is cut into parts.
	partItems = 200
	// sharedItems is how many items the answers of one call have at most, unless it has only one. Each answer counts as
	// itemsPerLine more, for reading and ending its batch.
	sharedItems  = 100
	itemsPerLine = 6
	// clusterCalls is how many calls share a round trip in a cluster, where each is about one line.
	clusterCalls = 16
)

// turnsFor is how long calls take turns with requests. Then the rest goes in one round trip, so that a round ends in
// time on a distant or busy server.
const turnsFor = 100 * time.Millisecond

// sendInTurns is send in several round trips, until end. Redis runs all that it has read of a pipeline, up to 16 KB,
// before it turns to another connection. So short calls in one pipeline would hold up requests like one large call.
func (b *budgetStore) sendInTurns(ctx context.Context, sc *script, d duration, calls []lineCall, end time.Time) error {
	together := 1
	if b.s.cluster != nil {
		together = clusterCalls
	}
	var first error
	for len(calls) > 0 {
		if time.Now().After(end) {
			together = len(calls)
		}
		err := b.send(ctx, sc, d, cutFirst(&calls, together))
		if err != nil && b.s.cluster == nil { // the rest is for the same server
			for i := range calls {
				calls[i].err = err
			}
			return err
		}
		first = cmp.Or(first, err)
	}
	return first
}
