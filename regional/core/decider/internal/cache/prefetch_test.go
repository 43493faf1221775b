package cache

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// spends reports whether a has paid one request, and what that is to draw else.
func (a *prefetch) spends(now time.Duration, cost quota.Tokens) (paid time.Duration, ahead quota.Tokens) {
	_, paid, ahead = a.spend(now, &bucket.Ask{Cost: cost})
	return paid, ahead
}

func TestAPrefetchEndsByTheAgentsClockFromBeforeItAsked(t *testing.T) {
	a := new(prefetch)
	const at = time.Hour
	if paid, ahead := a.spends(at, quota.Token); paid != 0 || ahead == 0 {
		t.Fatalf("have %v prefetched, paid until %v; want a draw", ahead, paid)
	}
	if _, ahead := a.spends(at, quota.Token); ahead != 0 {
		t.Fatal("two draw at one time")
	}
	v := bucket.Verdict{Level: 10 * quota.Token, Prefetched: bucket.Prefetched{Tokens: 5 * quota.Token, Span: bucket.PrefetchSpan}}
	a.fetched(at, &v)
	last := at + 98*time.Millisecond - 2*time.Microsecond
	if paid, _ := a.spends(last, quota.Token); paid == 0 {
		t.Error("not paid two microseconds before its end")
	}
	if paid, _ := a.spends(last+time.Microsecond, quota.Token); paid != 0 {
		t.Error("paid at its end")
	}
}

func TestTokensOfASlotAreNotReturnedToTheNext(t *testing.T) {
	a := new(prefetch)
	v := bucket.Verdict{Level: 10 * quota.Token, Prefetched: bucket.Prefetched{Tokens: 5 * quota.Token, Span: bucket.PrefetchSpan}}
	a.fetched(time.Hour, &v)
	paid, _ := a.spends(time.Hour, quota.Token)
	a.giveBack(quota.Token, paid)
	if a.left != 5*quota.Token {
		t.Errorf("%v are left of 5", a.left)
	}
	paid, _ = a.spends(time.Hour, quota.Token)
	a.fetched(time.Hour+time.Second, &v)
	if a.giveBack(quota.Token, paid); a.left != 5*quota.Token {
		t.Errorf("%v are left of 5 in the next slot", a.left)
	}
}

func TestAPrefetchIsNeverForNothing(t *testing.T) {
	a := &prefetch{until: time.Hour + time.Nanosecond}
	if _, ahead := a.spends(time.Hour, 1); ahead == 0 {
		t.Error("prefetched nothing, and nobody draws after that")
	}
}

func (c *Cache) len() (n int) {
	for i := range c.shards {
		n += len(c.shards[i].entries)
	}
	return n
}

// However many keys are asked for, only so many have prefetched tokens, and they lose it.
func TestPrefetchesAreBounded(t *testing.T) {
	c := new(Cache)
	for i := range 2 * maxEntries {
		key := fmt.Appendf(nil, "key %d", i)
		for range hot {
			c.Find(time.Hour, key, true)
		}
	}
	if n := c.len(); n > maxEntries || n < maxEntries/2 {
		t.Errorf("%d keys have prefetched tokens, want up to %d", n, maxEntries)
	}
	for i := range 1000 {
		c.Find(time.Hour+busyFor, fmt.Appendf(nil, "other %d", i), true)
	}
	if n := c.len(); n != 0 {
		t.Errorf("%d keys have prefetched tokens that nobody asks for", n)
	}
	for range hot {
		if _, found := c.Find(time.Hour, make([]byte, MaxKey+1), true); found != (Handle{}) {
			t.Fatal("a name that is too long is cached")
		}
	}
}
