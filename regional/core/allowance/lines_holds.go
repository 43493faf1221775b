package allowance

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func holdKey(k quota.Key, number int64) quota.Key {
	return k + usage.HoldMark + quota.Key(strconv.FormatInt(number, 10))
}

// held returns Verdict.Held for a verdict of Read.
func (l *line) held(k quota.Key, v *usage.Verdict) quota.Tokens {
	unbooked := usage.Add(l.Open.holdsOf(k), l.Sealed.holdsOf(k))
	if hasHint := v.Lasts > 0; hasHint {
		return usage.Add(unbooked, l.Hints[k].Held)
	}
	return unbooked
}

// holdsOf returns the sum of a key's holds in the entries.
func (es *Entries) holdsOf(k quota.Key) (sum quota.Tokens) {
	for number := int64(0); ; number++ {
		holds, exists := es.ByKey[holdKey(k, number)]
		if !exists {
			return sum
		}
		sum = usage.Add(sum, holds.net)
	}
}

// hold adds a hold or its release, and returns the change of the unbooked usage.
func (es *Entries) hold(now quota.Micros, e usage.Entry, expires quota.Micros) quota.Tokens {
	name := es.holdsFor(e)
	change := e.Net
	if e.Net < 0 || e.Until == usage.OldestHolds {
		change = 0
		if open := es.ByKey[name]; open.Netted == e.Until {
			change = max(e.Net, -open.net)
		}
		es.putHolds(now, holdKey(e.Key, -int64(e.Until)), e, e.Net-change)
	}
	if change == 0 {
		return 0
	}
	es.putHolds(now, name, e, change)
	e.Net = 0
	es.put(now, e, expires)
	own := es.ByKey[e.Key]
	was := own.unbooked
	own.unbooked = unbookedAfter(was, change)
	es.ByKey[e.Key] = own
	return own.unbooked - was
}

// holdsFor returns the name of the entry with the open holds that expire with e. If there is none, it returns the first
// that is free.
func (es *Entries) holdsFor(e usage.Entry) quota.Key {
	var free quota.Key
	for number := int64(0); ; number++ {
		name := holdKey(e.Key, number)
		open, exists := es.ByKey[name]
		if open.Netted == e.Until {
			return name
		}
		if free == "" && (open.net == 0 || open.Netted < e.Made) {
			free = name
		}
		if !exists {
			return free
		}
	}
}

func (es *Entries) putHolds(now quota.Micros, name quota.Key, e usage.Entry, net quota.Tokens) {
	if net == 0 {
		return
	}
	if holds, isReused := es.ByKey[name]; isReused {
		holds.Netted = e.Until
		es.ByKey[name] = holds
	}
	es.put(now, usage.Entry{Key: name, Net: net, Made: e.Made, Netted: e.Until}, 0)
}
