package redisbucket

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// resync replaces the hints of all lines with those of some keys.
func resync(t *testing.T, s *Store, keys ...quota.Key) {
	t.Helper()
	var batches []usage.Batch
	repeat(t, func() (err error) {
		batches, _, err = s.budgets.Seal(t.Context(), usage.All, usage.All, rand.Uint64()|1)
		return err
	})
	var answers []usage.Answer
	for _, b := range batches {
		a := usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID, Replaces: true}
		a.Mark.Classes = []uint32{usage.ClassID("c")}
		for _, k := range keys {
			if usage.ShardOf(k) == b.Shard {
				a.Hints = append(a.Hints, usage.Hint{Key: k, Terms: usage.Terms{Balance: 5}})
			}
		}
		answers = append(answers, a)
	}
	repeat(t, func() error { return s.budgets.Apply(t.Context(), answers) })
}

func hasHint(t *testing.T, s *Store, k quota.Key) bool {
	t.Helper()
	name := s.budgets.line(usage.ShardOf(k)).hint(k)
	if s.cluster != nil {
		return s.cluster.client.Get(t.Context(), name).Err() == nil
	}
	return s.client.Load().Get(t.Context(), name).Err() == nil
}

func TestLeftoversAreDeleted(t *testing.T) { testLeftovers(t, shared.URL()) }

func testLeftovers(t *testing.T, url string) {
	t.Helper()
	s := openAt(t, url, func(*Config) {})
	connected(t, s)
	neighbour := openAt(t, url, func(c *Config) { c.Prefix = s.cfg.Prefix + "2:" })
	connected(t, neighbour)
	resync(t, neighbour, "gone")
	resync(t, s, "gone", "stays")
	repeat(t, func() error { return s.DeleteLeftovers(t.Context()) })
	resync(t, s, "stays")
	if !hasHint(t, s, "gone") {
		t.Fatal("the resync has left nothing")
	}
	repeat(t, func() error { return s.DeleteLeftovers(t.Context()) })
	have := [...]bool{hasHint(t, s, "gone"), hasHint(t, s, "stays"), hasHint(t, neighbour, "gone")}
	if have != [...]bool{false, true, true} {
		t.Errorf("the leftover, the hint and another prefix's hint exist: %v", have)
	}
}

func TestLeftoversWaitForScanAndKeepUnbookedUsage(t *testing.T) {
	r := newLoggingRegion(t)
	resync(t, r.store)
	if err := r.store.DeleteLeftovers(t.Context()); err != nil {
		t.Fatalf("a new Redis needs no SCAN: %v", err)
	}
	r.charge("ann#gone", 3)
	sealed := r.sealAnnsLine()
	r.charge("ann", 7)
	replace := usage.Answer{Shard: sealed.Shard, To: sealed.ID, Last: sealed.ID, Replaces: true, Mark: sealed.Mark}
	repeat(t, func() error { return r.store.budgets.Apply(t.Context(), []usage.Answer{replace}) })
	if err := r.store.DeleteLeftovers(t.Context()); !errors.Is(err, errNoScan) || !r.store.Report().NeedsScan {
		t.Fatalf("without SCAN: have %v and %+v", err, r.store.Report())
	}

	r.do("ACL", "SETUSER", "lines", "+scan")
	repeat(t, func() error { return r.store.DeleteLeftovers(t.Context()) })
	if r.store.Report().NeedsScan || hasHint(t, r.store, "ann#gone") {
		t.Errorf("with SCAN, the leftover or its report remains: %+v", r.store.Report())
	}
	if have := r.charge("ann", 1).Used; have != 8 {
		t.Errorf("ann has used %d, want 8", have)
	}
	r.wantBooked("ann", 8)
}

// brokenScan fails each SCAN while it has an error, as a sharding proxy does whose answer the client cannot parse.
type brokenScan struct{ err error }

func (*brokenScan) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*brokenScan) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (b *brokenScan) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if cmd.Name() == "scan" && b.err != nil {
			return b.err
		}
		return next(ctx, cmd)
	}
}

func TestScansThatKeepFailingAreReportedWhateverTheError(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	connected(t, s)
	scan := &brokenScan{}
	s.client.Load().AddHook(scan)
	for range 2 { // a success resets the count
		resync(t, s, "gone")
		resync(t, s)
		scan.err = errors.New("redis: got 4 elements in the array, wanted 2")
		for try := 1; try <= scansToReport; try++ {
			err := s.DeleteLeftovers(t.Context())
			if have := s.Report().NeedsScan; !errors.Is(err, scan.err) || have != (try == scansToReport) {
				t.Fatalf("try %d: have the error %v, and NeedsScan is %t", try, err, have)
			}
		}
		scan.err = nil
		repeat(t, func() error { return s.DeleteLeftovers(t.Context()) })
		if s.Report().NeedsScan || hasHint(t, s, "gone") {
			t.Fatalf("after a scan, the leftover or its report remains: %+v", s.Report())
		}
	}
}
