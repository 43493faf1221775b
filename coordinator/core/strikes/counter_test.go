package strikes

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

var (
	mal    = quota.Offender{Key: "api|user=mal#ban", Rule: "api/user"}
	atOnce = rules.Ban{After: time.Second, Within: time.Second, For: time.Minute}
)

func strike(c *Counter, now time.Duration, o quota.Offender, ban rules.Ban) {
	for range quota.DenialsPerStrike {
		c.Add(now, o, ban, now)
	}
}

func TestVerdictsAreThoseOfCountingEverySecond(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		after := rapid.IntRange(1, 5).Draw(t, "after")
		within := rapid.IntRange(after, 12).Draw(t, "within")
		lasts := rapid.IntRange(1, 8).Draw(t, "for")
		seconds := func(n int) time.Duration { return time.Duration(n) * time.Second }
		ban := rules.Ban{After: seconds(after), Within: seconds(within), For: seconds(lasts)}
		ban.DenialsPerSecond = rapid.SampledFrom([]int{0, 1, 20}).Draw(t, "threshold")
		denials := rapid.SliceOfN(rapid.SampledFrom([]int{0, 1, 2, 3, 19, 20, 50}), 30, 60).Draw(t, "denials")
		c := New()
		free := 0 // the end of the last ban
		for now, n := range denials {
			for range n {
				c.Add(seconds(now), mal, ban, seconds(now))
			}
			strikes := 0
			for i := max(free, now-within+1); i <= now; i++ {
				if denials[i] >= cmp.Or(ban.DenialsPerSecond, 3) {
					strikes++
				}
			}
			var want []Verdict
			if strikes >= after {
				want = []Verdict{{mal, ban}}
				free = now + lasts
			}
			if have := c.TakeDue(); !slices.Equal(have, want) {
				t.Fatalf("second %d: have %v, want %v", now, have, want)
			}
		}
	})
}

func TestWhoObeysRetryAfterIsNeverDueHoweverReportsArrive(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := New()
		for _, second := range rapid.Permutation([]int{1, 2, 3, 4, 5, 6, 7, 8}).Draw(t, "order") {
			clockError := rapid.IntRange(0, 999).Draw(t, "error")
			c.Add(8*time.Second, mal, atOnce, time.Duration(second*1000-clockError)*time.Millisecond)
		}
		if c.HasDue() {
			t.Fatal("the client is due")
		}
	})
}

func TestAPoolThatObeysRetryAfterStaysBelowTwiceItsSizePlusOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		workers := rapid.IntRange(1, 9).Draw(t, "workers")
		ban := atOnce
		ban.DenialsPerSecond = 2*workers + 1
		c := New()
		for range workers {
			for ms := rapid.IntRange(1000, 1999).Draw(t, "first"); ms < 5000; ms += 1000 {
				clockError := rapid.IntRange(0, 999).Draw(t, "error")
				c.Add(5*time.Second, mal, ban, time.Duration(ms-clockError)*time.Millisecond)
			}
		}
		if c.HasDue() {
			t.Fatal("the pool is due")
		}
	})
}

func TestAPardonCoversVerdictsAndDenialsOnTheirWay(t *testing.T) {
	c := New()
	strike(c, time.Second, mal, atOnce)
	c.Pardon(3*time.Second, func(k quota.Key) bool { return k == mal.Key })
	for range 50 {
		c.Add(4*time.Second, mal, atOnce, 2*time.Second)
	}
	if c.HasDue() {
		t.Error("what came before the pardon counts")
	}
	strike(c, 4*time.Second, mal, atOnce)
	if !c.HasDue() {
		t.Error("what comes after the pardon does not count")
	}
}

func TestAFloodIsBoundedAndHidesNoOffender(t *testing.T) {
	c := New()
	ban := rules.Ban{After: 3 * time.Second, Within: time.Minute, For: time.Minute}
	for second := range 3 {
		now := time.Duration(second) * time.Second
		strike(c, now, mal, ban)
		for i := range maxOffenders * 2 / 3 {
			c.Add(now, quota.Offender{Key: quota.Key(fmt.Sprint(second, i))}, ban, now)
		}
	}
	if c.records.Len() != maxOffenders {
		t.Errorf("have %d records", c.records.Len())
	}
	if have := c.TakeDue(); !slices.Equal(have, []Verdict{{mal, ban}}) {
		t.Errorf("have %v", have)
	}
}
