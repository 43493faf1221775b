package wallclock

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// gatherFor is how long a new leader takes to hear all agents. Meanwhile they vote with the time that they follow, so
	// that the wrong clocks which happen to report first do not move it.
	gatherFor = 10 * quota.Second
	// recountEvery keeps the cost of a sync independent of the number of agents.
	recountEvery = quota.Second / 10
)

// clusterTime is the last result of ClusterTime.
type clusterTime struct {
	// offset is the cluster's time less the monotonic time. It is 0 while neither this leader nor an agent knows one.
	offset    quota.Micros
	recountAt quota.Micros
}

// ClusterTime returns the Unix time that agents follow: the median of the regions' times and own, the leader's clock.
// A region's time is the median of its agents' clocks, so it has one vote however many agents it has. now counts from
// the start of the term. The result is 0 if no agent has reported lately, as the leader's clock alone may be wrong.
//
// A tie between two votes goes to that which is nearer to the median of all clocks, so two agents correct the leader of
// a single region. A tie between two clocks goes to that which is nearer to the cluster's time so far, so a region's
// only agent and the leader do not follow each other's jumps. A new cluster takes the earlier one, as the books do.
func (a *Agents) ClusterTime(now, own quota.Micros) quota.Micros {
	t := &a.cluster
	if now < t.recountAt {
		return now + t.offset
	}
	a.forgetSilent(now)
	if len(a.readings) == 0 {
		return 0
	}
	all := []quota.Micros{own - now}
	byRegion := map[string][]quota.Micros{}
	for key, r := range a.readings {
		offset := t.voteOf(r, now, own)
		all = append(all, offset)
		byRegion[key.region] = append(byRegion[key.region], offset)
	}
	tieBreak := median(all, t.offset)
	votes := []quota.Micros{own - now}
	for _, offsets := range byRegion {
		votes = append(votes, median(offsets, tieBreak))
	}
	t.offset = median(votes, tieBreak)
	t.recountAt = now + recountEvery
	return now + t.offset
}

// voteOf returns the offset for which a reading votes. One that may be late cannot set the time back further than the
// leader's clock does. Otherwise the old syncs that arrive after a partition would move all agents into past windows.
func (t *clusterTime) voteOf(r reading, now, own quota.Micros) quota.Micros {
	if now < gatherFor {
		return cmp.Or(r.followed, r.wall) - r.at
	}
	offset := r.wall - r.at
	earliest := min(t.offset, own-now)
	if r.mayBeLate() && offset < earliest-usualDelay {
		return earliest
	}
	return offset
}

// median sorts offsets, and returns the middle one. Of two, it returns that which is nearer to tieBreak.
func median(offsets []quota.Micros, tieBreak quota.Micros) quota.Micros {
	slices.Sort(offsets)
	earlier := offsets[(len(offsets)-1)/2]
	later := offsets[len(offsets)/2]
	if tieBreak-earlier <= later-tieBreak {
		return earlier
	}
	return later
}
