package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A refund must not cancel a charge that was made after it. So an account has a timeline of its charges and refunds, by
// when they were made, and no refund may take the sum up to any time below 0:
//
//	made at       1       2       3
//	charges     +100            +500
//	refund              -900            finds only the 100, in whichever order the three arrive
//
// The timeline has only a few stretches, which do not overlap. Within one the order is not known, which is in the
// customer's favour. What the timeline lacks, such as the charges of a backup, counts as older than all.
//
// A region subtracts a refund of time 2 from an unsent entry with a charge of time 1. The refund's own charge may be in
// another entry. So the stretch of that entry lasts from 1 to 2.

// Stretch is the sum of the charges and refunds that were made from one time to another.
type Stretch struct {
	From, To quota.Micros
	Net      quota.Tokens
}

// keptStretches bounds a timeline. It has one more for each refund that waits, so that later charges stay apart from
// it.
const keptStretches = 4

// A full timeline joins the two neighbours that cost least, usually by the length of the joined stretch. These costs
// are above any length, and rank the joins that would let a refund reach later charges, the most harmful first.
const (
	costAcrossBarrier = never - iota
	costAcrossWaitingRefund
	costAcrossPeriodStart
)

func (s Stretch) invalid() bool { return s.From > s.To || outside(-quota.MaxTokens, s.Net) }

// beginTimeline dates the charges that an account brings into its first period. A refund that still waits has taken all
// charges that were made by its time, so these are later.
func (newestVersion) beginTimeline(a *account, charged quota.Tokens) {
	waiting := a.customerOrZero().Waiting
	if len(waiting) == 0 {
		return
	}
	later := waiting[len(waiting)-1].Made + 1
	a.timeline = slices.Clone(a.timeline) // a copy by rolledOver shares it
	a.addToTimeline(Stretch{From: later, To: later, Net: charged})
}

// addToTimeline notes what the periods of an account have just got. An account without periods has none.
func (a *account) addToTimeline(s Stretch) {
	if s.From == 0 || s.Net == 0 && s.From == s.To || !a.hasPeriod() {
		return
	}
	first := 0
	for first < len(a.timeline) && a.timeline[first].To < s.From {
		first++
	}
	end := first
	for ; end < len(a.timeline) && a.timeline[end].From <= s.To; end++ {
		s = s.joined(a.timeline[end])
	}
	var room [keptStretches + 1]Stretch
	all := slices.Replace(append(room[:0], a.timeline...), first, end, s)
	for len(all) > keptStretches+len(a.customerOrZero().Waiting) {
		barriers := a.barriersIn(all)
		i := least(len(all)-1, func(i int) quota.Micros {
			if slices.Contains(barriers, i+1) {
				return costAcrossBarrier
			}
			return a.costOfJoining(all[i], all[i+1])
		})
		all = slices.Replace(all, i, i+2, all[i].joined(all[i+1]))
	}
	a.timeline = append(a.timeline[:0], all...)
}

func (s Stretch) joined(other Stretch) Stretch {
	return Stretch{From: min(s.From, other.From), To: max(s.To, other.To), Net: add(s.Net, other.Net)}
}

// costOfJoining returns the length of the stretch that two neighbours would make. It is huge if that would
// bring later charges within the reach of a refund that waits, or of one for a closed period.
func (a *account) costOfJoining(earlier, later Stretch) quota.Micros {
	isBetween := func(p Pending) bool { return earlier.From <= p.Made && p.Made < later.From }
	if slices.ContainsFunc(a.customerOrZero().Waiting, isBetween) {
		return costAcrossWaitingRefund
	}
	if earlier.To < a.period.Start && a.period.Start <= later.From {
		return costAcrossPeriodStart
	}
	return later.To - earlier.From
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
func (a *account) madeAfter(made quota.Micros) quota.Tokens {
	most, _ := largestTail(a.timeline, made)
	return most
}

// largestTail returns the largest sum of the last stretches that begin after some time, and the place of the first.
func largestTail(timeline []Stretch, made quota.Micros) (most quota.Tokens, first int) {
	var sum quota.Tokens
	first = len(timeline)
	for i := len(timeline) - 1; i >= 0 && timeline[i].From > made; i-- {
		sum = add(sum, timeline[i].Net)
		if sum > most {
			most = sum
			first = i
		}
	}
	return most, first
}

// barriersIn returns, for each waiting refund, where the charges begin that are too late for it. No stretch may span
// such a place. Take +100 at time 1, -100 at 3 and +100 at 4, and a refund of time 2 or 3 that waits. If the last two
// became one stretch of 0, the first charge would look free again.
func (a *account) barriersIn(timeline []Stretch) (places []int) {
	for _, p := range a.customerOrZero().Waiting {
		_, first := largestTail(timeline, p.Made)
		places = append(places, first)
	}
	return places
}

// trimTimeline is called with closed periods that an account drops. The stretches that can have their charges go too.
func (a *account) trimTimeline(dropped ...Period) {
	for _, p := range dropped {
		for len(a.timeline) > 0 && p.mayHave(a.timeline[0].From) {
			a.timeline = a.timeline[1:]
		}
	}
}
