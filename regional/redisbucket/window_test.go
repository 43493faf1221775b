package redisbucket

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// TestLongWindowsEqualReference runs histories in which sliding windows fill, empty
// and move on: many small requests in a time that is not much longer than a window, some
// of which give back or settle.
func TestLongWindowsEqualReference(t *testing.T) {
	histories(t, func(w *twins) {
		w.length = quota.Micros(rapid.IntRange(1, 1000).Draw(w.t, "window"))
		// Of two tokens each, enough is admitted for times that are rounded.
		unit := rapid.SampledFrom([]quota.Tokens{1, 2 * quota.Token}).Draw(w.t, "unit")
		some := func(least, most int, name string) quota.Tokens {
			return quota.Tokens(rapid.IntRange(least, most).Draw(w.t, name)) * unit
		}
		share := bucket.Standing{Capacity: quota.Capacity{Rate: quota.Rate{Per: w.length}, Burst: 60 * unit}, Base: 10 * unit, Sliding: true, Since: 1 << 40}
		deadline := w.now
		for step := range rapid.IntRange(1, 120).Draw(w.t, "steps") {
			w.tick(w.length * quota.Micros(rapid.IntRange(-3, 20).Draw(w.t, "time")) / 40)
			w.same("state", w.ref.State(w.now), state(w.t, w.real), nil, nil)
			switch rapid.IntRange(0, 20).Draw(w.t, "op") {
			case 0:
				deadline = max(deadline, w.now) + w.length
				w.renew(w.inc, 1, deadline, deadline)
			case 1:
				w.applied(w.inc, bucket.ApplyAsk{
					Assignment: quota.Assignment{
						Key: slides, Session: 1, Epoch: quota.Epoch(step + 1), Release: rapid.Bool().Draw(w.t, "release"),
						Lease: quota.Capacity{Rate: quota.Rate{Per: w.length}, Burst: some(0, 120, "lease")},
					}, Standing: share,
				})
			case 2:
				charges := []bucket.Charge{{Key: slides, Tokens: 7 * unit, Standing: share}}
				w.same("charge", nil, nil, w.ref.Charge(w.now, w.inc, charges), w.real.Charge(w.ctx, w.inc, charges))
			default:
				a := bucket.Ask{Key: slides, Standing: share, Cost: some(0, 4, "cost")}
				switch rapid.IntRange(0, 9).Draw(w.t, "kind") {
				case 0:
					a.Cost = -some(1, 25, "refund")
				case 1:
					a.Cost, a.Settle = some(1, 40, "settled"), true
				}
				t := enforce.Take{Incarnation: w.inc, Asks: []bucket.Ask{a}}
				have, err := w.real.Take(w.ctx, t)
				want := enforce.TakeResult{Now: w.ref.State(w.now).Now}
				want.Admitted, want.Verdicts = w.ref.Take(w.now, t.Asks)
				w.same("take", want, have, nil, err)
			}
			w.compare()
		}
	})
}

// compareLog compares what is stored of a sliding window.
func (w *twins) compareLog(key quota.Key) {
	text, err := storedField(w.real, key, "log")
	if err != nil {
		w.t.Fatal(err)
	}
	head := strings.SplitN(text, " ", 4) // sum, the newest entry, the others
	var have bucket.Log
	var sum quota.Tokens
	for _, entry := range strings.Split(head[3]+head[1]+" "+head[2], ";") {
		var e bucket.Entry
		if _, err := fmt.Sscanf(entry, "%d %d", &e.At, &e.Cost); err != nil {
			w.t.Fatalf("%q: %v", text, err)
		}
		if e.Cost > 0 {
			have, sum = append(have, e), sum+e.Cost
		}
	}
	if want := w.ref.Log(key); !slices.Equal(want, have) || head[0] != strconv.FormatInt(int64(sum), 10) {
		w.t.Fatalf("log of %s:\nreference %+v\nredis     %s", key, want, text)
	}
}
