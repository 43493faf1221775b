package budget

import "github.com/quorate/quorate/coordinator/quota"

// Redis appends plain checks to a charge log, which is cheaper than updating their entries. Lines needs no log. It only
// mirrors what a caller can observe: logged usage takes no slot, and joins the key's hint when it is booked, so that
// the leader's hint can be skipped (see Prediction).

// isPlainCheck reports whether an ask only spends from a budget with a fixed window.
func (a *Ask) isPlainCheck() bool {
	spends := 0 < a.Cost && a.Cost <= a.Need
	isFinal := !a.Reserves && !a.Settles
	hasWindow := 0 < a.Made && a.Made < a.Fallback.WindowEnd
	return spends && isFinal && hasWindow
}

// mayLog reports whether all asks of an admitted request can be logged.
func (ls *Lines) mayLog(asks []Ask, verdicts []Verdict) bool {
	for i := range asks {
		a := &asks[i]
		v := &verdicts[i]
		if !a.MayLog || v.LocalFirst != a.LocalFirst || v.Next != v.Lasts {
			return false
		}
		if mayHaveOwnPeriod := v.Terms != (Terms{}); mayHaveOwnPeriod && v.Lasts == 0 {
			return false
		}
		if e, ok := ls.lines[ShardOf(a.Key)].open.byKey[a.Key]; ok && !e.isLogged {
			return false
		}
	}
	return true
}

// noteLogged marks the charge that an ask has just made as logged.
func (l *line) noteLogged(now quota.Micros, a *Ask, v *Verdict) {
	v.Logged = true
	booked := l.renewHint(now, a, v)

	open := &l.open
	e := open.byKey[a.Key]
	if !e.isLogged {
		open.slots -= slotsOf(a.Key)
	}
	e.isLogged = true
	e.logged = add(e.logged, a.Cost)
	open.byKey[a.Key] = e

	if open.predictions == nil {
		open.predictions = Predictions{}
	}
	used := add(booked, add(l.sealed.byKey[a.Key].logged, e.logged))
	open.predictions[a.Key] = Prediction{Used: used, Lasts: v.Lasts, Limit: a.Limit, Terms: v.Terms}
}

// renewHint resets the age of a key's hint, which the next round will confirm or replace. A key without usage gets an
// empty hint for the rule's period. It returns the hint's usage.
func (l *line) renewHint(now quota.Micros, a *Ask, v *Verdict) quota.Tokens {
	h := l.hints[a.Key].Hint
	if v.Lasts == 0 {
		h = Hint{Key: a.Key}
		v.Lasts = a.Fallback.WindowEnd - a.Made
		v.Next = v.Lasts
	}
	v.Age = 0
	h.Lasts = v.Lasts
	h.Next = v.Lasts
	l.storeHints(now, []Hint{h})
	return h.Used
}

// deriveHints adds the logged usage of the sealed batch to the hints, and returns the hints of its answer that are
// still needed.
func (l *line) deriveHints(a *Answer) []Hint {
	for k, e := range l.sealed.byKey {
		if h, ok := l.hints[k]; ok && e.logged > 0 {
			h.Used = add(h.Used, e.logged)
			l.hints[k] = h
		}
	}
	if hasLostHints := l.last == l.broke; hasLostHints {
		return a.Hints
	}
	return l.sealed.predictions.NeededHints(a)
}
