package waitqueue

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// oneASecond denies a cost until the limit has refilled it.
func oneASecond(cost uint64) enforce.Decision {
	capacity := quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.Second}, Burst: quota.Whole(9)}
	return enforce.Decision{Over: true, Statuses: []enforce.Status{{
		Over: true, Limit: &rules.Limit{Limit: quota.Limit{Capacity: capacity}},
		Reason: enforce.GlobalExhausted, Retry: time.Duration(cost) * time.Second,
	}}}
}

func TestAHeadThatComesBackIsNext(t *testing.T) {
	var qs Queues
	var woken []string
	head, _ := qs.enter("a", 1, Forever, nil)
	qs.enter("a", 1, Forever, func() { woken = append(woken, "cheap") })
	costly, isHead := qs.comeBack("a", 9, Forever, func() { woken = append(woken, "costly") })
	head.leave(0)
	costly.leave(0)
	if want := []string{"costly", "cheap"}; isHead || !slices.Equal(woken, want) {
		t.Errorf("have %v behind the head, want %v", woken, want)
	}
}

func TestAHeadGivesWayOnlyToOneThatCameBack(t *testing.T) {
	var qs Queues
	var woken []string
	head, _ := qs.enter("a", 1, Forever, func() { woken = append(woken, "head") })
	qs.enter("a", 1, Forever, func() { woken = append(woken, "cheap") })
	if head.giveWay() {
		t.Error("the head gives way to a younger wait")
	}
	costly, _ := qs.comeBack("a", 9, Forever, func() { woken = append(woken, "costly") })
	if !head.giveWay() || costly.giveWay() {
		t.Error("the wait that came back is not the head, or does not stay it")
	}
	costly.leave(0)
	head.leave(0)
	if want := []string{"costly", "head", "cheap"}; !slices.Equal(woken, want) {
		t.Errorf("have the heads %v, want %v", woken, want)
	}
}

// plainQueue is a queue that sums up anew for each ticket. Time stands still at 0, and the limit gives one hit a
// second.
type plainQueue struct {
	tickets []*ticket
	judged  map[*ticket]bool
	denied  bool
	// told is true for a ticket that has been the head, and false for one that was sent away.
	told map[*ticket]bool
}

func (p *plainQueue) promoteNext() {
	if len(p.tickets) > 0 {
		p.told[p.tickets[0]] = true
		p.judged[p.tickets[0]] = true
	}
	ahead := uint64(0)
	p.tickets = slices.DeleteFunc(p.tickets, func(t *ticket) bool {
		if p.denied && !p.judged[t] && t.deadline < time.Duration(ahead+t.cost)*time.Second {
			p.told[t] = false
			return true
		}
		ahead += t.cost
		p.judged[t] = p.judged[t] || p.denied
		return false
	})
}

// comparison does the same to Queues and to a plainQueue.
type comparison struct {
	queues Queues
	plain  plainQueue
	all    []*ticket
	wakes  []*int // for each of all; to be the head at once counts, too
}

func (c *comparison) step(kind, n int) {
	p := &c.plain
	switch {
	case kind < 2 || len(p.tickets) == 0:
		wakes := new(int)
		t, isHead := c.queues.enter("k", uint64(1+n%3), time.Duration(n%13)*time.Second, func() { *wakes++ })
		if isHead {
			*wakes++
		}
		c.all = append(c.all, t)
		c.wakes = append(c.wakes, wakes)
		p.tickets = append(p.tickets, t)
	case kind == 2:
		p.tickets[0].denied(oneASecond(p.tickets[0].cost), 0)
		p.denied = true
	default:
		i := n % len(p.tickets)
		p.tickets[i].leave(0)
		p.tickets = slices.Delete(p.tickets, i, i+1)
		p.denied = p.denied && i > 0
	}
	p.promoteNext()
}

func TestAQueueTellsWhatAPlainOneTells(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := comparison{plain: plainQueue{judged: map[*ticket]bool{}, told: map[*ticket]bool{}}}
		for _, n := range rapid.SliceOfN(rapid.IntRange(0, 999), 1, 60).Draw(t, "steps") {
			c.step(n%4, n/4)
		}
		for i, one := range c.all {
			_, isTold := c.plain.told[one]
			if wakes := *c.wakes[i]; wakes > 1 || isTold != (wakes == 1) {
				t.Errorf("ticket %d was woken %d times", i, wakes)
			}
			if hasPlace := slices.Contains(c.plain.tickets, one); hasPlace == one.isSentAway() {
				t.Errorf("ticket %d: want a place: %v", i, hasPlace)
			}
		}
		for _, one := range c.all {
			one.leave(0)
		}
		if len(c.queues.byName) != 0 || c.queues.kept.Load() != 0 {
			t.Error("a queue stays behind")
		}
	})
}

func TestRivalsAreForgotten(t *testing.T) {
	var qs Queues
	qs.noteRival("k", 0)
	if !qs.isContested("k", rivalLife-1) || qs.isContested("other", rivalLife-1) {
		t.Error("want only the name with a rival to be contested")
	}
	if qs.isContested("k", rivalLife) {
		t.Error("the rival is remembered for too long")
	}
	qs.isContested("other", 2*rivalLife)
	if len(qs.byName) != 0 || qs.kept.Load() != 0 {
		t.Error("a queue stays behind")
	}
}

func TestAnOldDenialAnswersNobody(t *testing.T) {
	var qs Queues
	head, _ := qs.enter("k", 1, Forever, func() {})
	head.denied(oneASecond(1), 0)
	for now, want := range []bool{true, false} {
		behind, _ := qs.enter("k", 1, Forever, func() {})
		if d := behind.leave(denialLife + time.Duration(now)); d.Over != want {
			t.Errorf("%d ns after the end of its life: have %+v", now, d)
		}
	}
}
