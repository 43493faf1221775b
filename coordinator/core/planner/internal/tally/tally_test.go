package tally

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	second = quota.Second
	token  = quota.Token
)

var ann = ID{Region: "us", Key: "api|user=ann"}

// perSecond returns a full holding of a bucket.
func perSecond(rate, burst quota.Tokens) Holding {
	c := quota.Capacity{Rate: quota.Rate{Tokens: rate * token, Per: second}, Burst: burst * token}
	return Holding{Capacity: c, Left: c.Burst}
}

// drain returns how many single hits a tally approves at once.
func drain(t *Tally, now quota.Micros) (hits int) {
	for t.Approve(now, token) {
		hits++
	}
	return hits
}

func TestWhatATallyStartsWith(t *testing.T) {
	spent := perSecond(10, 600)
	spent.Left = 0
	slowSpent := Holding{Capacity: quota.Capacity{Rate: quota.Rate{Tokens: token, Per: 60 * second}, Burst: 10 * token}}
	slow := slowSpent
	slow.Left = slow.Burst
	for reason, tt := range map[string]struct {
		holding Holding
		want    int
	}{
		"two seconds":               {perSecond(10, 600), 20},
		"two hits":                  {slow, 2},
		"at most the holding":       {perSecond(10, 5), 5},
		"even if all is spent":      {spent, 20},
		"no hit that is spent":      {slowSpent, 0},
		"nothing without a holding": {Holding{}, 0},
	} {
		var all Table
		if have := drain(all.Open(0, ann, tt.holding, token), 0); have != tt.want {
			t.Errorf("%s: have %d, want %d", reason, have, tt.want)
		}
	}
}

func TestATallySavesUpForALargeCost(t *testing.T) {
	var all Table
	if all.Open(0, ann, perSecond(10, 600), 100*token).Approve(0, 100*token) {
		t.Error("the first large cost is approved")
	}
	all.Tidy(30*second, func(quota.Key) bool { return false })
	if !all.Open(30*second, ann, perSecond(10, 600), 100*token).Approve(30*second, 100*token) {
		t.Error("its retry is denied")
	}
}

func TestUsageFromMemoryIsRepaidFirst(t *testing.T) {
	var all Table
	count := all.Open(0, ann, perSecond(10, 600), 0)
	count.Debit(0, 180*token, 0)
	if have := drain(count, 0); have != 20 {
		t.Errorf("have %d, want the burst, which other usage does not take", have)
	}
	all.Tidy(10*second, func(quota.Key) bool { return false })
	if all.Find(ann) != count || count.Approve(18*second, token) || drain(count, 19*second) != 10 {
		t.Error("want the next approvals after 18 seconds")
	}
}

func TestAFirstWindowGivesOnlyItsRest(t *testing.T) {
	h := Holding{Capacity: quota.Capacity{Rate: quota.Rate{Tokens: 60 * token, Per: 60 * second}, Burst: 60 * token}}
	h.Left = 10 * token
	h.Window = 60 * second
	var all Table
	var first, next int
	for now := quota.Micros(0); now < h.Window; now += second {
		first += drain(all.Open(now, ann, h, token), now)
	}
	for now := h.Window; now < 2*h.Window; now += second {
		next += drain(all.Open(now, ann, h, token), now)
	}
	if first != 12 || next != 61 {
		t.Errorf("have %d and %d, want the rest and a burst, and then the whole holding", first, next)
	}
}

func TestADebtWithoutARateLastsAsLongAsItsKey(t *testing.T) {
	var all Table
	count := all.Open(0, ann, perSecond(2, 2), 0)
	count.Debit(0, 4*token, 0)
	count.Follow(0, Holding{}) // its lease is recalled
	all.Tidy(10*second, func(quota.Key) bool { return true })
	if all.Find(ann) == nil {
		t.Error("the debt is forgiven")
	}
	all.Tidy(20*second, func(quota.Key) bool { return false })
	if all.Find(ann) != nil {
		t.Error("the tally of an unused key stays")
	}
}

