package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A refund must not cancel a charge that was made after it. So an account has a timeline of its charges and refunds, by
// when they were made, and no refund may take the sum up to any time below 0:
//
//	made at     1       2       3
//	          +100    -100    +500      a refund of 900 that was made at 2 finds 100, in whichever order they come
//
// The timeline has only a few stretches. Within one the order is not known, which is in the customer's favour. What it
// lacks, such as the charges of a backup, counts as older than all.

// Stretch is the sum of the charges and refunds that were made from one time to another.
type Stretch struct {
	From, To quota.Micros
	Net      quota.Tokens
}

// keptStretches bounds a timeline.
const keptStretches = 4

func (s Stretch) invalid() bool { return s.From > s.To || outside(-quota.MaxTokens, s.Net) }

// note adds to the timeline what the periods of an account have just got. An account without periods has none.
func (a *account) note(made quota.Micros, net quota.Tokens) {
	if made == 0 || net == 0 || !a.hasPeriod() {
		return
	}
	i := 0
	for i < len(a.timeline) && a.timeline[i].To < made {
		i++
	}
	if i < len(a.timeline) && a.timeline[i].From <= made {
		a.timeline[i].Net = add(a.timeline[i].Net, net)
		return
	}
	var room [keptStretches + 1]Stretch
	all := slices.Insert(append(room[:0], a.timeline...), i, Stretch{From: made, To: made, Net: net})
	if len(all) > keptStretches {
		all = joinClosest(all, a.period.Start)
	}
	a.timeline = append(a.timeline[:0], all...)
}

// joinClosest joins the two neighbours that make the shortest stretch. It keeps those before a start apart from the rest.
func joinClosest(all []Stretch, start quota.Micros) []Stretch {
	i := least(len(all)-1, func(i int) quota.Micros {
		if all[i].To < start && start <= all[i+1].From {
			return never
		}
		return all[i+1].To - all[i].From
	})
	all[i].To = all[i+1].To
	all[i].Net = add(all[i].Net, all[i+1].Net)
	return slices.Delete(all, i+1, i+2)
}

// least returns the first of n places that has the least length.
func least(n int, length func(int) quota.Micros) (first int) {
	for i := range n {
		if length(i) < length(first) {
			first = i
		}
	}
	return first
}

// madeAfter returns how much of what an account's periods have is out of reach for a refund of some time.
func (a *account) madeAfter(made quota.Micros) (most quota.Tokens) {
	var sum quota.Tokens
	for i := len(a.timeline) - 1; i >= 0 && a.timeline[i].From > made; i-- {
		sum = add(sum, a.timeline[i].Net)
		most = max(most, sum)
	}
	return most
}
