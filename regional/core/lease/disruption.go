package lease

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// disruption says that a scan for a census must name the keys of a limit. There are two causes:
//
//   - The standing share has shrunk, so other regions may now have tokens that the key has spent here.
//   - The share has grown by a raise. The ledger makes that up with an overflow, which a key with a record would lose
//     if the census took it for unused.
//
// A share that has grown at the cost of other regions is no cause: its records are as true as before.
type disruption struct {
	// At is the time of the last such change, and Until when all that was spent before it has refilled. All times are on
	// the store's clock.
	At    quota.Micros `json:"at_us"`
	Until quota.Micros `json:"until_us"`
	// KeepUntil is Until for the changes that have shrunk the share, and says how long the records of a token bucket must
	// live. Say a key has spent 270 of a share of 300 an hour, and the share shrinks to 30. Its bucket is full now, so
	// after one more request the record would expire in two minutes, and a scan would miss it.
	KeepUntil quota.Micros `json:"keep_until_us,omitempty"`
}

// join returns a disruption that stands for both.
func (d disruption) join(other disruption) disruption {
	return disruption{max(d.At, other.At), max(d.Until, other.Until), max(d.KeepUntil, other.KeepUntil)}
}

// linger returns bucket.Standing.Linger at a time before d.KeepUntil.
func (d disruption) linger(now quota.Micros) quota.Micros {
	return min(bucket.Forever, (d.KeepUntil-now+lastsStep-1)/lastsStep*lastsStep)
}

// disruptions are indexed by limitOf. A single key is named by its digest, so that the store keeps no name of an erased
// customer. Its limit also has the disruption of its rule.
type disruptions map[string]disruption

func (all disruptions) of(r *rules.Rule, l *rules.Limit) disruption {
	d := all[limitOf(r.ID, l)]
	if r.Only != "" && len(all) > 0 {
		d = d.join(all[limitOf(rules.Digest(r.Only), l)])
	}
	return d
}

// traceDisruptions fills a.disrupted. before are the disruptions of the previous configuration.
func (a *Adoption) traceDisruptions(before disruptions) {
	if a.Cluster < quota.CommandsVersion || a.prev == nil && !a.unknown {
		return
	}
	a.disrupted = disruptions{}
	var predecessors map[*rules.Limit]rules.KeyCases[rules.Predecessor]
	isTraced := !a.unknown
	if isTraced {
		predecessors, isTraced = a.Set.PredecessorsIn(a.prev.set)
	}
	if !isTraced {
		a.disruptAll(before)
		return
	}
	for _, r := range a.Set.Rules() {
		for i := range r.Limits {
			l := &r.Limits[i]
			for _, from := range predecessors[l] {
				if old := from.Value; old.Limit != nil {
					a.disrupt(r.ID, l, a.disruptionFrom(old.Limit, l).join(before.of(old.Rule, old.Limit)))
				}
			}
		}
	}
	hasOwn := map[string]bool{}
	for _, single := range a.Set.Single() {
		hasOwn[single.Only] = true
		a.traceSingle(single.Only, true, before)
	}
	for _, single := range a.prev.set.Single() {
		if !hasOwn[single.Only] {
			a.traceSingle(single.Only, false, before)
		}
	}
}

// traceSingle is traceDisruptions for a key that has a limit of its own, or had one. If that has ended, the disruption
// counts for its whole rule.
func (a *Adoption) traceSingle(entries string, hasOwn bool, before disruptions) {
	was := a.prev.set.OnlyFor(entries)
	r := a.Set.OnlyFor(entries)
	if was == nil || r == nil {
		return
	}
	digest := rules.Digest(entries)
	owner := r.ID
	if hasOwn {
		owner = digest
	}
	for i := range r.Limits {
		l := &r.Limits[i]
		sameName := slices.IndexFunc(was.Limits, func(old rules.Limit) bool { return old.KeyName() == l.KeyName() })
		if sameName >= 0 {
			old := &was.Limits[sameName]
			a.disrupt(owner, l, a.disruptionFrom(old, l).join(before[limitOf(digest, old)]))
		}
	}
}

// disruptionFrom returns the disruption of keys that this configuration moves from one limit to another.
func (a *Adoption) disruptionFrom(old, l *rules.Limit) disruption {
	was := old.StandingShare(a.Region, a.prev.shares)
	share := l.StandingShare(a.Region, a.Shares)
	if !covers(share, was) {
		return a.lossOf(old)
	}
	wasAlone := len(a.prev.shares) == 1
	isAlone := len(a.Shares) == 1
	onlyReweighs := old.Capacity == l.Capacity && old.Standing == l.Standing && wasAlone == isAlone
	if onlyReweighs || covers(was, share) {
		return disruption{}
	}
	return disruption{At: a.since, Until: a.refillEnd(l)}
}

// lossOf returns the disruption of a limit whose share ends with this configuration.
func (a *Adoption) lossOf(l *rules.Limit) disruption {
	until := a.refillEnd(l)
	return disruption{At: a.since, Until: until, KeepUntil: until}
}

// refillEnd returns when a limit has refilled that was empty at the adoption.
func (a *Adoption) refillEnd(l *rules.Limit) quota.Micros {
	fill, refills := l.TimeTo(0, l.Burst)
	if !refills || l.InFixedWindows() {
		fill = a.refilling(l)
	}
	return a.since + min(fill, bucket.MaxPeriod)
}

// disruptAll gives all limits the longest disruption that any may have, because it is not known what the keys had
// before.
func (a *Adoption) disruptAll(before disruptions) {
	var longest disruption
	for _, d := range before {
		longest = longest.join(d)
	}
	all := a.Set.Rules()
	if a.prev != nil {
		all = slices.Concat(all, a.prev.set.Rules())
	}
	for _, r := range all {
		for i := range r.Limits {
			if l := &r.Limits[i]; a.isCensused(l) {
				longest = longest.join(a.lossOf(l))
			}
		}
	}
	for _, r := range a.Set.Rules() {
		for i := range r.Limits {
			a.disrupt(r.ID, &r.Limits[i], longest)
		}
	}
}

// disrupt notes a disruption for a limit of a rule or of a single key, unless it is over.
func (a *Adoption) disrupt(owner string, l *rules.Limit, d disruption) {
	if a.isCensused(l) && d.Until > a.since {
		id := limitOf(owner, l)
		a.disrupted[id] = a.disrupted[id].join(d)
	}
}

// isCensused reports whether a census covers a limit, which it does for strict token buckets and fixed windows.
func (a *Adoption) isCensused(l *rules.Limit) bool { return a.isLeased(l) && l.Window == 0 }
