package world

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/transcript"
)

// Whatever has happened before, a customer can use nearly all that he has left, in any region. The planner has to guess where
// his tokens are, and with a limit by the month no refill hides a wrong guess.
func TestWhatIsLeftCanBeUsedAnywhere(t *testing.T) {
	seeds := uint64(30)
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 1000
	}
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		for seed := range seeds {
			t.Run(fmt.Sprint(algorithm, "/", seed), func(t *testing.T) {
				t.Parallel()
				comeBackOften(t, rand.New(rand.NewPCG(seed, 0)), algorithm)
			})
		}
	}
}

// comeBackOften plays a random story with the commands of TestEdits. If it fails, its text can be a file in testdata/edits.
func comeBackOften(t *testing.T, r *rand.Rand, algorithm string) {
	regions := []string{"eu", "us", "ap", "sa"}[:2+r.IntN(3)]
	oneOf := func(all ...string) string { return all[r.IntN(len(all))] }
	e, story := &edits{Story: &transcript.Story{T: t}, name: "customer"}, ""
	do := func(format string, args ...any) {
		c := transcript.Command{Line: fmt.Sprintf(format, args...), Args: map[string]string{}}
		for word := range strings.FieldsSeq(c.Line) {
			if name, value, ok := strings.Cut(word, "="); ok {
				c.Args[name] = value
			} else {
				c.Words = append(c.Words, word)
			}
		}
		story += "\n" + c.Line
		e.run(c)
	}
	use := func(percent int64) (denied int64) {
		left := e.left(0) - 1 // the last token can be in parts
		if algorithm == "sliding_window_log" {
			left -= int64(e.limit) / 10 // regions keep their standing shares
		}
		before, want := e.used(), max(0, left)*percent/100
		do("use %s %d", oneOf(regions...), want)
		return want - (e.used() - before).Floor()
	}
	mustUse := func(percent int64) {
		if denied := use(percent); denied > 0 {
			t.Fatalf("%d are denied and %d are left, after%s", denied, e.left(0), story)
		}
	}
	tenth := oneOf("10", "100", "10000")
	do("limit %s0/%s algorithm=%s regions=%s agents=%d", tenth, oneOf("hour", "day", "month"), algorithm, strings.Join(regions, ","), 1+r.IntN(3))
	for range 4 {
		mustUse([]int64{1, 10, 20, 25, 33, 50}[r.IntN(6)])
		began, entries := e.w.loop.Now(), e.w.truth.Index()
		do("wait %s", oneOf("1s", "2m", "291s", "6m"))                                                    // idle leases end after 5 minutes
		if more := int(e.w.truth.Index()-entries) - int((e.w.loop.Now()-began)/quota.Second); more > 50 { // one a second is for the clock
			t.Fatalf("%d log entries without a request, after%s", more, story)
		}
		switch region := oneOf(regions...); r.IntN(6) {
		case 0:
			do("%s", oneOf("lose "+region, "rule "+tenth, "rule "+tenth+"00"))
		case 1, 2, 3: // a failure before the next requests, or among them
			do("%s in=%dms", oneOf("cut "+region+" 15s", "cut "+region+" 70s", "outage "+region+" 15s", "kill "+region, "elect"), r.IntN(10_000))
			use([]int64{0, 66}[r.IntN(2)])
			if r.IntN(3) == 0 {
				do("ask %s %d", region, e.limit/uint64(2+r.IntN(4)))
			}
		default:
			continue
		}
		do("wait 90s")
	}
	mustUse(100)
}

// Bob asks for more than he has left, and that is denied. His small requests are still admitted, in every region.
func TestALargeRequestDoesNotBlockSmallOnes(t *testing.T) {
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		for _, then := range []string{"retries", "wait 0s", "wait 20s", "wait 90s"} {
			for _, small := range []string{"use eu 50", "use eu 20000", "use us 50"} {
				e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
				do := func(line string) {
					e.run(transcript.Command{Line: line, Words: strings.Fields(line), Args: map[string]string{"algorithm": algorithm}})
				}
				do("limit 100000/day")
				do("use eu 60000")
				do("ask us 50000")
				if then == "retries" {
					for i := range quota.Micros(10) {
						e.w.loop.After(i*quota.Second, func() { e.w.request(e.w.region("us"), 0, 50_000, "") })
					}
				} else {
					do(then)
				}
				entries := e.w.truth.Index()
				do(small)
				if n := e.w.truth.Index() - entries; n > 120 {
					t.Errorf("%s, %s, %s: %d log entries, so tokens go back and forth", algorithm, then, small, n)
				}
				if denied := 60_000 + int64(e.Number(strings.Fields(small)[2])) - e.used().Floor(); denied != 0 {
					t.Errorf("%s, %s, %s: %d are denied", algorithm, then, small, denied)
				}
			}
		}
	}
}

