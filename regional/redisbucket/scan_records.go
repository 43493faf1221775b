package redisbucket

import (
	"context"
	"errors"
	"sync"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// recordPage is about how many names one SCAN for records visits. That takes Redis less than a millisecond.
const recordPage = 500

var errPartialScan = errors.New("its Redis proxy does not pass SCAN to the server that has the keys")

// recordScan is the state of one ScanRecords.
type recordScan struct {
	s *Store
	// passes is how many passes over all primaries have not begun yet.
	passes int
	// primaries are those that the present pass has not finished, and cursor is that of the first.
	primaries []*redis.Client
	cursor    uint64
	// hasState says that the scan has met the region's state, which shows that a sharding proxy scans the right server.
	hasState bool
}

// ScanRecords implements agentloop.Store. It is for quorate's own use.
//
// A Redis Cluster is scanned twice, because one pass misses a key that migrates to a node which it has already visited.
func (s *Store) ScanRecords() bucket.RecordScan {
	scan := &recordScan{s: s, passes: 1}
	if s.cluster != nil {
		scan.passes = 2
	}
	return scan.nextPage
}

func (r *recordScan) nextPage(ctx context.Context) (keys []quota.Key, isDone bool, err error) {
	if len(r.primaries) == 0 {
		if err := r.beginPass(ctx); err != nil {
			return nil, false, err
		}
	}
	pattern := "*b:*"
	if r.s.sharded() {
		pattern = "*"
	}
	names, cursor, err := r.primaries[0].Scan(ctx, r.cursor, r.s.prefixPattern()+pattern, recordPage).Result()
	if refusesScan(err) {
		return nil, false, errNoScan
	}
	if err != nil {
		return nil, false, err
	}
	for _, name := range names {
		r.hasState = r.hasState || name == r.s.names().state
		if key, ok := r.s.keyOfRecord(name); ok {
			keys = append(keys, key)
		}
	}
	r.cursor = cursor
	if cursor == 0 {
		r.primaries = r.primaries[1:]
	}
	isDone = len(r.primaries) == 0 && r.passes == 0
	if isDone && r.s.sharded() && !r.hasState {
		return nil, false, errPartialScan
	}
	return keys, isDone, nil
}

func (r *recordScan) beginPass(ctx context.Context) error {
	var mu sync.Mutex
	r.passes--
	err := r.s.eachPrimary(ctx, func(_ context.Context, c *redis.Client) error {
		mu.Lock()
		defer mu.Unlock()
		r.primaries = append(r.primaries, c)
		return nil
	})
	if err == nil && len(r.primaries) == 0 {
		return errors.New("its Redis Cluster has no primary")
	}
	return err
}
