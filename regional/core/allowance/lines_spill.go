package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// An entry holds at most quota.MaxTokens, about 9 billion hits, but a batch stays open for a whole partition. So a full
// entry spills: its amount moves to a further entry with the same plan and times, and it starts again from 0. Twenty
// costs of a billion are reported as about 9, 9 and 2 billion. The key's own entry keeps counting all of them against
// the allowance. budget_entry.lua does the same.

// overflows reports whether the entry cannot take an amount.
func (e entry) overflows(net quota.Tokens) bool { return usage.IsOutside(-quota.MaxTokens, e.net+net) }

// fittingPart returns the part of an amount that fills the entry. That of whole tokens is whole too, so that no event
// shows a fraction.
func (e entry) fittingPart(net quota.Tokens) quota.Tokens {
	part := usage.Add(e.net, net) - e.net
	if net%quota.Token == 0 {
		return usage.RoundDown(part)
	}
	return part
}

// put adds to the entry named e.Key, and returns the change of its unbooked usage. Only dated entries spill, because a
// batch has the others under their pseudo-keys.
func (es *Entries) put(now quota.Micros, e usage.Entry, expires quota.Micros) quota.Tokens {
	old := es.ByKey[e.Key]
	if !old.overflows(e.Net) || !e.IsDated() || old.Made == 0 {
		return es.putFitting(now, e, expires)
	}
	first := e
	first.Net = old.fittingPart(e.Net)
	change := es.putFitting(now, first, expires)
	es.spill(e.Key)
	e.Net -= first.Net
	return change + es.putFitting(now, e, expires)
}

// spill moves the amount of an entry to a new one.
func (es *Entries) spill(name quota.Key) {
	own := es.ByKey[name]
	further := usage.SpillKey(name, es.spills)
	es.spills++
	es.ByKey[further] = entry{
		net: own.net, Chosen: own.Chosen, plan: own.plan, others: own.others, at: own.at, Times: own.Times,
	}
	es.Keys = append(es.Keys, further)
	es.Slots += slotsOf(further)
	own.net = 0
	own.others = nil
	es.ByKey[name] = own
}

// unbookedAfter returns an entry's unbooked usage after a change. Usage that has reached quota.MaxTokens may be any
// amount above it, so no refund lowers it before both are booked.
func unbookedAfter(was, change quota.Tokens) quota.Tokens {
	if was == quota.MaxTokens {
		return was
	}
	return max(0, usage.Add(was, change))
}
