package world

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/company"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// traceOp writes a committed operation into the trace.
func (w *World) traceOp(op ledger.Op) {
	if w.trace == nil {
		return
	}
	switch op := op.(type) {
	case ledger.OpenSession:
		w.note("log: %s opens a session in incarnation %s", op.Region, op.Incarnation)
	case ledger.EndSession:
		w.note("log: session %d of %s ends", op.Session, op.Region)
	case ledger.MarkSilent:
		w.note("log: session %d of %s is %s",
			op.Session, op.Region, either(op.Silent, "marked silent", "cleared of its mark"))
	case ledger.Assign:
		w.note("log: assign %s after epoch %d of %s: %v, credit %v", op.Region, op.Prev, op.Key, op.Lease, op.Credit)
	case ledger.Confirm:
		w.note("log: %s confirms epoch %d of %s, surrenders %v%s", op.Region, op.Epoch, op.Key, op.Surrendered,
			either(op.InUse > 0, fmt.Sprintf(", %v slots in use", op.InUse), ""))
	case ledger.Drop:
		w.note("log: drop the account of %s", op.Key)
	case ledger.SetRules:
		var names []string
		for _, s := range op.Sources {
			names = append(names, s.Name)
		}
		w.note("log: new rules %s", strings.Join(names, ", "))
	case ledger.SetLimits:
		for _, l := range op.Set {
			w.note("log: %d requests for %s alone", l.Requests, l.Key)
		}
		for _, l := range op.Remove {
			w.note("log: the rule counts for %s again", l.Key)
		}
	case ledger.AddRegion:
		w.note("log: %s weighs %d", op.Region, op.Weight)
	case ledger.Adopted:
		w.note("log: %s has adopted configuration %d", op.Region, op.Version)
	case ledger.Scanned:
		w.note("log: %s has found records of %d keys", op.Region, op.Used.Len())
	}
}

// traceApplied writes an assignment that a region has applied into the trace.
func (w *World) traceApplied(region string, a quota.Assignment, again bool) {
	if w.trace != nil {
		w.note("%s applies epoch %d of %s: %v%s", region, a.Epoch, a.Key, a.Lease, only(again, ", again"))
	}
}

func only(so bool, text string) string { return either(so, text, "") }

func either(so bool, yes, no string) string {
	if so {
		return yes
	}
	return no
}

// cutOff says in words which messages a partition stops.
func cutOff(region string, toIt, fromIt bool) string {
	switch {
	case toIt && fromIt:
		return fmt.Sprintf("%s is cut off", region)
	case toIt:
		return fmt.Sprintf("nothing reaches %s", region)
	}
	return fmt.Sprintf("nothing of %s arrives", region)
}

// The keys that Options.About selects are traced in detail: each request, and the way of its charge from the agent to
// the books. For all keys, these lines would be too many.

// selects reports whether a key contains text, up to the end of a value. So user=ann does not select user=anna.
func selects(text string, k quota.Key) bool {
	delimited := string(k) + "|"
	return strings.Contains(delimited, text+"|") || strings.Contains(delimited, text+"#")
}

// isTraced reports whether the trace follows a key in detail.
func (w *World) isTraced(k quota.Key) bool {
	if w.about == "" || !selects(w.about, k) {
		return false
	}
	w.hasTracedKey = true
	return true
}

// isFilteredOut reports whether the lines about a key are left out, because the trace follows other keys.
func (w *World) isFilteredOut(k quota.Key) bool { return w.about != "" && k != "" && !w.isTraced(k) }

// keyAmong returns the key that a message is about: the first among its arguments, or "" if there is none.
func keyAmong(args []any) quota.Key {
	for _, arg := range args {
		switch arg := arg.(type) {
		case quota.Key:
			return arg
		case entryList:
			if len(arg) > 0 {
				return arg[0].Key
			}
		case invoicecheck.Name:
			return company.KeyOf(arg)
		}
	}
	return ""
}

// sinceStart converts a true time to the one that traces and reports show.
func (w *World) sinceStart(at quota.Micros) time.Duration { return (at - w.plan.Start).Duration() }

// date formats a Unix time.
func date(at quota.Micros) string { return invoicecheck.Date(at).String() }

// entryList prints entries in tokens and dates.
type entryList []usage.Entry

