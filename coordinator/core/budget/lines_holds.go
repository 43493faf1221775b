package budget

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// A line keeps the open holds of a key apart from its costs, in one entry for each time of expiry. These entries are
// numbered, and one that is empty or overdue is used again, so that they do not pile up in a partition. The key's own
// entry only counts them against the allowance.
//
// A release works like a refund. As far as its hold is still open, it frees the allowance at once. The rest gets an
// entry of its own, and frees it when that is booked.

// holdMark follows the key in the pseudo-key of these entries. They have their time of expiry in the field netted.
const holdMark = "#%h"

func holdKey(k quota.Key, number int64) quota.Key {
	return k + holdMark + quota.Key(strconv.FormatInt(number, 10))
}

// listedHold returns an entry under a holdKey as a batch has it, and any other as it is.
func listedHold(e Entry) Entry {
	if key, _, isHold := strings.Cut(string(e.Key), holdMark); isHold {
		e.Key = quota.Key(strings.Clone(key))
		e.Until = e.Netted
		e.Netted = 0
	}
	return e
}

// hold adds a hold or its release, and returns the change of the unbooked usage.
func (es *entries) hold(now quota.Micros, e Entry, expires quota.Micros) quota.Tokens {
	name := es.holdsFor(e)
	change := e.Net
	if e.Net < 0 || e.Until == OldestHolds {
		change = 0
		if open := es.byKey[name]; open.netted == e.Until {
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
	own := es.byKey[e.Key]
	was := own.unbooked
	own.unbooked = max(0, add(was, change))
	es.byKey[e.Key] = own
	return own.unbooked - was
}

// holdsFor returns the name of the entry with the open holds that expire with e. If there is none, it returns the first
// that is free.
func (es *entries) holdsFor(e Entry) quota.Key {
	var free quota.Key
	for number := int64(0); ; number++ {
		name := holdKey(e.Key, number)
		open, exists := es.byKey[name]
		if open.netted == e.Until {
			return name
		}
		if free == "" && (open.net == 0 || open.netted < e.Made) {
			free = name
		}
		if !exists {
			return free
		}
	}
}

func (es *entries) putHolds(now quota.Micros, name quota.Key, e Entry, net quota.Tokens) {
	if net == 0 {
		return
	}
	es.put(now, Entry{Key: name, Net: net, Made: e.Made}, 0)
	holds := es.byKey[name]
	holds.netted = e.Until
	es.byKey[name] = holds
}
