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
// The timeline has only a few stretches, which do not overlap. Within one the order is not known, which is in the
// customer's favour. An entry from which its region has taken refunds reaches up to their times, because they may have
// been for other charges. What the timeline lacks, such as the charges of a backup, counts as older than all.

// Stretch is the sum of the charges and refunds that were made from one time to another.
type Stretch struct {
	From, To quota.Micros
	Net      quota.Tokens
}

// keptStretches bounds a timeline. It has one more for each refund that waits, so that later charges stay apart from
// it.
const keptStretches = 4

func (s Stretch) invalid() bool { return s.From > s.To || outside(-quota.MaxTokens, s.Net) }

// note adds to the timeline what the periods of an account have just got. An account without periods has none.
func (a *account) note(s Stretch) {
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
	for len(all) > keptStretches+len(a.of().Waiting) {
		i := least(len(all)-1, func(i int) quota.Micros { return a.costOfJoining(all[i], all[i+1]) })
		all = slices.Replace(all, i, i+2, all[i].joined(all[i+1]))
	}
	a.timeline = append(a.timeline[:0], all...)
}

func (s Stretch) joined(other Stretch) Stretch {
	return Stretch{From: min(s.From, other.From), To: max(s.To, other.To), Net: add(s.Net, other.Net)}
}

// costOfJoining returns the length of the stretch that two neighbours would make. It is the largest if that would
// bring later charges within the reach of a refund that waits, or of one for a closed period.
func (a *account) costOfJoining(earlier, later Stretch) quota.Micros {
	isBetween := func(p Pending) bool { return earlier.From <= p.Made && p.Made < later.From }
	if slices.ContainsFunc(a.of().Waiting, isBetween) {
		return never
	}
	if earlier.To < a.period.Start && a.period.Start <= later.From {
		return never - 1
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
func (a *account) madeAfter(made quota.Micros) (most quota.Tokens) {
	var sum quota.Tokens
	for i := len(a.timeline) - 1; i >= 0 && a.timeline[i].From > made; i-- {
		sum = add(sum, a.timeline[i].Net)
		most = max(most, sum)
	}
	return most
}

// trimTimeline is called with closed periods that an account drops. The stretches that can have their charges go too.
func (a *account) trimTimeline(dropped ...Period) {
	for _, p := range dropped {
		for len(a.timeline) > 0 && p.mayHave(a.timeline[0].From) {
			a.timeline = a.timeline[1:]
		}
	}
}