func (list entryList) String() string {
	var texts []string
	for _, e := range list {
		text := fmt.Sprintf("%v of %s", e.Net, e.Key)
		text += only(e.Chosen != 0, " under a plan of "+e.Chosen.String())
		text += only(e.Made != 0, " from "+date(e.Made))
		text += only(e.Latest > e.Made, " to "+date(e.Latest))
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

// requestKey names a descriptor as the keys of its limits begin.
func requestKey(domain string, entries []rules.Entry) quota.Key {
	parts := []string{domain}
	for _, e := range entries {
		parts = append(parts, e.Key+"="+e.Value)
	}
	return quota.Key(strings.Join(parts, "|"))
}

// traceAnswer traces what a caller has asked and got.
func (a *agent) traceAnswer(c *caller, d *enforce.Decision, ok bool) {
	w := a.region.w
	if w.about == "" {
		return
	}
	kind := either(c.req.Settle, "settlement", either(c.req.Reserves, "reservation", "check"))
	for i, asked := range c.req.Descriptors {
		k := requestKey(c.req.Domain, asked.Entries)
		if !w.isTraced(k) {
			continue
		}
		hits := uint64(c.req.Hits)
		if asked.Hits != nil {
			hits = *asked.Hits
		}
		request := fmt.Sprintf("the %s from %v for %s%d", kind, w.sinceStart(c.came), only(asked.Refund, "-"), hits)
		if !ok {
			w.note("%s gives no answer to %s of %s", a.name, request, k)
			continue
		}
		reason := string(d.Statuses[i].Reason)
		w.note("%s %s %s of %s%s%s%s", a.name, either(d.Over, "denies", "admits"), request, k,
			only(d.Degraded, ", from memory"), only(c.ctx.Err() != nil, ", after its deadline"),
			only(reason != "", ": "+reason))
	}
}

// traceStoreCall traces what the store has made of a take.
func (t *take) traceStoreCall() {
	w := t.agent.region.w
	if w.about == "" {
		return
	}
	store := either(t.abandoned, "the store, after the call was abandoned,", "the store")
	for i, ask := range t.Asks {
		if v := t.result.Verdicts[i]; w.isTraced(ask.Key) {
			w.note("%s: %s %s %v of %s: level %v%s", t.agent.name, store, verdictVerb(t.result.Admitted, v.Admitted),
				ask.Cost, ask.Key, v.Level, only(v.Holding == bucket.Allowed, ", failing open"))
		}
	}
	for i := range t.Budgets {
		t.agent.traceVerdict(store, t.result.Admitted, &t.Budgets[i], &t.result.Budgets[i])
	}
}

func verdictVerb(charged, fits bool) string {
	return either(charged, "charges", either(fits, "would admit", "denies"))
}

// traceVerdict traces what the store or the in-memory fallback has made of one budget.
func (a *agent) traceVerdict(decider string, charged bool, ask *usage.Check, v *usage.Verdict) {
	w := a.region.w
	if !w.isTraced(ask.Key) {
		return
	}
	w.note("%s: %s %s %v of %s from %s%s: needs %v, used %v, headroom %v of %v%s%s%s", a.name, decider,
		verdictVerb(charged, v.Fits), ask.Cost, ask.Key, date(ask.Made),
		only(!ask.WriteID.IsZero(), fmt.Sprint(", ticket ", ask.WriteID.Number)), ask.Need, v.Used, v.Room, v.Allowance,
		only(v.LocalFirst, ", with all hints"), only(v.Unready, ", without a table"),
		only(v.Uncharged != 0, fmt.Sprintf(", %v uncharged", v.Uncharged)))
}

// traceUndone traces the refunds of an abandoned call.
func (a *agent) traceUndone(asks []usage.Check, net []quota.Tokens, certain bool) {
	w := a.region.w
	for i, tokens := range net {
		if w.isTraced(asks[i].Key) {
			w.note("%s refunds %v%s of an abandoned call for %v of %s", a.name, tokens, only(!certain, " in doubt"),
				asks[i].Cost, asks[i].Key)
		}
	}
}

// traceEntries traces what somebody does with each of the entries.
func (w *World) traceEntries(who, does string, entries []usage.Entry) {
	for i := range entries {
		if w.isTraced(entries[i].Key) {
			w.note("%s %s %v", who, does, entryList(entries[i:i+1]))
		}
	}
}

// traceRound traces what a round takes to the leader.
func (a *agent) traceRound(req *usage.Request) {
	w := a.region.w
	if w.about == "" {
		return
	}
	for _, b := range req.Batches {
		w.traceEntries(a.name, "reports", b.Entries)
	}
	for _, b := range req.Handed {
		w.traceEntries(a.name, "hands over", b.Entries)
	}
	for _, c := range req.Copies {
		w.traceEntries(a.name, "sends "+copyName(&c), c.Entries)
	}
}

func copyName(c *usage.WriteCopy) string {
	reverses := only(c.Reverses != 0, fmt.Sprint(", which reverses ", c.Reverses))
	return fmt.Sprintf("the copy of ticket %d%s, %v old:", c.WriteID.Number, reverses, c.Age.Duration())
}

// traceCopies traces which copies of a committed posting the books have parked. They drop one whose ticket they have
// seen, or may have forgotten.
func (l *lines) traceCopies(p *budget.Command) {
	w := l.r.w
	if w.about == "" || len(p.Copies) == 0 {
		return
	}
	var parked []budget.ParkedCopy
	for _, stored := range w.truth.Books().Snapshot().WriteIDs {
		parked = append(parked, stored.Parked...)
	}
	for _, c := range p.Copies {
		isParked := slices.ContainsFunc(parked, func(other budget.ParkedCopy) bool { return other.WriteID == c.WriteID })
		w.traceEntries("log: the books", either(isParked, "park ", "drop ")+copyName(&c), c.Entries)
	}
}

// traceHints traces the hints in a response of the leader.
func (a *agent) traceHints(resp *usage.Response) {
	w := a.region.w
	if w.about == "" {
		return
	}
	for _, answer := range slices.Concat(resp.Answers, resp.Lookups) {
		for _, h := range answer.Hints {
			if w.isTraced(h.Key) {
				w.note("%s hears of %s: used %v for %v, terms %+v%s", a.name, h.Key, h.Used, h.Lasts.Duration(), h.Terms,
					only(len(answer.Mark.Classes) > 0, ", with all hints"))
			}
		}
	}
}
