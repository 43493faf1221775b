package budget

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// An entry says when it was made, and under which plan. So it does not matter how late it is booked, or in which order:
//
//	a refund takes back only charges that were made by its time (account_refund.go)
//	the newest request chooses the plan (account_charge.go)
//	an erasure drops what was made before it (erasure.go)
//
// These times are those of the agents' clocks. A reservation carries the time of its charge, so the clocks need not
// agree for its refund.

// Entry is what a region has spent of a key.
type Entry struct {
	Key quota.Key
	// Net is costs, less the refunds that came while it was open. It is below 0 for a refund that has found too little.
	Net quota.Tokens
	// Chosen is the limit of the plan under which it was made, 0 if the key itself says which limit counts it.
	Chosen quota.Tokens
	// Made is the Unix time of its oldest request. A settlement or a refund has the time of the request that it
	// corrects.
	Made quota.Micros
	// Latest is the time of its newest request, whose plan is Chosen. It is 0 if it has only settlements and refunds.
	Latest quota.Micros
	// Netted is the latest time that the refunds in Net name, 0 without any. Their charges can be in other entries.
	Netted quota.Micros
}

func (e Entry) isRefund() bool { return e.Net < 0 }

// namesCharge reports whether an amount is a refund that names the time of its charge. It may need an entry of its
// own.
func (dated) namesCharge(net quota.Tokens) bool { return net < 0 }

func (dated) isMadeBy(e Entry, at quota.Micros) bool { return e.Made <= at }

// bytes is about what a message needs for an entry and its times.
func (dated) bytes(k quota.Key) int { return keyBytes(k) + keyBytes("") }

func (dated) hasWrongTimes(e Entry) bool {
	return outside(0, quota.Tokens(e.Made), quota.Tokens(e.Latest), quota.Tokens(e.Netted))
}

// Entry returns the entry for an amount that an ask adds to its key.
func (a *Ask) Entry(net quota.Tokens) Entry {
	e := Entry{Key: a.Key, Net: net, Chosen: a.Chosen, Made: a.Made}
	if !a.Settles && net > 0 {
		e.Latest = a.Made
	}
	return e
}

// entry returns an entry with the plan of a want.
func (w *Want) entry(net quota.Tokens) Entry {
	return Entry{Key: w.Key, Net: net, Chosen: w.Chosen, Made: w.Made, Latest: w.Made}
}

// replaces reports whether the plan of an entry takes the place of one that was chosen at some time.
func (dated) replaces(e Entry, chosen quota.Tokens, at quota.Micros) bool {
	return chosen == 0 || e.Latest != 0 && e.Latest >= at
}

// times are those of an entry in a line, as in Entry. first is that of its oldest request, and not of a settlement.
type times struct{ made, first, latest, netted quota.Micros }

// merged returns the times of an entry in a line after e is added to it.
func (dated) merged(had times, e Entry) times {
	return times{
		made:   min(had.made, e.Made),
		first:  cmp.Or(min(had.first, e.Latest), had.first, e.Latest),
		latest: max(had.latest, e.Latest),
		netted: max(had.netted, e.Netted),
	}
}

// summed returns one entry for each key of a batch, with its refunds taken off.
func summed(entries []Entry) []Entry {
	if !slices.ContainsFunc(entries, Entry.isRefund) {
		return entries
	}
	var sums []Entry
	places := make(map[quota.Key]int, len(entries))
	for _, e := range entries {
		i, has := places[e.Key]
		if !has {
			places[e.Key] = len(sums)
			sums = append(sums, e)
			continue
		}
		sum := &sums[i]
		sum.Net = add(sum.Net, e.Net)
		if e.form().replaces(e, sum.Chosen, sum.Latest) {
			sum.Chosen = cmp.Or(e.Chosen, sum.Chosen)
			sum.Latest = e.Latest
		}
	}
	return sums
}

// lateMark is in no key of a budget: a % is followed by hexadecimal digits there.
const lateMark = "#%t"

// LateKey returns the name under which a line keeps the refunds of a charge that it no longer has. reserved is the Unix
// time of that charge. The name has the shard of k, and no allowance: so the refund makes no room in the region before
// the books have seen it.
func LateKey(k quota.Key, reserved quota.Micros) quota.Key {
	return k + lateMark + quota.Key(strconv.FormatInt(int64(reserved), 10))
}

// IsLate reports whether a key is a result of LateKey.
func IsLate(k quota.Key) bool { return strings.Contains(string(k), lateMark) }

// SplitLate returns the arguments of LateKey, or any other key as it is and 0.
func SplitLate(late quota.Key) (k quota.Key, reserved quota.Micros) {
	key, digits, found := strings.Cut(string(late), lateMark)
	if !found {
		return late, 0
	}
	at, _ := strconv.ParseInt(digits, 10, 64)
	return quota.Key(strings.Clone(key)), quota.Micros(at)
}

// Listed returns an entry that a line has under the name e.Key as a batch has it.
func (e Entry) Listed() Entry {
	e.Key = e.form().keyOf(e.Key)
	return e
}

// keyOf returns the key of the entry that a line has under a name.
func (dated) keyOf(name quota.Key) quota.Key {
	k, _ := SplitLate(name)
	return k
}
