package budget

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

var historiesPerPair = flag.Int("histories", 1, "the histories of TestHintsConverge for each change and failure")

// TestHintsConverge checks the state, and not its effects: once all is healthy, every region has the terms of the
// books, and knows who is nearly spent. Each kind of change meets each kind of failure, amid random other events. A
// history ends long before the periodic refresh could repair it.
func TestHintsConverge(t *testing.T) {
	seed := uint64(0)
	for round := range *historiesPerPair {
		for _, change := range slices.Sorted(maps.Keys(hintChanges)) {
			for _, failure := range slices.Sorted(maps.Keys(hintFailures)) {
				seed++
				h := &hintHistory{seed: seed, distractions: min(round, 3)}
				t.Run(fmt.Sprintf("%s/%s/%d", change, failure, round), func(t *testing.T) {
					t.Parallel()
					h.play(t, change, failure)
					h.heal()
					h.compare()
				})
			}
		}
	}
}

// hintHistory is what happens to the customer ann, in a cluster of the regions eu and us.
type hintHistory struct {
	*world
	seed uint64
	// distractions is the most random changes that come on top of the tested one, before and after the failure.
	distractions int

	// These make up the rules.
	counter, former, calendar                  string
	requests                                   int
	isRemoved, isPrepaid, isStrict, hasCounter bool

	hasOwnLimit bool
	// keys are all that ann has had.
	keys  keys
	story []string
}

// hintChanges are the events that change a hint. Where that is possible, a second call undoes the first.
var hintChanges = map[string]func(*hintHistory){
	"custom limit": func(h *hintHistory) {
		h.hasOwnLimit = !h.hasOwnLimit
		limit := usage.None
		if h.hasOwnLimit {
			limit = tokens(1_000_000)
		}
		h.changeRecord(Change{Limit: &limit})
	},
	"low custom limit": func(h *hintHistory) { h.changeRecord(Change{Limit: new(tokens(h.rand.IntN(1000)))}) },
	"top-up": func(h *hintHistory) {
		h.changeRecord(Change{ID: fmt.Sprint(len(h.story)), TopUp: tokens(500)})
	},
	"anchor":  func(h *hintHistory) { h.changeRecord(Change{Anchor: new(rules.Date(20270101 + h.rand.IntN(28)))}) },
	"record":  func(h *hintHistory) { h.toggleRecord(func() { h.changeRecord(Change{Remove: true}) }) },
	"erasure": func(h *hintHistory) { h.toggleRecord(func() { h.eraseIn("shop", "user=ann") }) },
	"temporary limit": func(h *hintHistory) {
		if len(h.limits) > 0 || h.isPrepaid {
			h.limits = nil
		} else {
			h.limits = []quota.KeyLimit{{Key: "shop|user=ann", Requests: 1_000_000, Per: 30 * day}}
		}
		h.follow()
	},
	"plan": func(h *hintHistory) {
		h.requests = 1000 + 1_000_000 - h.requests
		h.applyRules()
	},
	"rename": func(h *hintHistory) {
		if !h.isRemoved {
			h.changeRecord(Change{ID: fmt.Sprint(len(h.story)), TopUp: tokens(5)})
			h.former = h.counter
			h.counter = map[string]string{"a": "b", "b": "c", "c": "a"}[h.counter]
			h.applyRules()
		}
	},
	"rule": func(h *hintHistory) {
		h.changeRecord(Change{Limit: new(tokens(990))})
		h.isRemoved = !h.isRemoved
		h.applyRules()
	},
	"prepaid": func(h *hintHistory) {
		h.isPrepaid = !h.isPrepaid
		h.limits = nil
		h.applyRules()
	},
	"enforcement": func(h *hintHistory) {
		h.isStrict = !h.isStrict
		h.applyRules()
	},
	"calendar": func(h *hintHistory) {
		h.calendar = []string{"", ", time_zone: Asia/Tokyo", ", align: epoch"}[h.rand.IntN(3)]
		h.applyRules()
	},
	"reset": func(h *hintHistory) {
		if !h.isRemoved {
			h.post(Command{Forgive: []quota.Key{h.check(0, user("ann")).Key}})
		}
	},
	"usage": (*hintHistory).spendMost,
}

// hintFailures make a leader or a store miss a change, or forget it. The region us is partitioned when they begin.
var hintFailures = map[string]func(h *hintHistory, change func()){
	"election": func(h *hintHistory, change func()) {
		change()
		h.elect()
	},
	"snapshot": func(h *hintHistory, change func()) {
		change()
		h.reload()
		h.elect()
	},
	"lost answer": func(h *hintHistory, change func()) {
		change()
		h.pass(step)
		h.roundOfUS(false)
		h.skip(resendMargin + quota.Second)
		h.elect()
	},
	"two days": func(h *hintHistory, change func()) {
		change()
		h.skip(2 * day)
	},
	"restore": func(h *hintHistory, change func()) {
		saved := h.backup()
		saved.Moves = h.books.Moves()
		h.restore(saved)
		h.roundOfUS(true)
		change()
	},
}

// play lets a change and some usage reach both regions, and then changes the same thing again amid a failure.
func (h *hintHistory) play(t *testing.T, change, failure string) {
	h.counter = "a"
	h.requests = 1000
	h.hasCounter = h.seed%2 == 1
	h.world = newWorld(t, h.seed, h.document(), "eu", "us")
	h.pass(backgroundEvery)

	h.distract()
	h.change(change)
	h.rest()
	h.change("usage")
	h.rest()
	h.rest()

	h.site("us").cut = true
	h.story = append(h.story, failure)
	hintFailures[failure](h, func() {
		h.change(change)
		h.distract()
	})
}