func TestALeaseRepaysADebtAndNoMore(t *testing.T) {
	var all Table
	count := all.Open(0, ann, perSecond(1, 60), 0)
	drain(count, 0)
	count.Debit(0, 10*token, 0)
	inFlight := perSecond(1, 60)
	inFlight.Arriving = 50 * token
	inFlight.Epoch = 7
	count.Follow(second, inFlight)
	if have := drain(count, second); have != 1 {
		t.Errorf("have %d, want the refill of a second", have)
	}
	count.Debit(second, 10*token, 0)
	count.Follow(second, inFlight)
	if have := drain(count, 2*second); have != 0 {
		t.Errorf("have %d: the same credit has counted twice", have)
	}
}

// The region holds 1 a second with a burst of 40. After 40 seconds it surrenders 35, and the tally is drained.
func TestSavedTokensAreSurrenderedWithoutADebt(t *testing.T) {
	const now = 40 * second
	h := perSecond(1, 40)
	approveAll := func(count *Tally) {
		for at := quota.Micros(0); at <= now; at += second {
			drain(count, at)
		}
	}
	for reason, tt := range map[string]struct {
		left    quota.Tokens
		history func(count *Tally)
		debt    int
	}{
		"they were there before the tally": {40, approveAll, 0},
		"only some were":                   {30, approveAll, 5},
		"they are refill that is approved": {0, approveAll, 35},
		"they are refill that overflowed":  {0, func(count *Tally) { count.Level(now) }, 0},
		"they are a credit": {0, func(count *Tally) {
			approveAll(count)
			inFlight := h
			inFlight.Arriving = 35 * token
			inFlight.Epoch = 7
			count.Follow(now, inFlight)
		}, 0},
		"the client has spent those that were there": {40, func(count *Tally) {
			count.Debit(0, 40*token, 0)
			approveAll(count)
		}, 35},
		"those that were there have ended with their lease": {40, func(count *Tally) {
			count.Follow(0, perSecond(1, 4))
			approveAll(count)
		}, 31},
	} {
		var all Table
		first := h
		first.Left = tt.left * token
		count := all.Open(0, ann, first, token)
		tt.history(count)
		count.Applied(now, h, 35*token)
		drain(count, now)
		var have int
		for !count.Approve(now+quota.Micros(have+1)*second, token) {
			have++
		}
		if have != tt.debt {
			t.Errorf("%s: approvals pause for %d seconds, want %d", reason, have, tt.debt)
		}
	}
}

// The store keeps all refill, although the tally approves it too, and surrenders tokens whenever it answers.
func TestSurrendersAndApprovalsExceedTheRateByAConstant(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := perSecond(1, 10)
		h.Left = quota.Tokens(rapid.IntRange(0, 10).Draw(t, "left")) * token
		var all Table
		count := all.Open(0, ann, h, token)
		stored := h.Left
		var now quota.Micros
		var given quota.Tokens
		for range rapid.IntRange(1, 300).Draw(t, "steps") {
			now += second
			stored = min(stored+token, h.Burst)
			if rapid.Bool().Draw(t, "asks") {
				given += quota.Tokens(drain(count, now)) * token
			}
			taken := min(stored, quota.Tokens(rapid.IntRange(0, 10).Draw(t, "taken"))*token)
			stored -= taken
			given += taken
			if rapid.Bool().Draw(t, "surrenders") {
				count.Applied(now, h, taken)
			} else {
				count.Debit(now, taken, 0)
			}
			if most := h.Left + h.Rate.In(now).Tokens + burstHits + h.Burst; given > most {
				t.Fatalf("%v are given after %v, and %v may be", given, now.Duration(), most)
			}
		}
	})
}

