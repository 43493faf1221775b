package redisbucket

import (
	"cmp"
	"context"
	"time"
)

// Redis runs one script at a time, so requests wait while a round seals batches or stores answers. A round therefore
// uses many small calls, interleaved with requests. These bounds keep each call to about a millisecond, which
// BenchmarkCallsOfASweep measures.
const (
	// sealLines is how many lines one call seals: all those of a partition, if a cluster has 12.
	sealLines = 6
	// pageEntries is how many entries one call lists.
	pageEntries = 150
	// partItems is how many allowances and hints of one answer a call stores. A longer answer is cut into parts.
	partItems = 200
	// sharedItems is how many items the answers of one call have at most, unless it has only one. Each answer counts as
	// itemsPerLine more, for reading and ending its batch.
	sharedItems  = 100
	itemsPerLine = 6
	// clusterCalls is how many calls share a round trip in a cluster.
	clusterCalls = 16
)

// interleaveFor is how long calls are spread over separate round trips. Then the rest goes in one, so that a round ends
// in time on a distant or busy server.
const interleaveFor = 100 * time.Millisecond

// sendInterleaved is like send, but until end it uses a round trip per call (in a Redis Cluster, per clusterCalls), so
// that requests can run in between. Redis executes all that it has read of a pipeline, up to 16 KB, before it serves
// another connection. So short calls in one pipeline would delay requests like one large call.
func (b *budgetStore) sendInterleaved(
	ctx context.Context, sc *script, d duration, calls []lineCall, end time.Time,
) error {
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
