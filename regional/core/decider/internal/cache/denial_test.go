package cache

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// ask asks for a token of a key, whose bucket in the store is empty. meanwhile happens while the store is asked.
func (c *Cache) ask(now time.Duration, name []byte, prefetch bool, meanwhile func()) Answer {
	k, found := c.Find(now, name, prefetch)
	q := Query{At: now, Asks: []bucket.Ask{{Key: k, Cost: quota.Token}}, Handles: []Handle{found}}
	verdicts := make([]bucket.Verdict, 1)
	answer := c.Answer(&q, verdicts)
	if answer == Miss {
		meanwhile()
		verdicts[0].Holding = bucket.OnNothing
		c.Learn(&q, verdicts, true)
	}
	return answer
}

func nothing() {}

// An answer that was under way when an assignment was applied may be older than it.
func TestAnAnswerFromBeforeAnAssignmentIsNotRemembered(t *testing.T) {
	name := []byte("api|user=a")
	for _, want := range []Answer{Denied, Miss} {
		c := new(Cache)
		c.ask(time.Hour, name, true, nothing)
		c.ask(time.Hour, name, true, func() {
			if want == Miss {
				c.Forget("api|user=b")
			}
		})
		if have := c.ask(time.Hour, name, true, nothing); have != want {
			t.Errorf("have answer %d, want %d", have, want)
		}
	}
}

// Keys that are asked for rarely get no entry, not even if they are denied. They cost the memory of their name.
func TestRareKeysHaveNoEntry(t *testing.T) {
	for _, keys := range []int{10_000, 1_000_000} {
		c, now, name, i := new(Cache), time.Hour, make([]byte, 0, 32), 0
		allocs := testing.AllocsPerRun(50_000, func() {
			now, i = now+25*time.Microsecond, i+1 // 40,000 requests a second
			name = strconv.AppendInt(append(name[:0], "api|user="...), int64(i%keys), 10)
			if c.ask(now, name, true, nothing); c.len() > 0 {
				t.Fatalf("request %d of %d keys has made an entry", i, keys)
			}
		})
		if allocs > 1 {
			t.Errorf("%d keys: have %v allocations, want 1", keys, allocs)
		}
	}
}

// K96: memory is bounded, and comes back although nothing new is denied.
func TestK96DenialsAreBounded(t *testing.T) {
	c, now := new(Cache), time.Hour
	for i := range 2 * maxEntries {
		for range 2 {
			c.ask(now, fmt.Append(nil, "denied-", i), false, nothing)
		}
	}
	if have := c.len(); have < maxDenials/2 || have > maxDenials {
		t.Errorf("have %d, want at most %d", have, maxDenials)
	}
	for range 20 {
		now += denialLife / 10
		for i := range 1000 {
			if _, found := c.Find(now, fmt.Append(nil, "found-", i), false); found.entry != nil {
				t.Fatal("a key that nobody denied has an entry")
			}
		}
	}
	if have := c.len(); have != 0 {
		t.Errorf("have %d left after lookups only", have)
	}
	for range 3 {
		if c.ask(now, make([]byte, MaxKey+1), false, nothing) != Miss {
			t.Error("a key that is too long is remembered")
		}
	}
}
