package activity

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A Log also answers "why was I denied?". It keeps the latest denials of each rule apart, so that a flood at one rule
// does not push out those of the others.
const (
	// denialsOfRule is how many a rule keeps at least, and half of how many it keeps at most.
	denialsOfRule = 1024
	// maxDenyingRules bounds the rules. The one that has not denied for longest gives way.
	maxDenyingRules = 64
	// denialsFor is how long a denial is shown.
	denialsFor = 24 * 3600 * quota.Second
	// maxDenialBytes bounds the texts of one.
	maxDenialBytes = 4096
)

// Denial is the requests that a region has denied with one descriptor, for one reason.
type Denial struct {
	denialName
	Count int64
	// Last is when the last one was, on the clock of the Log.
	Last quota.Micros
}

type denialName struct {
	// Key, Rule, Limit and Reason are as in quota.Denial.
	Key                         quota.Key
	Rule, Limit, Reason, Region string
}

// ruleDenials has the denials of one rule in two generations. The older one goes when the young one is full.
type ruleDenials struct {
	young, old map[denialName]Denial
	last       quota.Micros
}

// latest takes the denials in a message of a region that was sent at some time.
func (l *Log) latest(sent quota.Micros, region string, all []quota.Denial) {
	for _, d := range all {
		if len(d.Key)+len(d.Rule)+len(d.Limit)+len(d.Reason) > maxDenialBytes {
			continue
		}
		r := l.denialsOf(d.Rule)
		r.last = sent
		r.add(Denial{denialName{d.Key, d.Rule, d.Limit, d.Reason, region}, d.Count, sent - quota.MicrosOf(d.Age)})
	}
}

func (l *Log) denialsOf(rule string) *ruleDenials {
	if r := l.denied[rule]; r != nil {
		return r
	}
	if len(l.denied) >= maxDenyingRules {
		byLast := func(x, y string) int { return cmp.Compare(l.denied[x].last, l.denied[y].last) }
		delete(l.denied, slices.MinFunc(slices.Sorted(maps.Keys(l.denied)), byLast))
	}
	l.denied[rule] = &ruleDenials{young: map[denialName]Denial{}}
	return l.denied[rule]
}

func (r *ruleDenials) add(d Denial) {
	if had := cmp.Or(r.young[d.denialName], r.old[d.denialName]); had.Count > 0 && d.Last-had.Last < denialsFor {
		d.Count += had.Count
		d.Last = max(d.Last, had.Last)
	}
	delete(r.old, d.denialName)
	r.young[d.denialName] = d
	if len(r.young) >= denialsOfRule {
		r.old = r.young
		r.young = map[denialName]Denial{}
	}
}

// Denials returns the latest n of some descriptors, the newest first.
func (l *Log) Denials(now quota.Micros, wanted func(quota.Key) bool, n int) (all []Denial) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.denied {
		for _, generation := range []map[denialName]Denial{r.young, r.old} {
			for _, d := range generation {
				if now-d.Last < denialsFor && wanted(d.Key) {
					all = append(all, d)
				}
			}
		}
	}
	slices.SortFunc(all, func(x, y Denial) int {
		return cmp.Or(cmp.Compare(y.Last, x.Last), cmp.Compare(x.Key, y.Key), cmp.Compare(x.Region, y.Region))
	})
	return all[:min(len(all), n)]
}

// forgetDenials drops the denials of some descriptors. The caller holds the lock.
func (l *Log) forgetDenials(erased func(quota.Key) bool) {
	isErased := func(name denialName, _ Denial) bool { return erased(name.Key) }
	for _, r := range l.denied {
		maps.DeleteFunc(r.young, isErased)
		maps.DeleteFunc(r.old, isErased)
	}
}
