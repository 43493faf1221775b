package world

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// reporter wraps an agent's reporter for the enforcer. It substitutes the clock that includes skipped time, and reports
// in-memory usage to the checkers.
type reporter struct{ r *rounds }

// newReporter returns the reporter for the enforcer, nil in a world without budgets.
func (r *rounds) newReporter() decider.Reporter {
	if r == nil {
		return nil
	}
	return reporter{r}
}

func (c reporter) Take(ctx context.Context, _ quota.Micros, asks []usage.Check) ([]allowance.Outcome, bool) {
	return c.r.reporter.Take(ctx, c.r.now(), asks)
}

func (c reporter) Prepare(_ quota.Micros, asks []usage.Check) {
	c.r.reporter.Prepare(c.r.now(), asks)
	for i := range asks {
		c.r.issuedAt[asks[i].WriteID] = c.r.a.region.w.loop.Now()
		delete(c.r.judged, asks[i].Key) // the store decides, so no charge in memory follows that judgement
	}
}

func (c reporter) GiveUp(asks []usage.Check) {
	c.r.reporter.GiveUp(asks)
	for i := range asks {
		c.r.a.region.w.trackedNow().leftToMemory(asks[i].Key)
	}
}

func (c reporter) ReportPlan(_ quota.Micros, a usage.Check) { c.r.reporter.ReportPlan(c.r.now(), a) }

func (c reporter) BooksTime(_, wall quota.Micros) quota.Micros {
	return c.r.reporter.BooksTime(c.r.now(), wall)
}

func (c reporter) Withholds(_ quota.Micros, a usage.Check, v usage.Verdict) bool {
	return c.r.reporter.Withholds(c.r.now(), a, v)
}

func (c reporter) StoreIsRefused() bool {
	isRefused := c.r.reporter.StoreIsRefused()
	if isRefused {
		c.r.a.region.w.tolerances.Happen(tolerance.NewStore)
		c.r.a.region.w.count("budget checks beside a refused store")
	}
	return isRefused
}

func (c reporter) Follow(
	_ quota.Micros, asks []usage.Check, verdicts []usage.Verdict, charged bool,
) []allowance.Outcome {
	for i := range asks {
		c.r.part.Saw(c.r.now(), &asks[i], &verdicts[i])
		delete(c.r.inOutage, asks[i].Key)
	}
	all := c.r.reporter.Follow(c.r.now(), asks, verdicts, charged)
	for i := range asks {
		if all[i].NeedsMemory && !all[i].Fits {
			c.r.a.region.w.trackedNow().leftToMemory(asks[i].Key)
		}
	}
	isLeftToMemory := func(o allowance.Outcome) bool { return o.Unready && (o.NeedsMemory || charged) }
	if slices.ContainsFunc(all, isLeftToMemory) {
		c.r.a.region.w.tolerances.Happen(tolerance.NewStore)
	}
	return all
}

func (c reporter) TakeInMemory(_ quota.Micros, asks []usage.Check, charge bool) []allowance.Outcome {
	r := c.r
	a := c.r.a
	all := r.reporter.TakeInMemory(r.now(), asks, charge)
	charged := charge && !slices.ContainsFunc(all, func(o allowance.Outcome) bool { return !o.Fits })
	for i, ask := range asks {
		a.traceVerdict("the fallback", charged, &ask, &all[i].Verdict)
		r.part.Asked(&ask)
		judged := r.judged[ask.Key]
		delete(r.judged, ask.Key)
		if !charge && all[i].Fits {
			r.judged[ask.Key] = judgement{a.region.w.callerNow(), r.now(), ask.Need, ask.Expires}
		}
		if charge && !all[i].Fits {
			a.region.w.trackedNow().lacked(ask.Key, ask.Need-all[i].Room)
		}
		if !charged {
			continue
		}
		if judged.caller == a.region.w.callerNow() && judged.at == r.now() && !a.isShadow(ask.Key) {
			ask.Need = max(ask.Need, judged.need)
			ask.Expires = judged.expires
		}
		if from := a.region.w.callerNow(); from != nil && ask.Need > 0 {
			from.fromMemory = true
		}
		net := all[i].Net(&ask)
		r.checkFallback(&ask, &all[i].Verdict)
		a.region.w.trackedNow().chargedBudget(&ask, net)
	}
	if charged {
		a.refunded += max(0, -asks[0].Cost)
	}
	return all
}

// judgement records a need that passed the in-memory check, because the charge that follows does not repeat it.
type judgement struct {
	caller *caller
	at     quota.Micros
	need   quota.Tokens
	// expires comes from the deciding rules, which in an outage can be newer than those of the charge.
	expires quota.Micros
}