func (h *hintHistory) change(name string) {
	h.story = append(h.story, name)
	hintChanges[name](h)
	if !h.isRemoved {
		h.keys.add(h.check(0, user("ann")).Key)
	}
}

func (h *hintHistory) distract() {
	names := slices.Sorted(maps.Keys(hintChanges))
	for range h.rand.IntN(h.distractions + 1) {
		h.change(names[h.rand.IntN(len(names))])
	}
}

func (h *hintHistory) document() string {
	name := "name: " + h.counter
	block := "algorithm: fixed_window" + h.calendar
	switch {
	case h.isPrepaid:
		block = "prepaid: true"
	case h.hasCounter:
		name = "name: plan"
		block += ", counter: " + h.counter
	}
	if h.former != "" {
		block += ", was: " + h.former
	}
	if !h.isStrict {
		block += ", enforcement: local_first"
	}
	plan := fmt.Sprintf("%s, unit: month, requests_per_unit: %d, quota: {%s}", name, h.requests, block)
	if h.isPrepaid {
		plan = fmt.Sprintf("%s, quota: {%s}", name, block)
	}
	document := "domain: shop\ndescriptors:\n" +
		"- {key: team, rate_limit: {unit: month, requests_per_unit: 9, quota: {" + withAllowances + "}}}\n"
	if !h.isRemoved {
		document += "- {key: user, rate_limit: {" + plan + "}}\n"
	}
	return document
}

func (h *hintHistory) applyRules() {
	finishEdit(h.t, h.books)
	h.edit(h.document())
	finishEdit(h.t, h.books)
}

// changeRecord changes ann's record. Some changes do not suit the present rules, and are refused.
func (h *hintHistory) changeRecord(c Change) {
	if !h.isRemoved {
		c.Key = h.check(0, user("ann")).Key
		h.keys.add(c.Key)
		_ = h.amend(c)
	}
}

// toggleRecord gives ann a record, or calls remove if she has one.
func (h *hintHistory) toggleRecord(remove func()) {
	h.hasOwnLimit = !h.hasOwnLimit
	if h.hasOwnLimit {
		h.changeRecord(Change{Limit: new(tokens(1_000_000))})
	} else {
		remove()
	}
}

// spendMost spends nearly all of the small plan in eu. Under the large one, that is not worth a hint for us.
func (h *hintHistory) spendMost() {
	if !h.isRemoved {
		h.site("eu").await(h.check(950, user("ann")), 200*millisecond)
	}
}

// rest lets some seconds pass, in which other customers keep ann's lines busy.
func (h *hintHistory) rest() {
	h.pass(backgroundEvery + 100*millisecond)
	h.skip(resendMargin + quota.Second)
	for _, s := range h.sites {
		for k := range h.keys {
			s.reporter.Nudge(usage.Only(usage.ShardOf(k)))
		}
	}
	h.pass(50 * millisecond)
}

func (h *hintHistory) roundOfUS(isAnswered bool) {
	us := h.site("us")
	us.round = nil
	us.reporter.Nudge(usage.All)
	us.lastRound(isAnswered)
}

func (h *hintHistory) heal() {
	h.site("us").cut = false
	h.pass(allowance.SweepEvery + 2*backgroundEvery)
	h.skip(10 * quota.Second)
	h.pass(2 * backgroundEvery)
}

// compare compares each region's hints with the books.
func (h *hintHistory) compare() {
	for _, k := range slices.Sorted(maps.Keys(h.keys)) {
		for _, s := range h.sites {
			if wrong := h.wrongHint(s, k); wrong != "" {
				h.t.Errorf("%s has %s of %s, after: %s", s.name, wrong, k, strings.Join(h.story, ", "))
			}
		}
	}
}

// wrongHint says how a region's hint of a key differs from the books, and is empty if it may stay as it is.
func (w *world) wrongHint(s *site, k quota.Key) string {
	a := w.books.account(k)
	want := a.hint(&w.books.accountContext, k)
	var have usage.Verdict
	s.lines.Lines[usage.ShardOf(k)].Hints[k].AddTo(&have, w.now)

	isStranded := a != nil && a.limit == nil && a.customerOrZero().Record != nil // it may keep its terms
	if !isStranded && lastingTerms(have.Terms) != lastingTerms(want.Terms) {
		return fmt.Sprintf("the terms %+v instead of %+v", have.Terms, want.Terms)
	}
	if a == nil || !a.limit.IsLocalFirstBudget() {
		return ""
	}
	isNearlySpent := usage.NearsItsEnd(a.leftAt(&w.books.accountContext), a.funded())
	const rounding = quota.Token / 1000 // a prepaid hint falls over 20 years
	if have.Used > want.Used || isNearlySpent && have.Used < want.Used-rounding {
		return fmt.Sprintf("the usage %v instead of %v", have.Used, want.Used)
	}
	return ""
}

// lastingTerms returns the part of some terms that may not lag behind usage or time.
func lastingTerms(t usage.Terms) usage.Terms {
	t.Balance = min(t.Balance, 1)
	t.Period = rules.Window{}
	return t
}
