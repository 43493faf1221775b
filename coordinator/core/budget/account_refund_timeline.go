package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A refund carries the time of the request that it corrects, and must not cancel a later charge. Otherwise the refund
// of a charge that Redis has lost would make other usage free. So an account keeps a timeline of charges and refunds by
// request time, and no refund may take a prefix sum below 0:
//
//	made at       1       2       3
//	charges     +100            +500
//	refund              -900            finds only the 100, in whichever order the three arrive
//
// To bound memory, the timeline is compressed into a few disjoint intervals (stretches). The order within one is
// unknown, which favours the customer. Charges that the timeline lacks, such as those from a backup, count as the
// oldest.
//
// A region may net a refund of time 2 against an unsent charge of time 1, while the refund's own charge is in another
// entry. The stretch of that entry therefore lasts from 1 to 2.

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

func (s Stretch) invalid() bool { return s.From > s.To || isNoSum(-maxSum, s.Net) }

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

// addToTimeline inserts a stretch, merges it with those that it overlaps, and joins neighbours until the timeline is
// short enough. An account without periods has no timeline.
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
		s = a.sums.joined(s, a.timeline[end])
	}
	var buffer [keptStretches + 1]Stretch
	all := slices.Replace(append(buffer[:0], a.timeline...), first, end, s)
	for len(all) > keptStretches+len(a.customerOrZero().Waiting) {
		barriers := a.barriersIn(all)
		i := indexOfMin(len(all)-1, func(i int) quota.Micros {
			if slices.Contains(barriers, i+1) {
				return costAcrossBarrier
			}
			return a.costOfJoining(all[i], all[i+1])
		})
		all = slices.Replace(all, i, i+2, a.sums.joined(all[i], all[i+1]))
	}
	a.timeline = append(a.timeline[:0], all...)
}

func (r sumRange) joined(s, other Stretch) Stretch {
	return Stretch{From: min(s.From, other.From), To: max(s.To, other.To), Net: r.add(s.Net, other.Net)}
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

// indexOfMin returns the first index below n at which length is smallest.
func indexOfMin(n int, length func(int) quota.Micros) (first int) {
	least := never
	for i := range n {
		if l := length(i); l < least {
			first = i
			least = l
		}
	}
	return first
}

// madeAfter returns the net charges that are known to be later than made, and that a refund of that time must leave
// untouched.
func (a *account) madeAfter(made quota.Micros) quota.Tokens {
	largest, _ := a.sums.largestTail(a.timeline, made)
	return largest
}

// largestTail returns the largest suffix sum among the stretches that begin after made, and the index at which that
// suffix starts.
func (r sumRange) largestTail(timeline []Stretch, made quota.Micros) (largest quota.Tokens, first int) {
	var sum quota.Tokens
	first = len(timeline)
	for i := len(timeline) - 1; i >= 0 && timeline[i].From > made; i-- {
		sum = r.add(sum, timeline[i].Net)
		if sum > largest {
			largest = sum
			first = i
		}
	}
	return largest, first
}

// barriersIn returns, for each waiting refund, where the charges begin that are too late for it. No stretch may span
// such a place. Take +100 at time 1, -100 at 3 and +100 at 4, and a refund of time 2 or 3 that waits. If the last two
// became one stretch of 0, the first charge would look free again.
func (a *account) barriersIn(timeline []Stretch) (indexes []int) {
	for _, p := range a.customerOrZero().Waiting {
		_, first := a.sums.largestTail(timeline, p.Made)
		indexes = append(indexes, first)
	}
	return indexes
}

// trimTimeline removes the stretches that may belong to closed periods which the account no longer keeps.
func (a *account) trimTimeline(dropped ...Period) {
	for _, p := range dropped {
		for len(a.timeline) > 0 && p.mayHave(a.timeline[0].From) {
			a.timeline = a.timeline[1:]
		}
	}
}

// evictFromTimeline is trimTimeline for the oldest closed period. A stretch that reaches into a later period loses only
// its amount. Its times stay, because the charge of a refund that was netted in it may still be on its way.
func (newestVersion) evictFromTimeline(a *account, oldest Period) {
	spansEnd := func(s Stretch) bool { return oldest.mayHave(s.From) && !oldest.mayHave(s.To) }
	i := slices.IndexFunc(a.timeline, spansEnd)
	if i < 0 {
		a.trimTimeline(oldest)
		return
	}
	a.timeline = slices.Clone(a.timeline[i:]) // a copy by rolledOver shares it
	a.timeline[0].Net = 0
}
