package cache

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// deniedAt is a copy of an empty bucket that has denied one token.
func deniedAt(at time.Duration, k quota.Key) *denial {
	return &denial{key: k, at: at, cost: quota.Token, bucket: bucket.Balance{Holding: bucket.OnStanding, Capacity: quota.Capacity{Burst: quota.Token}}}
}

// An answer that was under way when an assignment was applied may be older than it.
func TestAnAnswerFromBeforeAnAssignmentIsNotRemembered(t *testing.T) {
	const k = "api|user=a"
	for _, assigned := range []bool{false, true} {
		c := new(Cache)
		_, found := c.Find(time.Hour, []byte(k), false)
		q := Query{At: time.Hour, Asks: []bucket.Ask{{Key: k, Cost: quota.Token}}, Copies: []Copies{found}}
		c.Answer(&q, make([]bucket.Verdict, 1))
		if assigned {
			c.Forget("api|user=b")
		}
		c.Learn(&q, []bucket.Verdict{{Holding: bucket.OnNothing}}, true)
		if _, found := c.Find(time.Hour, []byte(k), false); (found.denial == nil) != assigned {
			t.Errorf("with an assignment: %v, remembered: %+v", assigned, found.denial)
		}
	}
}

// K96: memory is bounded, and comes back although nothing new is denied.
func TestK96DenialsAreBounded(t *testing.T) {
	c := new(Cache)
	count := func() (n int) {
		for i := range c.shards {
			n += c.shards[i].denied.len()
		}
		return n
	}
	now := time.Hour
	for i := range 200_000 {
		c.add(deniedAt(now, quota.Key(fmt.Sprint("one-shot-", i))), 0)
		now += time.Microsecond
	}
	if have := count(); have > maxDenials || have < maxDenials/2 {
		t.Errorf("have %d, want at most %d", have, maxDenials)
	}
	for range 20 {
		now += denialLife / 10
		for i := range 10_000 {
			if _, found := c.Find(now, fmt.Append(nil, "looked-", i), false); found.denial != nil {
				t.Fatal("a key that nobody denied is denied")
			}
		}
	}
	if have := count(); have != 0 {
		t.Errorf("have %d left after only looking", have)
	}
	c.add(deniedAt(now, quota.Key(make([]byte, MaxKey+1))), 0)
	if have := count(); have != 0 {
		t.Error("a key that is too long is remembered")
	}
}