// isShadow reports whether the agent's newest rules have a budget in shadow mode. Its charge then follows no
// judgement, although the request may have taken a look under older rules, to see whether it should wait.
func (a *agent) isShadow(k quota.Key) bool {
	rule, _ := a.enforcer.InForce().Set.BudgetOf(k)
	return rule != nil && rule.Shadow
}

func (c reporter) Undo(_ quota.Micros, s allowance.Stray) {
	if s.IsMarked {
		c.r.settler.unanswered[&s.Checks[0]] = unansweredTake{s.Checks, c.r.a.region.lives}
		c.r.reporter.Undo(c.r.now(), s)
		return
	}
	c.r.strays[&s.Checks[0]] = c.r.a.region.w.trackedNow()
	c.r.strayAsks[&s.Checks[0]] = s.Checks
	c.r.abandonedAt[&s.Checks[0]] = c.r.a.region.w.loop.Now()
	c.r.reporter.Undo(c.r.now(), s)
	if _, isQueued := c.r.strayAsks[&s.Checks[0]]; !isQueued {
		for i := range s.Checks {
			c.r.part.GaveBack(&s.Checks[i])
		}
	}
}

// undone is ReporterConfig.Undone. The checker of the books then expects these refunds in a batch.
func (r *rounds) undone(asks []usage.Check, net []quota.Tokens, certain bool) {
	a := r.a
	a.traceUndone(asks, net, certain)
	tr := r.strays[&asks[0]]
	waited := a.region.w.loop.Now() - r.abandonedAt[&asks[0]]
	delete(r.abandonedAt, &asks[0])
	delete(r.strays, &asks[0])
	delete(r.strayAsks, &asks[0])
	if !certain {
		a.region.w.count("calls undone in doubt")
		tr.had(unknown)
		for i := range asks {
			r.checkDoubt(tr, &asks[i], net[i], waited)
		}
	}
	for i, tokens := range net {
		if tokens != 0 {
			a.region.w.count("late charges undone")
			a.region.lines.seen.GaveBack(a.name, &asks[i], tokens)
			tr.chargedBudget(&asks[i], -tokens)
		}
	}
}

// checkDoubt checks the refund of an ask whose outcome the store cannot determine. waited is the time since the
// agent gave up on its call.
func (r *rounds) checkDoubt(tr *trackedRequest, a *usage.Check, givenBack quota.Tokens, waited quota.Micros) {
	w := r.a.region.w
	seen := r.a.region.lines.seen
	switch {
	case a.Purpose == usage.FinalCost:
		r.a.region.lines.noteLeftToBooks(r, a)
		return
	case !a.WriteID.IsZero():
		r.a.region.lines.noteReversal(r, a)
		tr.chargedBudget(a, -max(0, a.Cost))
		tr.waive(max(a.Cost, -a.Cost))
		return
	case a.Cost > 0 && givenBack == 0:
		w.count("calls in doubt that the leader has ruled out")
		tr.chargedBudget(a, -seen.RuledOut(a))
		return
	case a.Cost <= 0 || a.Purpose.IsFollowUp(): // the agent has counted it again
	case r.a.hasLeft || a.Made <= r.a.region.lines.knownFrom:
		w.tolerances.ApplySince(tolerance.UntracedCall, a.Key, waited)
	default:
		seen.Waived(a, givenBack)
	}
	amount := max(a.Cost, -a.Cost)
	tr.waive(amount)
	w.observer.UndoneInDoubt(a.Entry(amount))
}

// orphanStrays records that the agent exits before undoing its strays.
func (r *rounds) orphanStrays(e exitTolerances) {
	for _, tr := range r.strays {
		tr.orphan(e.strays)
	}
	observer := r.a.region.w.observer
	for _, asks := range r.strayAsks {
		for _, a := range asks {
			pending := -a.Cost // what would have undone it
			if a.Purpose == usage.FinalCost {
				pending = a.Cost // what would have completed it
			}
			observer.MayLose(e.strays, a.Entry(pending))
		}
	}
	for _, u := range r.settler.unanswered {
		r.settler.orphan(u, e.strays)
	}
	owed, _ := r.owedBesidesCopies()
	observer.MayLose(e.memory, owed...)
	observer.MayLoseCalls(e.calls, r.a.region.name)
}

// noteHanding records the batches that go to the leader instead of the store.
func (r *rounds) noteHanding(handed []usage.Batch) {
	r.a.region.lines.seen.Handing(r.a.name, handed)
	for _, b := range handed {
		r.a.region.w.observer.Bypassed(r.a.region.name, b.Entries...)
	}
}
