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

// ClusterTime returns the Unix time that agents follow: the median of their clocks and own, the leader's. now counts
// from the start of the term. It is 0 if no agent has reported lately, because the leader's clock alone may be wrong.
//
// Of two middle clocks it takes that which is nearer to the cluster's time so far, so a region's only agent and the
// leader do not follow each other's jumps. In a new cluster it takes the earlier one, as the books do.
func (a *Agents) ClusterTime(now, own quota.Micros) quota.Micros {
	t := &a.cluster
	if now < t.recountAt {
		return now + t.offset
	}
	a.forgetSilent(now)
	if len(a.readings) == 0 {
		return 0
	}
	offsets := []quota.Micros{own - now}
	for _, r := range a.readings {
		vote := r.wall
		if now < gatherFor {
			vote = cmp.Or(r.followed, r.wall)
		}
		offsets = append(offsets, vote-r.at)
	}
	slices.Sort(offsets)
	earlier := offsets[(len(offsets)-1)/2]
	later := offsets[len(offsets)/2]
	if t.offset-earlier <= later-t.offset {
		t.offset = earlier
	} else {
		t.offset = later
	}
	t.recountAt = now + recountEvery
	return now + t.offset
}
