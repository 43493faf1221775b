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
	// denialsOfRule is how many bursts a rule keeps at least, and half of how many it keeps at most.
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

// Burst is the part of a Denial between two pauses of quota.DenialPause. Its times are on the clock of the Log.
type Burst struct {
	First, Last quota.Micros
	Count       int64
}

// touches reports whether no pause separates two bursts.
func (b Burst) touches(o Burst) bool {
	return max(b.First, o.First)-min(b.Last, o.Last) < quota.MicrosOf(quota.DenialPause)
}

// ruleDenials has the bursts of one rule in two generations. The older one goes when the young one is full.
type ruleDenials struct {
	young, old map[denialName][]Burst
	youngSize  int          // the number of its bursts
	last       quota.Micros // of the latest message
	since      quota.Micros // no later denial was evicted, here or by an agent
}

// latest takes the denials in a message of a region that was sent at some time.
func (l *Log) latest(sent quota.Micros, region string, all []quota.Denial) {
	for _, d := range all {
		last := sent - quota.MicrosOf(d.Age)
		if d.Key == "" && d.Rule == "" || len(d.Rule) > maxDenialBytes {
			l.denialsSince = max(l.denialsSince, last)
			continue
		}
		r := l.denialsOf(d.Rule)
		r.last = sent
		if d.Key == "" || len(d.Key)+len(d.Rule)+len(d.Limit)+len(d.Reason) > maxDenialBytes {
			r.since = max(r.since, last)
			continue
		}
		r.add(denialName{d.Key, d.Rule, d.Limit, d.Reason, region}, Burst{last - quota.MicrosOf(d.Span), last, d.Count})
	}
}

func (l *Log) denialsOf(rule string) *ruleDenials {
	if r := l.denied[rule]; r != nil {
		return r
	}
	if len(l.denied) >= maxDenyingRules {
		byLast := func(x, y string) int { return cmp.Compare(l.denied[x].last, l.denied[y].last) }
		idlest := slices.MinFunc(slices.Sorted(maps.Keys(l.denied)), byLast)
		l.evictedRules = max(l.evictedRules, l.denied[idlest].last)
		delete(l.denied, idlest)
	}
	l.denied[rule] = &ruleDenials{young: map[denialName][]Burst{}, since: l.evictedRules}
	return l.denied[rule]
}

// add joins a burst with those that it touches. There can be several, because the messages of agents can be late.
func (r *ruleDenials) add(name denialName, b Burst) {
	touchingYoung := takeTouching(r.young, name, b)
	for _, o := range append(touchingYoung, takeTouching(r.old, name, b)...) {
		b = Burst{min(b.First, o.First), max(b.Last, o.Last), b.Count + o.Count}
	}
	r.young[name] = append(r.young[name], b)
	r.youngSize += 1 - len(touchingYoung)
	if r.youngSize >= denialsOfRule {
		r.evictOld()
	}
}

// takeTouching removes the bursts that touch b from a generation, and returns them.
func takeTouching(generation map[denialName][]Burst, name denialName, b Burst) (touching []Burst) {
	for _, o := range generation[name] {
		if b.touches(o) {
			touching = append(touching, o)
		}
	}
	switch len(touching) {
	case 0:
	case len(generation[name]):
		delete(generation, name)
	default:
		generation[name] = slices.DeleteFunc(generation[name], b.touches)
	}
	return touching
}

// evictOld drops the older generation, and begins a new one.
func (r *ruleDenials) evictOld() {
	for _, bursts := range r.old {
		for _, b := range bursts {
			r.since = max(r.since, b.Last)
		}
	}
	r.old = r.young
	r.young = map[denialName][]Burst{}
	r.youngSize = 0
}

// bursts returns those that are still shown, the newest first.
func (r *ruleDenials) bursts(now quota.Micros, name denialName) []Burst {
	all := slices.Concat(r.young[name], r.old[name])
	all = slices.DeleteFunc(all, func(b Burst) bool { return now-b.Last >= denialsFor })
	slices.SortFunc(all, func(x, y Burst) int { return cmp.Compare(y.Last, x.Last) })
	return all
}

// DenialsInBursts returns the denials of some descriptors, and the bursts of each. Both have the newest first.
func (l *Log) DenialsInBursts(now quota.Micros, wanted func(quota.Key) bool) (all []Denial, _ map[Denial][]Burst) {
	l.mu.Lock()
	defer l.mu.Unlock()
	burstsOf := map[Denial][]Burst{}
	for _, r := range l.denied {
		for _, generation := range []map[denialName][]Burst{r.young, r.old} {
			for name := range generation {
				if !wanted(name.Key) {
					continue
				}
				if bursts := r.bursts(now, name); len(bursts) > 0 {
					burstsOf[sumOf(name, bursts)] = bursts
				}
			}
		}
	}
	all = slices.SortedFunc(maps.Keys(burstsOf), func(x, y Denial) int {
		return cmp.Or(cmp.Compare(y.Last, x.Last), cmp.Compare(x.Key, y.Key), cmp.Compare(x.Region, y.Region))
	})
	return all, burstsOf
}

// sumOf adds up bursts, of which the newest is first.
func sumOf(name denialName, bursts []Burst) Denial {
	d := Denial{denialName: name, Last: bursts[0].Last}
	for _, b := range bursts {
		d.Count += b.Count
	}
	return d
}

// DenialsSince returns since when the Log has all denials of some rules that agents have reported, apart from erased
// ones. That is the start of the term at the earliest, and a day ago or the last eviction if these are later.
func (l *Log) DenialsSince(now quota.Micros, ruleIDs []string) quota.Micros {
	l.mu.Lock()
	defer l.mu.Unlock()
	since := max(l.denialsSince, now-denialsFor)
	for _, id := range ruleIDs {
		if r := l.denied[id]; r != nil {
			since = max(since, r.since)
		} else {
			since = max(since, l.evictedRules)
		}
	}
	return since
}

// forgetDenials drops the denials of some descriptors. The caller holds the lock.
func (l *Log) forgetDenials(erased func(quota.Key) bool) {
	isErased := func(name denialName, _ []Burst) bool { return erased(name.Key) }
	for _, r := range l.denied {
		maps.DeleteFunc(r.young, isErased)
		maps.DeleteFunc(r.old, isErased)
	}
}
