package waiting

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestARoomIsBoundedAndLeavesPlacesForOthers(t *testing.T) {
	r := NewRoom(prometheus.NewRegistry())
	for _, c := range []struct {
		why  string
		name func(i int) string
		want int
	}{
		{"one name", func(int) string { return "busy" }, Places/3 + 1},
		{"many names", strconv.Itoa, Places},
		{"long names", func(i int) string { return strings.Repeat("x", 15*placeBytes) + strconv.Itoa(i) }, Places / 16},
	} {
		var leaves []func()
		for len(leaves) <= Places {
			leave, err := r.Enter(c.name(len(leaves)))
			if errors.Is(err, ErrFull) {
				break
			}
			leaves = append(leaves, leave)
		}
		for _, leave := range leaves {
			leave()
		}
		if len(leaves) != c.want || r.taken+len(r.byName) != 0 {
			t.Errorf("%s: want %d places, have %d; %d stay taken", c.why, c.want, len(leaves), r.taken)
		}
	}
}

// oneASecond denies a cost until the limit has refilled it.
func oneASecond(cost uint64) enforce.Decision {
	l := &rules.Limit{Limit: quota.Limit{Capacity: quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.Second}, Burst: quota.Whole(9)}}}
	return enforce.Decision{Over: true, Statuses: []enforce.Status{{Over: true, Limit: l, Reason: enforce.GlobalExhausted, Retry: time.Duration(cost) * time.Second}}}
}

// plainQueue is a queue that sums up anew for each ticket. Time stands still, and the limit gives one hit a second.
type plainQueue struct {
	tickets []*Ticket
	judged  map[*Ticket]bool
	denied  bool
	want    map[*Ticket]bool // what Turn has
}

func (p *plainQueue) advance() {
	if len(p.tickets) > 0 && !p.want[p.tickets[0]] {
		p.want[p.tickets[0]], p.judged[p.tickets[0]] = true, true
	}
	ahead := uint64(0)
	p.tickets = slices.DeleteFunc(p.tickets, func(t *Ticket) bool {
		if p.denied && !p.judged[t] && time.Until(t.deadline) < time.Duration(ahead+t.cost)*time.Second {
			p.want[t] = false
			return true
		}
		ahead, p.judged[t] = ahead+t.cost, p.judged[t] || p.denied
		return false
	})
}

func TestAQueueTellsWhatAPlainOneTells(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		steps := rapid.SliceOfN(rapid.IntRange(0, 999), 1, 60).Draw(rt, "steps")
		var wrong []int
		synctest.Test(t, func(*testing.T) { wrong = play(steps) })
		if len(wrong) > 0 {
			rt.Fatalf("the tickets %v", wrong)
		}
	})
}

// play returns the tickets that were told something else than by a plainQueue, and -1 if something stays behind.
func play(steps []int) (wrong []int) {
	var qs Queues
	var all []*Ticket
	p := plainQueue{judged: map[*Ticket]bool{}, want: map[*Ticket]bool{}}
	for _, n := range steps {
		switch kind, n := n%4, n/4; {
		case kind < 2 || len(p.tickets) == 0:
			t := qs.Enter("k", uint64(1+n%3), time.Now().Add(time.Duration(n%13)*time.Second))
			all, p.tickets = append(all, t), append(p.tickets, t)
		case kind == 2:
			p.tickets[0].Denied(oneASecond(p.tickets[0].cost))
			p.denied = true
		default:
			i := n % len(p.tickets)
			p.tickets[i].Leave()
			if p.tickets = slices.Delete(p.tickets, i, i+1); i == 0 {
				p.denied = false
			}
		}
		p.advance()
	}
	for i, t := range all {
		if want, told := p.want[t]; told != (len(t.Turn) > 0) || told && <-t.Turn != want {
			wrong = append(wrong, i)
		}
	}
	for _, t := range all {
		t.Leave()
	}
	if qs.Len()+len(qs.byName) != 0 {
		wrong = append(wrong, -1)
	}
	return wrong
}