// However often a tally is forgotten and begun again, approvals fit one burst and the refill that other usage leaves.
func TestApprovalsFitTheRateOfTheHolding(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate := quota.Tokens(rapid.IntRange(1, 20).Draw(t, "rate"))
		h := perSecond(rate, 100)
		var all Table
		var now quota.Micros
		var approved, ahead, unused quota.Tokens
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			elapsed := quota.Micros(rapid.IntRange(0, 40).Draw(t, "tenths")) * second / 10
			used := max(0, quota.Tokens(rapid.IntRange(-50, 50).Draw(t, "used"))*token)
			now += elapsed
			ahead -= h.Rate.In(elapsed).Tokens
			unused += max(0, -ahead)
			ahead = max(0, ahead) + used

			all.Tidy(now, func(quota.Key) bool { return false })
			count := all.Open(now, ann, h, 0)
			count.Debit(now, used, 0)
			if rapid.Bool().Draw(t, "asks") {
				approved += quota.Tokens(drain(count, now)) * token
			}
			if most := unused + h.Rate.In(2*second).Tokens; approved > most {
				t.Fatalf("%v are approved after %v, and %v may be", approved, now.Duration(), most)
			}
		}
	})
}

// A lease of a sliding window shrinks without a surrender, and grows again with a credit.
func TestSlotsThatLeaveAndReturnAddNothingToAWindow(t *testing.T) {
	holding := func(slots, arriving quota.Tokens, epoch quota.Epoch) Holding {
		c := quota.Capacity{Rate: quota.Rate{Tokens: slots * token, Per: 60 * second}, Burst: slots * token}
		return Holding{
			Capacity: c, Left: 10 * token, Window: 60 * second, IsSliding: true, Arriving: arriving * token, Epoch: epoch,
		}
	}
	var all Table
	count := all.Open(0, ann, holding(60, 0, 0), token)
	for epoch := range quota.Epoch(5) {
		count.Follow(0, holding(50, 0, 0))
		count.Follow(0, holding(60, 10, epoch+1))
	}
	var have int
	for now := quota.Micros(0); now < 60*second; now += second {
		have += drain(count, now)
	}
	if have != 12 {
		t.Errorf("have %d, want the 10 that were left, and a burst of 2", have)
	}
}

// The region reports 4 of 40 left. Its lease then shrinks to 3, grows by a credit of 10, and gets room without tokens.
func TestTheRestOfAFixedWindowFollowsItsTokens(t *testing.T) {
	holding := func(burst, credit quota.Tokens, epoch quota.Epoch) Holding {
		c := quota.Capacity{Rate: quota.Rate{Tokens: burst * token, Per: 60 * second}, Burst: burst * token}
		return Holding{Capacity: c, Left: 4 * token, Window: 60 * second, Arriving: credit * token, Epoch: epoch}
	}
	var all Table
	count := all.Open(0, ann, holding(40, 0, 1), token)
	all.LowLevels.Note(0, ann, quota.Usage{Level: 4 * token, Burst: 40 * token, Epoch: 1}, 60*second)
	for _, step := range []struct {
		holding     Holding
		surrendered quota.Tokens
	}{{holding(3, 0, 2), token}, {holding(13, 10, 3), 0}, {holding(60, 0, 4), 0}} {
		count.Applied(0, step.holding, step.surrendered)
		all.LowLevels.Applied(ann, step.holding, step.surrendered)
	}
	if have, _ := all.LowLevels.Unspent(0, ann, holding(60, 0, 0)); have != 13*token {
		t.Errorf("have %v unspent, want 13", have)
	}
	var have int
	for now := quota.Micros(0); now < 60*second; now += second {
		have += drain(count, now)
	}
	if have != 15 {
		t.Errorf("have %d approvals, want these 13, and a burst of 2", have)
	}
}

// After a failover, a region gets its own slots again as a credit.
func TestACreditPaysNoDebtOfASlidingWindow(t *testing.T) {
	h := perSecond(1, 60)
	h.Window = 60 * second
	h.IsSliding = true
	var all Table
	count := all.Open(0, ann, h, 0)
	drain(count, 60*second)
	count.Debit(60*second, 50*token, 0)
	h.Arriving = 50 * token
	h.Epoch = 7
	count.Follow(60*second, h)
	if have := drain(count, 100*second); have != 0 {
		t.Errorf("have %d approvals, want none before the slots are free", have)
	}
}

