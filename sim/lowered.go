package sim

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check"
)

// limitNumber finds the numbers of a limit in a document.
var limitNumber = regexp.MustCompile(`(requests_per_unit|burst): (\d+)`)

// withLoweredLimits lowers the limit in the edits of every third world. The first rules have the
// highest limit, so one central bucket of that limit bounds what may be admitted, however often the
// limit is lowered and raised again. The worlds are selected by a random source of their own, so
// that the others do not change.
func withLoweredLimits(p Plan, seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x10e4))
	if r.IntN(3) != 0 {
		return p
	}
	for i, documents := range p.Edited {
		parts := []int{1, 2, 10}[r.IntN(3)]
		documents = slices.Clone(documents)
		for j := range documents {
			documents[j].Text = lowered(documents[j].Text, parts)
		}
		p.Edited[i] = documents
	}
	return p
}

// withLowerStart lets every fourth world with edits begin with a lower limit. So edits raise it, and bring new tokens.
func withLowerStart(p Plan, seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x5a15e))
	if r.IntN(4) != 0 || p.Faults.Edits == 0 {
		return p
	}
	p.Lower, p.Edited[0] = slices.Clone(p.Rules), p.Rules
	p.Lower[0].Text = lowered(p.Lower[0].Text, []int{2, 10}[r.IntN(2)])
	return p
}

// lowered returns a document with a part of each limit, at least 1.
func lowered(text string, parts int) string {
	return limitNumber.ReplaceAllStringFunc(text, func(s string) string {
		m := limitNumber.FindStringSubmatch(s)
		n, _ := strconv.Atoi(m[2])
		return m[1] + ": " + strconv.Itoa(max(1, n/parts))
	})
}

// lowered returns by how much edits have lowered the limit of an account. Regions give that back
// only after the edit.
func (w *World) lowered(acct *ledger.Account) quota.Capacity {
	limit := acct.Limit().Capacity
	for _, k := range w.keys {
		window, found := strings.CutPrefix(string(acct.Key), string(k.key))
		if found && (window == "" || strings.HasPrefix(window, "##")) {
			return k.limit.Max(limit).Sub(limit)
		}
	}
	return quota.Capacity{}
}

// measureLowered begins to measure by a lowered limit when it is in force: no region decides by older rules or still has to
// give something back, and that was so a second ago, too.
func (w *World) measureLowered() {
	version := w.truth.Current().Version
	for i, k := range w.keys[:min(len(w.keys), lookAt)] {
		t := w.audit.keys[i]
		plainBucket := k.account == "" && !k.first.InFixedWindows() && k.limit.Window == 0 && k.debt() == 0
		if t.inForce != nil || !plainBucket || w.anyOverdue() {
			continue
		}
		acct := w.truth.Account(k.key)
		if acct == nil {
			acct = w.truth.Opening(k.key)
		}
		older := func(r *ledger.Region) bool { return r.Confirmed != version }
		if acct == nil || w.lowered(acct).IsZero() || slices.ContainsFunc(w.truth.Regions(), older) {
			t.settled, t.recalled = 0, 0
			continue
		}
		if pool := acct.Pool(); pool.Burst < 0 || pool.Rate.Tokens < 0 {
			w.checkRecall(acct, t)
			t.settled = 0
			continue
		}
		if t.settled == version {
			w.count("lowered limits measured")
			t.inForce = check.NewMeter(audited(acct.Limit().Capacity, w.plan.Faults.DriftPPM))
		}
		t.settled = version
	}
}

// checkRecall checks that regions which are connected soon give back what they have beyond a lowered limit.
// It waits while nonsense is in flight, because the planner may not know that the account exists.
func (w *World) checkRecall(acct *ledger.Account, t *tally) {
	madeUp := func(h ledger.Holding) bool {
		return h.Flight != nil && slices.ContainsFunc(w.leaders[len(w.leaders)-1].madeUp, func(a ledger.Assign) bool {
			return a.Key == acct.Key && a.Region == h.Region && a.Lease == h.Flight.Lease
		})
	}
	away := func(r *ledger.Region) bool { return r.Session == nil || r.Session.Silent }
	if slices.ContainsFunc(w.truth.Regions(), away) || slices.ContainsFunc(acct.Holdings(), madeUp) {
		t.recalled = 0
		return
	}
	if t.recalled++; t.recalled == 60 {
		w.violate("Liveness", "after a minute, regions still have more of %s than its lowered limit", acct.Key)
	}
}

// endLowered checks what was measured since a lowered limit came into force. It is called before anything else changes.
func (w *World) endLowered() {
	for i := range w.audit.keys {
		w.endLoweredOf(i)
	}
}

// endLoweredOf is endLowered for one key. It also comes before an overdue region admits a request.
func (w *World) endLoweredOf(k int) {
	t := w.audit.keys[k]
	if m := t.inForce; m != nil && m.Worst() < -t.intoOverflow {
		w.violate("Bound", "%v tokens more of %s than its lowered limit in some window", -m.Worst(), w.keys[k].key)
	}
	t.inForce, t.settled, t.recalled = nil, 0, 0
}
