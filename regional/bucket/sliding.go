package bucket

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Log has the admissions that use slots of a sliding window. While less than 64 tokens are in use,
// it is exact to the microsecond. After that, times are rounded up to the next 1/64 of the window.
//
// So no window ever has more than its limit. If the limit is above 64, a slot may become free 1/64
// of the window late. A log has at most 129 entries if each request costs a token or more. An entry
// never moves, so a slot is free at the time that a denial has announced.
//
// The entries are in the order of time. The zero Log is empty.
type Log []Entry

// Entry is the cost that counts as admitted at one time.
type Entry struct {
	At   quota.Micros
	Cost quota.Tokens
}

const (
	parts = 64               // of a window
	exact = 64 * quota.Token // with so many in use, times are rounded up
)

// part is the longest time by which times are rounded up.
func part(length quota.Micros) quota.Micros { return (length + parts - 1) / parts }

// Keeps returns how long an admission can use its slot at most, in a window with so many slots.
func Keeps(length quota.Micros, slots quota.Tokens) quota.Micros {
	if slots <= exact {
		return length
	}
	return length + part(length)
}

// countsAt returns the time at which an admission at now counts.
func (l Log) countsAt(now, length quota.Micros) quota.Micros {
	if l.inUse() < exact {
		return now
	}
	if gone := now % part(length); gone > 0 {
		now += part(length) - gone
	}
	return min(now, Forever)
}

// Balance returns the balance at now of a log that is in no store, for a capacity of burst. Its
// Wait is how long a request of cost has to wait.
func (l Log) Balance(now, length quota.Micros, burst, cost quota.Tokens) Balance {
	w := slidingWindow{Log: l.prune(now, length), at: now, length: length}
	b := Balance{Holding: OnStanding, Capacity: quota.Capacity{Rate: quota.Rate{Per: length}, Burst: burst}}
	w.fillBalance(&b)
	b.Wait = w.retryAfter(&b, cost)
	return b
}

// prune drops the entries that are older than the window.
func (l Log) prune(now, length quota.Micros) Log {
	n := 0
	for n < len(l) && l[n].At <= now-length {
		n++
	}
	return l[n:]
}

func (l Log) inUse() (sum quota.Tokens) {
	for _, e := range l {
		sum += e.Cost
	}
	return sum
}

// Admit returns the log with cost admitted at now. It holds at most MaxTokens. If the clock has
// stepped back, the admission becomes a part of the last entry, and so ends later.
func (l Log) Admit(now, length quota.Micros, cost quota.Tokens) Log {
	l = slices.Clone(l.prune(now, length))
	cost = min(cost, quota.MaxTokens-l.inUse())
	if cost <= 0 {
		return l
	}
	now = l.countsAt(now, length)
	if n := len(l); n > 0 && l[n-1].At >= now {
		l[n-1].Cost += cost
		return l
	}
	return append(l, Entry{now, cost})
}

// admitEarlier is Admit for an admission that is age old, and so may be older than some entries.
func (l Log) admitEarlier(now, age, length quota.Micros, cost quota.Tokens) Log {
	if age <= 0 {
		return l.Admit(now, length, cost)
	}
	l = slices.Clone(l.prune(now, length))
	cost = min(cost, quota.MaxTokens-l.inUse())
	if cost <= 0 || age >= length {
		return l
	}
	at := l.countsAt(max(1, now-age), length)
	i, isLogged := slices.BinarySearchFunc(l, at, func(e Entry, at quota.Micros) int { return cmp.Compare(e.At, at) })
	if isLogged {
		l[i].Cost += cost
		return l
	}
	return slices.Insert(l, i, Entry{at, cost})
}

// Refund returns the log without the youngest admissions, up to cost.
func (l Log) Refund(cost quota.Tokens) Log {
	l = slices.Clone(l)
	for n := len(l); n > 0 && cost > 0; n = len(l) {
		if l[n-1].Cost > cost {
			l[n-1].Cost -= cost
			break
		}
		cost -= l[n-1].Cost
		l = l[:n-1]
	}
	return l
}

// wait returns how long from now until need of the slots in use are free.
func (l Log) wait(now, length quota.Micros, need quota.Tokens) quota.Micros {
	for _, e := range l {
		if need -= e.Cost; need <= 0 {
			return e.At - (now - length)
		}
	}
	return Forever
}

// untilFree returns how long from now until all slots are free.
func (l Log) untilFree(now, length quota.Micros) quota.Micros {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].At - (now - length)
}

// untilFreeIfAdmitted is untilFree after an admission at now.
func (l Log) untilFreeIfAdmitted(now, length quota.Micros) quota.Micros {
	return max(l.countsAt(now, length)-(now-length), l.untilFree(now, length))
}