func TestOnlyTheTallyOfASlidingWindowOutlivesItsApprovals(t *testing.T) {
	for _, isSliding := range []bool{true, false} {
		h := perSecond(4, 60)
		h.Window = 15 * second
		h.IsSliding = isSliding
		var all Table
		all.Open(0, ann, h, token).Approve(0, token)
		isKept := func(now quota.Micros) bool {
			all.Tidy(now, func(quota.Key) bool { return true })
			return all.Find(ann) != nil
		}
		if have := isKept(25 * second); have != isSliding {
			t.Errorf("sliding %t: kept in the second window is %t", isSliding, have)
		}
		if isKept(30 * second) {
			t.Errorf("sliding %t: it stays after two windows", isSliding)
		}
	}
}

// The session ends, and a window later the holding shrinks from 40 to the share of 12, whose slots are all in use.
func TestApprovalsKeepTheirSlotsWhenTheHoldingShrinks(t *testing.T) {
	const window = 10 * second
	holding := func(slots quota.Tokens) Holding {
		c := quota.Capacity{Rate: quota.Rate{Tokens: slots * token, Per: window}, Burst: slots * token}
		return Holding{Capacity: c, Left: c.Burst, Window: window, IsSliding: true}
	}
	var all Table
	found := all.Open(0, ann, holding(40), token)
	const now = 2 * window
	approved := drain(found, now)
	found.Occupy(now, 10*token, window)
	found.Follow(now, holding(12))
	if have, want := found.Occupied(now+window), quota.Tokens(approved+10)*token; have != want {
		t.Errorf("have %v slots in use, want %v", have, want)
	}
	if have := drain(found, now+window); have != 0 {
		t.Errorf("have %d more approvals within the window", have)
	}
	if have := drain(found, now+window+window/slotParts); have != 2 {
		t.Errorf("have %d approvals after the window, want the burst of 2", have)
	}
}

// A region has used 60 of 64 slots when its tally begins. It approves all that it can for 35 seconds.
func TestSlotsFromBeforeAnOutageReturnAsTheyExpire(t *testing.T) {
	const window = 64 * second
	c := quota.Capacity{Rate: quota.Rate{Tokens: 64 * token, Per: window}, Burst: 64 * token}
	holding := Holding{Capacity: c, Left: 4 * token, Window: window, IsSliding: true}
	for reason, tt := range map[string]struct {
		usedAt      func(hit quota.Micros) quota.Micros
		least, most int
	}{
		// 4 are left, the tally's burst is 2, and 32 expire, of which the log may free the last 4 late.
		"evenly":                 {func(hit quota.Micros) quota.Micros { return (4 + hit) * second }, 34, 38},
		"all at the last moment": {func(quota.Micros) quota.Micros { return window }, 6, 6},
	} {
		var all Table
		all.UsedSlots.Begin(0, ann, window, 0)
		for hit := range quota.Micros(60) {
			all.UsedSlots.Add(tt.usedAt(hit), ann, token, 0)
		}
		approved := 0
		for now := window; now <= window+35*second; now += second {
			approved += drain(all.Open(now, ann, holding, token), now)
		}
		if approved < tt.least || approved > tt.most {
			t.Errorf("%s: have %d approvals, want %d to %d", reason, approved, tt.least, tt.most)
		}
	}
}

// An agent's syncs have failed for five windows, so its first report without the store has the usage of all of them.
func TestAReportOccupiesOnlyTheSlotsOfTheLastWindow(t *testing.T) {
	c := quota.Capacity{Rate: quota.Rate{Tokens: 3 * token, Per: second}, Burst: 3 * token}
	for span, want := range map[quota.Micros]quota.Tokens{0: 15 * token, second: 15 * token, 5 * second: 3 * token} {
		var all Table
		found := all.Open(0, ann, Holding{Capacity: c, Left: c.Burst, Window: second, IsSliding: true}, token)
		found.Occupy(0, 15*token, span)
		if have := found.Occupied(0); have != want {
			t.Errorf("a report of %v: have %v slots in use, want %v", span.Duration(), have, want)
		}
	}
}
