package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// bookedLine is a line as the books have it.
type bookedLine struct {
	last uint64       // the last batch that is booked
	at   quota.Micros // when that was
	// stale says that an edit may have left some account too little for its allowance.
	stale                bool
	defaults, exceptions allowances
	erasure              ErasureProgress
	// owes counts down the batches that follow a removal by force. Until it is 0, the store may have a revoked table.
	owes uint32
}

// localPermit is a default that no key uses. A line holds it while it may admit local-first budgets beyond their
// allowances. It is withdrawn and confirmed like any other, so the books know whether a region may have unbooked usage.
const localPermit = "##local_first"

// allowances are the defaults or the exceptions of a line, now and before its last batch.
type allowances struct {
	now map[string]quota.Tokens
	// before has what the last batch has changed, as it was: None if it was not there.
	before map[string]quota.Tokens
	sum    uint64 // of the digests of both
}

// epoch selects a table.
type epoch bool

const (
	present epoch = false
	before  epoch = true
)

// get returns an allowance, None if there is none.
func (as *allowances) get(name string, e epoch) quota.Tokens {
	if e == before {
		if n, ok := as.before[name]; ok {
			return n
		}
	}
	if n, ok := as.now[name]; ok {
		return n
	}
	return None
}

// turn is called when a batch is booked. That confirms the present allowances, so the previous ones no longer count.
func (as *allowances) turn() {
	for name, n := range as.before {
		as.sum -= digest(name, 0, int64(n))
	}
	as.before = nil
}

// set changes an allowance, or removes it with None.
func (as *allowances) set(name string, n quota.Tokens) {
	old := as.get(name, present)
	if old == n {
		return
	}
	if _, ok := as.before[name]; !ok {
		as.setBefore(name, old)
	}
	if old != None {
		as.sum -= digest(name, 1, int64(old))
		delete(as.now, name)
	}
	if n != None {
		as.setNow(name, n)
	}
}

func (as *allowances) setBefore(name string, n quota.Tokens) {
	if as.before == nil {
		as.before = map[string]quota.Tokens{}
	}
	as.before[name] = n
	as.sum += digest(name, 0, int64(n))
}

func (as *allowances) setNow(name string, n quota.Tokens) {
	if as.now == nil {
		as.now = map[string]quota.Tokens{}
	}
	as.now[name] = n
	as.sum += digest(name, 1, int64(n))
}

// changes returns what the last batch has changed, as it is now.
func (as *allowances) changes() []Allowance {
	all := listOf(as.before)
	for i := range all {
		all[i].Tokens = as.get(all[i].Name, present)
	}
	return all
}

func listOf(m map[string]quota.Tokens) (all []Allowance) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		all = append(all, Allowance{name, m[name]})
	}
	return all
}

// table returns the whole present table.
func (booked *bookedLine) table() Table {
	return Table{listOf(booked.defaults.now), listOf(booked.exceptions.now)}
}

// allowance returns what the region may spend of a key, whichever of some classes it takes the key for.
func (booked *bookedLine) allowance(k quota.Key, classes []string, e epoch) (n quota.Tokens) {
	if n := booked.exceptions.get(string(k), e); n != None {
		return n
	}
	for _, c := range classes {
		n = max(n, booked.defaults.get(c, e))
	}
	return n
}

// held returns the most that the region may be using of a key.
func (booked *bookedLine) held(k quota.Key, classes []string) quota.Tokens {
	return max(booked.allowance(k, classes, present), booked.allowance(k, classes, before))
}

// unconfirmed reports whether the last batch has changed the table. The next one confirms that.
func (booked *bookedLine) unconfirmed() bool {
	return len(booked.defaults.before)+len(booked.exceptions.before) > 0
}
