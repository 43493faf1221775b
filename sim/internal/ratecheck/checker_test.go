package ratecheck

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

const ann quota.Key = "api|user=ann"

// fakeWorld is a World with two regions, driven by the test.
type fakeWorld struct {
	*Checker
	t        *testing.T
	now      quota.Micros
	version  uint64
	excuses  [2]*tolerance.Tolerance
	behind   [2]bool
	owes     [2]quota.Tokens
	overflow quota.Tokens
	broken   string
	quota    string // the options of the limit
}

func newFakeWorld(t *testing.T, requests int) *fakeWorld {
	s := &fakeWorld{t: t}
	s.Checker = New(Config{World: s, Regions: []string{"eu", "us"}, Log: tolerance.NewLog()})
	s.edit(requests)
	return s
}

func (s *fakeWorld) Now() quota.Micros { return s.now }
func (s *fakeWorld) Excuse(r int, _ quota.Key, _ *rules.Limit) *tolerance.Tolerance {
	return s.excuses[r]
}
func (s *fakeWorld) Heard(r int, _ quota.Key, _ quota.Capacity, _ uint64) bool { return !s.behind[r] }
func (s *fakeWorld) Owed(r int, _ quota.Key) quota.Tokens                      { return s.owes[r] }

func (s *fakeWorld) OwedByFault(int, quota.Key) (quota.Tokens, *tolerance.Tolerance) { return 0, nil }

func (s *fakeWorld) Burst(int, quota.Key) quota.Tokens { return 2 * quota.Token }

// Held is a third of 60 a minute.
func (s *fakeWorld) Held(int, quota.Key) quota.Capacity {
	return quota.Capacity{Rate: quota.Rate{Tokens: 20 * quota.Token, Per: 60 * quota.Second}, Burst: 20 * quota.Token}
}

func (s *fakeWorld) Overflow(quota.Key) quota.Tokens { return s.overflow }

func (s *fakeWorld) Violate(promise string, _ quota.Key, _ string, _ ...any) { s.broken += promise }

func (s *fakeWorld) rulesOf(requests int) *rules.Set {
	limit := fmt.Sprintf("{unit: minute, requests_per_unit: %d, quota: {%s}}", requests, s.quota)
	text := fmt.Sprintf("{domain: api, descriptors: [{key: user, rate_limit: %s}]}", limit)
	set, err := rules.Parse([]quota.Source{{Text: text}})
	if err != nil {
		s.t.Fatal(err)
	}
	return set
}

func (s *fakeWorld) edit(requests int) {
	s.version++
	s.Edited(s.version, s.rulesOf(requests), 0)
}

func (s *fakeWorld) admit(region int, tokens uint64) { s.Admit(region, ann, quota.Whole(tokens)) }

func noShares(quota.Key) quota.Tokens { return 0 }

func TestRefundsInAFixedWindowAreSpentOnce(t *testing.T) {
	const window = ann + "##1764547200+60"
	refund := func(s *fakeWorld, tokens uint64) { s.GiveBack(0, window, quota.Whole(tokens)) }
	for _, tt := range []struct {
		reason string
		story  func(s *fakeWorld) // after 10 of 10 are spent
		left   uint64
	}{
		{"beyond a lowered limit", func(s *fakeWorld) {
			s.edit(2)
			refund(s, 6)
		}, 6},
		{"after a restore, up to what was spent", func(s *fakeWorld) {
			s.Restored(noShares)
			refund(s, 11)
		}, 20},
		{"through a raise", func(s *fakeWorld) {
			s.Restored(noShares)
			refund(s, 4)
			s.Admit(0, window, 10*quota.Token)
			s.edit(20)
		}, 14},
	} {
		s := newFakeWorld(t, 10)
		s.quota = "algorithm: fixed_window"
		s.edit(10)
		s.Admit(0, window, 10*quota.Token)
		tt.story(s)
		s.Admit(0, window, quota.Whole(tt.left))
		if s.broken != "" {
			t.Errorf("%s: %s is broken within %d tokens", tt.reason, s.broken, tt.left)
		}
		s.Admit(0, window, quota.Token)
		if s.broken != "Bound" {
			t.Errorf("%s: one more breaks %q, want Bound", tt.reason, s.broken)
		}
	}
}

