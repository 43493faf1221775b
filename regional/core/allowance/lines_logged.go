package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// mayLog reports whether all checks of an admitted request can be logged.
func (ls *Lines) mayLog(checks []usage.Check, verdicts []usage.Verdict) bool {
	for i := range checks {
		a := &checks[i]
		v := &verdicts[i]
		if !a.MayLog || v.LocalFirst != a.LocalFirst || v.Next != v.Lasts {
			return false
		}
		l := &ls.Lines[usage.ShardOf(a.Key)]
		if l.Hints[a.Key].Held > 0 && v.Lasts > 0 {
			return false
		}
		if mayHaveOwnPeriod := v.Terms != (usage.Terms{}); mayHaveOwnPeriod && v.Lasts == 0 {
			return false
		}
		if e, ok := l.Open.ByKey[a.Key]; ok && !e.isLogged {
			return false
		}
	}
	return true
}

// noteLogged marks the charge that a check has just made as logged.
func (l *line) noteLogged(now quota.Micros, a *usage.Check, v *usage.Verdict) {
	v.Logged = true
	booked := l.renewHint(now, a, v)

	open := &l.Open
	e := open.ByKey[a.Key]
	if !e.isLogged {
		open.Slots -= slotsOf(a.Key)
	}
	e.isLogged = true
	e.logged = usage.Add(e.logged, a.Cost)
	open.ByKey[a.Key] = e

	if open.predictions == nil {
		open.predictions = usage.Predictions{}
	}
	used := usage.Add(booked, usage.Add(l.Sealed.ByKey[a.Key].logged, e.logged))
	open.predictions[a.Key] = usage.Prediction{Used: used, Lasts: v.Lasts, Limit: a.Limit, Terms: v.Terms}
}

// renewHint resets the age of a key's hint, which the next round will confirm or replace. A key without usage gets an
// empty hint for the rule's period. It returns the hint's usage.
func (l *line) renewHint(now quota.Micros, a *usage.Check, v *usage.Verdict) quota.Tokens {
	h := l.Hints[a.Key].Hint
	if v.Lasts == 0 {
		h = usage.Hint{Key: a.Key}
		v.Lasts = a.Fallback.WindowEnd - a.Made
		v.Next = v.Lasts
	}
	v.Age = 0
	h.Lasts = v.Lasts
	h.Next = v.Lasts
	l.storeHints(now, []usage.Hint{h})
	return h.Used
}

// deriveHints adds the logged usage of the sealed batch to the hints, and returns the hints of its answer that are
// still needed.
func (l *line) deriveHints(a *usage.Answer) []usage.Hint {
	for k, e := range l.Sealed.ByKey {
		if h, ok := l.Hints[k]; ok && e.logged > 0 {
			h.Used = usage.Add(h.Used, e.logged)
			l.Hints[k] = h
		}
	}
	if hasLostHints := l.Last == l.broke; hasLostHints {
		return a.Hints
	}
	return l.Sealed.predictions.NeededHints(a)
}
