package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// monthly returns a local-first budget for each user.
func monthly(requests int) string {
	return limit(requests, "month", "algorithm: fixed_window, enforcement: local_first")
}

// report books a batch of eu that gets no answer.
func (w *world) report(entries ...usage.Entry) {
	shard := usage.ShardOf(entries[0].Key)
	last := w.books.region("eu").lines[shard].last
	bk := Booking{Shard: shard, ID: last + 1, Prev: last, Entries: entries}
	w.post(Command{Now: began + w.now, Region: "eu", Bookings: []Booking{bk}})
}

// entryOf returns a charge of ann, or with a negative cost a refund.
func (w *world) entryOf(cost int) usage.Entry {
	return new(w.check(cost, user("ann"))).Entry(tokens(cost))
}

// holdOf returns a hold of ann, or with a negative amount its release.
func (w *world) holdOf(amount int, until quota.Micros) usage.Entry {
	e := w.entryOf(amount)
	e.Until = until
	return e
}

// passMonth lets the books close the running periods.
func (w *world) passMonth() {
	w.now += 31 * day
	now := began + w.now
	w.post(Command{Now: now, Windows: windowsAt(w.books, now, nil), Turn: usage.All})
}

// Ann has used 1,100 of 100,000, whose steps are 500.
func TestTheBooksSayWhichKeysHaveChanged(t *testing.T) {
	const (
		nothing    = "nothing"
		review     = "a review"
		hint       = "a hint"
		urgentHint = "an urgent hint"
		ann        = quota.Key("shop|user=ann")
	)
	temporary := func(w *world) {
		w.limits = []quota.KeyLimit{{Key: ann, Requests: 1_000_000, Per: 30 * day}}
		w.follow()
	}
	edit := func(document string) func(*world) {
		return func(w *world) {
			w.edit(document)
			finishEdit(t, w.books)
		}
	}
	hold := func(w *world) { w.report(w.holdOf(5000, began+40*day)) }
	for reason, tc := range map[string]struct {
		before, change func(w *world)
		want           string
	}{
		"a charge within a step": {change: func(w *world) { w.report(w.entryOf(300)) }, want: nothing},
		"a charge across a step": {change: func(w *world) { w.report(w.entryOf(400)) }, want: hint},
		"a refund":               {change: func(w *world) { w.report(w.entryOf(-1)) }, want: hint},
		"a handover":             {change: func(w *world) { w.hand(w.entryOf(1)) }, want: urgentHint},
		"a reset":                {change: func(w *world) { w.post(Command{Forgive: []quota.Key{ann}}) }, want: urgentHint},
		"a temporary limit":      {change: temporary, want: urgentHint},
		"a lower budget":         {change: edit(monthly(50_000)), want: nothing},
		"the end of a period":    {change: (*world).passMonth, want: review},
		"holds that outlast it":  {before: hold, change: (*world).passMonth, want: urgentHint},
		"a charge in the last tenth": {
			before: func(w *world) { w.report(w.entryOf(95_000)) },
			change: func(w *world) { w.report(w.entryOf(1)) }, want: hint,
		},
		"a small call that is reserved and settled in one batch": {
			change: func(w *world) {
				w.report(w.holdOf(5000, began+hour), w.holdOf(-5000, began+hour), w.entryOf(20))
			},
			want: nothing,
		},
		"a hold that becomes a charge": {
			before: hold, want: hint,
			change: func(w *world) { w.report(w.holdOf(-5000, began+40*day), w.entryOf(5000)) },
		},
		"an eviction": {
			change: func(w *world) { w.post(Command{Forget: []quota.Key{ann}, Close: []quota.Key{ann}}) }, want: urgentHint,
		},
		"an amendment": {
			change: func(w *world) { w.mustAmend(Change{Key: ann, Anchor: new(rules.Date(20270105))}) }, want: urgentHint,
		},
		"an amendment that changes nothing": {
			before: func(w *world) { w.mustAmend(Change{Key: ann, Limit: new(tokens(7000))}) },
			change: func(w *world) { w.mustAmend(Change{Key: ann, Limit: new(tokens(7000))}) }, want: nothing,
		},
		"the end of a temporary limit": {
			before: temporary, want: urgentHint,
			change: func(w *world) {
				w.limits = nil
				w.follow()
			},
		},
	} {
		w := newWorld(t, 1, monthly(100_000), "eu", "us")
		w.pass(quota.Second)
		w.report(w.entryOf(1100))
		if tc.before != nil {
			tc.before(w)
		}
		position := w.books.changes.end()
		tc.change(w)
		changes, _ := w.books.changes.since(position)
		have := nothing
		switch {
		case len(changes) == 0:
		case len(changes) > 1 || changes[0].key != ann:
			have = fmt.Sprintf("%+v", changes)
		case !changes[0].needsHint:
			have = review
		case changes[0].isUrgent:
			have = urgentHint
		default:
			have = hint
		}
		if have != tc.want {
			t.Errorf("%s causes %s, want %s", reason, have, tc.want)
		}
	}
}

// usedIn returns what a region's store knows of a key's usage.
func (w *world) usedIn(region string, k quota.Key) quota.Tokens {
	var v usage.Verdict
	w.site(region).lines.Lines[usage.ShardOf(k)].Hints[k].AddTo(&v, w.now)
	return v.Used
}

func TestOtherRegionsHearOfABatchThatGetsNoAnswer(t *testing.T) {
	w := newWorld(t, 1, monthly(1000), "eu", "us")
	w.pass(2 * resendMargin)
	w.site("eu").cut = true
	e := w.entryOf(950)
	w.report(e)
	w.pass(backgroundEvery + 100*millisecond)
	if have := w.usedIn("us", e.Key); have != e.Net {
		t.Errorf("us knows of %v, want %v", have, e.Net)
	}
}

func TestAPlannerThatMissesChangesScansForThem(t *testing.T) {
	w := newWorld(t, 1, monthly(1000), "eu", "us")
	w.pass(2 * resendMargin)
	w.site("eu").cut = true
	e := w.entryOf(950)
	w.report(e)
	for range 2 * keptChanges {
		w.books.changes.add(keyChange{key: "shop|user=bob"})
	}
	isAnn := func(c keyChange) bool { return c.key == e.Key }
	if recent := w.books.changes.recent; len(recent) > 2*keptChanges || slices.ContainsFunc(recent, isAnn) {
		t.Fatalf("the feed has dropped nothing, and keeps %d changes", len(recent))
	}
	w.pass(100 * millisecond)
	if have := w.usedIn("us", e.Key); have != e.Net {
		t.Errorf("us knows of %v, want %v", have, e.Net)
	}
}