// Each scenario leaves an exact number of tokens to the region us. One more is a violation.
func TestWhatIsLeftOfSixtyAMinute(t *testing.T) {
	const eu, us = 0, 1
	for _, tt := range []struct {
		reason  string
		story   func(s *fakeWorld)
		left    uint64
		promise string
	}{
		{"regions share one bucket", func(s *fakeWorld) { s.admit(eu, 50) }, 10, "Bound"},
		{"it refills", func(s *fakeWorld) {
			s.admit(eu, 60)
			s.now += 5 * quota.Second
		}, 5, "Bound"},
		{"a raise brings its difference", func(s *fakeWorld) {
			s.admit(eu, 50)
			s.edit(100)
		}, 50, "Bound"},
		{"lowering and raising brings nothing", func(s *fakeWorld) {
			s.admit(eu, 50)
			s.edit(6)
			s.edit(60)
		}, 10, "Bound"},
		{"a lower limit counts", func(s *fakeWorld) { s.edit(6) }, 6, "Bound"},
		{"in the region that has it, while another has not", func(s *fakeWorld) {
			s.behind[eu] = true
			s.edit(6)
			s.admit(us, 2)
			s.admit(eu, 30)
		}, 4, "Bound"},
		{"a region that has not heard is held to the old one", func(s *fakeWorld) {
			s.behind[us] = true
			s.edit(6)
		}, 60, "Bound"},
		{"a debt counts while it is owed", func(s *fakeWorld) {
			s.owes[eu] = 7 * quota.Token
			s.admit(eu, 60)
		}, 7, "Bound"},
		{"an excuse is for its region", func(s *fakeWorld) {
			s.excuses[eu] = tolerance.FrozenClock
			s.admit(eu, 20)
		}, 60, "Bound"},
		{"and for its lease at most", func(s *fakeWorld) {
			s.admit(eu, 60)
			s.excuses[us] = tolerance.FrozenClock
		}, 20, "Worst"},
		{"which refills at its own rate", func(s *fakeWorld) {
			s.excuses[us] = tolerance.Hold
			s.admit(us, 20)
			s.now += 9 * quota.Second
		}, 3, "Worst"},
		{"and gains the tokens of a new lease", func(s *fakeWorld) {
			s.excuses[us] = tolerance.NewerThanBackup
			s.admit(us, 20)
			s.Credited(us, ann, 4*quota.Token)
		}, 4, "Worst"},
		{"a region whose excuse ends brings its bucket, and no more", func(s *fakeWorld) {
			s.excuses[eu] = tolerance.FrozenClock
			s.admit(us, 60)
			s.excuses[eu] = nil
		}, 2, "Bound"},
		{"a region that the ledger had forgotten brings nothing", func(s *fakeWorld) {
			s.excuses[eu] = tolerance.Forgotten
			s.admit(us, 60)
			s.excuses[eu] = nil
		}, 0, "Bound"},
		{"a restore refills what is outside the standing shares", func(s *fakeWorld) {
			s.admit(eu, 60)
			s.Restored(func(quota.Key) quota.Tokens { return 54 * quota.Token })
		}, 6, "Bound"},
		{"a region that hears of a lower limit brings its bucket", func(s *fakeWorld) {
			s.behind[eu] = true
			s.edit(6)
			s.admit(us, 5)
			s.behind[eu] = false
		}, 3, "Bound"},
		{"also after a lease of the higher one that no request has met", func(s *fakeWorld) {
			s.edit(6)
			s.admit(us, 5)
			s.behind[eu] = true
			s.Leased(eu, ann)
			s.behind[eu] = false
		}, 3, "Bound"},
		{"what a store is charged for an agent's memory is gone", func(s *fakeWorld) {
			s.Charged(eu, ann, 10*quota.Token)
		}, 50, "Bound"},
		{"but not from the bucket of an excused region", func(s *fakeWorld) {
			s.excuses[eu] = tolerance.FrozenClock
			s.Charged(eu, ann, 10*quota.Token)
		}, 60, "Bound"},
		{"a refund during an overflow is on top of a full bucket, up to what is left of the overflow", func(s *fakeWorld) {
			s.Allow(tolerance.Refund, ann, 9*quota.Token, 0)
			s.overflow = 4 * quota.Token
		}, 64, "Bound"},
		{"and ends with it", func(s *fakeWorld) { s.Allow(tolerance.Refund, ann, 9*quota.Token, 0) }, 60, "Bound"},
		{"a refund", func(s *fakeWorld) {
			s.admit(eu, 60)
			s.GiveBack(eu, ann, 3*quota.Token)
		}, 3, "Bound"},
	} {
		s := newFakeWorld(t, 60)
		tt.story(s)
		s.admit(us, tt.left)
		if s.broken != "" {
			t.Errorf("%s: %s is broken within %d tokens", tt.reason, s.broken, tt.left)
		}
		s.admit(us, 1)
		if s.broken != tt.promise {
			t.Errorf("%s: one more breaks %q, want %s", tt.reason, s.broken, tt.promise)
		}
	}
}

func TestAKeyThatNoRulesHaveCountedIsNotAdmitted(t *testing.T) {
	s := newFakeWorld(t, 60)
	s.Admit(0, "api|guest=eve", quota.Token)
	if s.broken != "Bound" {
		t.Errorf("have %q broken", s.broken)
	}
}

// A request that another region has paid for comes between two that have waited for a paused store.
func TestAPaidRequestDoesNotStopTheRefillOfAPart(t *testing.T) {
	s := newFakeWorld(t, 60)
	part := quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.Second}, Burst: 6 * quota.Token}
	s.now = 12 * quota.Second
	for _, m := range []struct{ second, cost uint64 }{{12, 0}, {10, 6}, {11, 2}} {
		came := quota.Micros(m.second) * quota.Second
		s.AdmitFromMemory(FromMemory{Agent: "eu-1", Key: ann, Cost: quota.Whole(m.cost), Came: came, Part: part})
	}
	if s.broken != "" {
		t.Errorf("have %q broken", s.broken)
	}
}