// Requests cost anything from one token to more than is left. One that fits is admitted, whatever came before it. It may
// need a retry, because after a wait in vain the next requests of a key do not wait.
func TestARequestThatFitsIsAdmitted(t *testing.T) {
	seeds := uint64(60)
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 300
	}
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		for _, unit := range []string{"minute", "hour", "day"} {
			t.Run(algorithm+"/"+unit, func(t *testing.T) {
				t.Parallel()
				var m mixedCosts
				for seed := range seeds {
					m.play(t, seed, algorithm, unit)
				}
				t.Logf("%d of %d large requests need a retry, and %d of %d small ones are denied", m.retried, m.large, m.denied, m.small)
				if m.retried > m.large/25 || m.denied > m.small/500 {
					t.Error("want at most 4 % and 0.2 %")
				}
			})
		}
	}
}

// mixedCosts counts the requests of random stories that fit into the limit.
type mixedCosts struct{ large, retried, small, denied int64 }

// play makes up to eight large requests. Meanwhile up to two regions have two small ones a second.
func (m *mixedCosts) play(t *testing.T, seed uint64, algorithm, unit string) {
	r := rand.New(rand.NewPCG(seed, 1))
	regions := []string{"eu", "us", "ap", "sa"}[:2+r.IntN(3)]
	e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
	args := map[string]string{"algorithm": algorithm, "regions": strings.Join(regions, ","), "agents": fmt.Sprint(1 + r.IntN(3))}
	e.run(transcript.Command{Words: []string{"limit", "100000/" + unit}, Args: args})
	busy := regions[:r.IntN(3)]
	story := fmt.Sprintf("seed %d, %v, small requests in %v", seed, args, busy)
	var due int64 // what is used if all small requests are admitted
	pass := func(seconds int) {
		for range 2 * seconds {
			for _, region := range busy {
				e.w.request(e.w.region(region), 0, 1, "")
				m.small, due = m.small+1, due+1
			}
			e.pass(quota.Second / 2)
		}
	}
	ask := func(region string, cost int64) (admitted bool) {
		before, at := e.used(), e.w.loop.Now().Duration()
		e.w.request(e.w.region(region), 0, uint32(cost), "")
		pass(1)
		if admitted = (e.used() - before).Floor() >= cost; admitted {
			due += cost
		}
		story += fmt.Sprintf("\n%v: %d in %s, admitted: %t", at, cost, region, admitted)
		return admitted
	}
	for range 8 {
		left := 100_000 - e.used().Floor() // without what has been refilled
		if algorithm == "sliding_window_log" {
			left -= 10_000 // regions keep their standing shares
		}
		if left < 3000 {
			break
		}
		if region := regions[r.IntN(len(regions))]; r.IntN(3) == 0 && left < 70_000 {
			ask(region, left+12_000+r.Int64N(15_000))
		} else {
			cost, retries := left*[]int64{2, 10, 30, 50, 80}[r.IntN(5)]/100, int64(0)
			for !ask(region, cost) {
				if retries++; retries > 4 {
					t.Fatalf("%d are left: %s", left, story)
				}
			}
			m.large, m.retried = m.large+1, m.retried+min(retries, 1)
		}
		pass([]int{0, 1, 3, 12}[r.IntN(4)])
	}
	e.pass(quota.Second)
	m.denied += due - e.used().Floor()
}

// A customer asks for far more than his limit. He is served all the time, also in a region that asks for little.
func TestCostlyRequestsOverTheLimit(t *testing.T) {
	for _, c := range []struct {
		name, algorithm, limit string
		cost                   uint32
		perSecond              map[string]quota.Micros
		all, us                int64 // tokens at least
	}{
		{"no equal part holds a request", "token_bucket", "1000/minute", 400, map[string]quota.Micros{"eu": 1, "us": 1, "ap": 1}, 5200, 0},
		{"the same with slots", "sliding_window_log", "1000/minute", 400, map[string]quota.Micros{"eu": 1, "us": 1, "ap": 1}, 2000, 0}, // one a minute, of two that fit
		{"greedy against polite", "token_bucket", "600/minute", 5, map[string]quota.Micros{"eu": 20, "us": 1}, 3500, 1400},
		{"the same with larger requests", "token_bucket", "6000/minute", 50, map[string]quota.Micros{"eu": 20, "us": 1}, 35000, 14000},
	} {
		e, r := &edits{Story: &transcript.Story{T: t}, name: "customer"}, rand.New(rand.NewPCG(1, 2))
		e.run(transcript.Command{Words: []string{"limit", c.limit}, Args: map[string]string{"algorithm": c.algorithm, "regions": "eu,us,ap"}})
		for _, region := range []string{"eu", "us", "ap"} {
			for i := range 300 * c.perSecond[region] {
				jitter := quota.Micros(r.IntN(50)) * quota.Second / 1000
				e.w.loop.After(i*quota.Second/c.perSecond[region]+jitter, func() { e.w.request(e.w.region(region), 0, c.cost, "") })
			}
		}
		e.pass(303 * quota.Second)
		if have := e.w.audit.keys[0].admitted; e.used().Floor() < c.all || have["us"].Floor() < c.us {
			t.Errorf("%s: have %v, want %d in all regions and %d in us", c.name, have, c.all, c.us)
		}
	}
}
