package decider

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// awayWorld is a world whose sleeping shares wake after a minute.
func awayWorld(t *testing.T) *world {
	return newWorld(t, fallbackRules, withDefaultTiming)
}

// tell is an answer of the coordinator that names users.
func (w *world) tell(session quota.SessionID, epoch quota.Epoch, more bool, users ...string) {
	s := quota.Asleep{Session: session, Epoch: epoch, More: more}
	for _, u := range users {
		s.Keys = append(s.Keys, key(w, d("user="+u)))
	}
	w.e.Away()
	w.e.SetAsleep(s)
}

// admitted asks for tokens of a user, one at a time, until one is denied.
func (w *world) admitted(user string) int {
	w.t.Helper()
	for n := range 100 {
		if w.decide(1, d("user="+user)).Over {
			return n
		}
	}
	w.t.Fatalf("user %s is admitted without end", user)
	return 0
}

// glimpse is how much of a user is admitted some time after the outage began. What do does
// happens before.
type glimpse struct {
	reason string
	after  time.Duration
	do     func()
	user   string
	want   int
}

// see makes the glimpses in order; each user accrues 10 a second up to 10.
func (w *world) see(all []glimpse) {
	w.t.Helper()
	began := w.now
	for _, g := range all {
		w.now = began + g.after
		if g.do != nil {
			g.do()
		}
		if have := w.admitted(g.user); have != g.want {
			w.t.Errorf("%s, after %v: have %d of %s, want %d", g.reason, g.after, have, g.user, g.want)
		}
	}
}

// lose loses the store with the next request.
func (w *world) lose() {
	w.t.Helper()
	w.fail = enforce.ErrStoreDown
	w.want("the outage begins: empty", true, w.decide(1, d("user=first")))
}

func TestASleepingShareIsNotServedFromMemory(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.see([]glimpse{
		{"nobody has said which sleep", 300 * time.Millisecond, nil, "awake", 0},
		{"it was awake all the time", 500 * time.Millisecond, func() { w.tell(1, 7, false, "asleep") }, "awake", 5},
		{"it sleeps", 10 * time.Second, nil, "asleep", 0},
		{"the last moment", time.Minute - time.Microsecond, nil, "asleep", 0},
		{"it wakes, empty", time.Minute, nil, "asleep", 0},
		{"it accrues from then on", time.Minute + 300*time.Millisecond, nil, "asleep", 3},
		{"to its burst", 2 * time.Minute, nil, "asleep", 10},
	})
}

// Where one agent alone has lost the store, others renew the session, and the share sleeps on.
func TestAShareSleepsAsLongAsTheSessionIsOpen(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	open := func() { w.tell(1, 7, false, "asleep"); w.e.Lost(w.now, 0) }
	w.see([]glimpse{
		{"the session is open", 50 * time.Second, open, "asleep", 0},
		{"it was a moment ago", time.Minute + time.Second, open, "asleep", 0},
		{"it was a minute ago", 2*time.Minute + time.Second, nil, "asleep", 0},
		{"the share has woken", 2*time.Minute + 1300*time.Millisecond, nil, "asleep", 3},
	})
}

// Newer rules can put a share to sleep that was awake. The agent may hear of it only after the session has ended.
func TestASharePutToSleepByNewRulesIsNotServed(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	newer := func() {
		a := w.e.Adoption()
		if err := w.e.SetAhead(w.config(a.Version+1, fallbackRules)); err != nil {
			t.Fatal(err)
		}
	}
	w.see([]glimpse{
		{"none sleeps", time.Second, func() { w.tell(1, 7, false) }, "a", 10},
		{"the rules have come, and the keys not yet", 2 * time.Second, newer, "a", 0},
		{"others still use it", 3 * time.Second, func() { w.tell(0, 0, false, "a") }, "a", 0},
		{"it was awake all the time", 3 * time.Second, nil, "b", 10},
	})
}

// The store answers once while a question is on its way. The answer has only the keys that were not known when it was asked.
func TestAnAnswerOfAnEarlierOutageIsIgnored(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false, "asleep")
	known, _, _ := w.e.Away()
	w.fail = nil
	w.decide(1, d("user=other"))
	w.lose()
	w.see([]glimpse{
		{"nothing has come since", time.Second, func() { w.e.SetAsleep(known) }, "asleep", 0},
		{"it has asked again", 2 * time.Second, func() { w.tell(1, 7, false, "asleep") }, "awake", 10},
	})
}

func TestAShareThatHasNeverSleptIsServedWhileOthersAreOverdrawn(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.see([]glimpse{{"the session has ended", 12 * time.Second, func() { w.tell(0, 0, false, "a") }, "a", 10}})
}

// Without an answer all shares wake when the region's own would.
func TestWithoutTheCoordinatorAllSharesWakeTogether(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.see([]glimpse{
		{"any may sleep", time.Minute, nil, "a", 0},
		{"none does", time.Minute + 100*time.Millisecond, nil, "a", 1},
		{"nor any other", 2 * time.Minute, nil, "b", 10},
	})
}

func TestADenialOfASleepingShareIsHonest(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false, "asleep")
	w.now += time.Second
	dec := w.want("asleep", true, w.decide(1, d("user=asleep")))
	if s := dec.Statuses[0]; !dec.Degraded || s.Reason != enforce.StoreDegraded || s.Source != enforce.FromNobody ||
		s.Retry != time.Second {
		t.Errorf("have %+v, want degraded, from nobody, and no more promised than a guess", s)
	}
	if w.e.Owing() != 0 {
		t.Errorf("%d debts of what was not admitted", w.e.Owing())
	}
}

// The coordinator names many keys in parts, and then only those that came since.
func TestSleepingSharesAreNamedInParts(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.now += time.Second
	for _, tc := range []struct {
		reason string
		tell   func()
		known  quota.Asleep
		awake  []string // of a, b, c and d
	}{
		{"nothing", func() {}, quota.Asleep{}, nil},
		{"a part", func() { w.tell(5, 3, true, "a") }, quota.Asleep{Session: 5, Epoch: 3}, nil},
		{"the rest", func() { w.tell(5, 8, false, "b") }, quota.Asleep{Session: 5, Epoch: 8}, []string{"c", "d"}},
		{"nothing new", func() { w.tell(5, 8, false) }, quota.Asleep{Session: 5, Epoch: 8}, []string{"c", "d"}},
		{"one more", func() { w.tell(5, 9, false, "c") }, quota.Asleep{Session: 5, Epoch: 9}, []string{"d"}},
		{"another session names all again", func() { w.tell(6, 1, false, "d") }, quota.Asleep{Session: 6, Epoch: 1}, []string{"a", "b", "c"}},
	} {
		tc.tell()
		if have, _, ok := w.e.Away(); !ok || have.Session != tc.known.Session || have.Epoch != tc.known.Epoch {
			t.Errorf("%s: have %+v, %v known, want %+v", tc.reason, have, ok, tc.known)
		}
		for _, user := range []string{"a", "b", "c", "d"} {
			// The other rule denies, so that the token stays.
			dec := w.decide(1, d("user="+user), d("deny=x"))
			if have, want := !dec.Statuses[0].Over, slices.Contains(tc.awake, user); have != want {
				t.Errorf("%s: have %s served %v, want %v", tc.reason, user, have, want)
			}
		}
	}
}

// The region's session ends when nobody has renewed it for long enough. Its shares are its own
// again when the others have given back what they used of them. What a share would have
// gained meanwhile was spent there.
func TestSharesWakeEmptyWhenTheSessionIsOver(t *testing.T) {
	for _, tc := range []struct {
		reason string
		before func(w *world)
		awake  int // of a key that did not sleep, right after
	}{
		{"the agent knew which slept", func(w *world) { w.tell(1, 7, false, "asleep") }, 10},
		{"it did not: any may have slept", func(*world) {}, 0},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := awayWorld(t)
			w.lose()
			tc.before(w)
			look := func() { w.e.Lost(w.now, 0) }
			w.see([]glimpse{
				{"others still use it", 11 * time.Second, func() { w.tell(0, 0, false, "asleep"); look() }, "asleep", 0},
				{"they have given it back", 12 * time.Second, func() { w.tell(0, 0, false); look() }, "asleep", 0},
				{"it is served beside it", 12 * time.Second, nil, "awake", tc.awake},
				{"it accrues", 12*time.Second + 400*time.Millisecond, look, "asleep", 4},
				{"it stays awake", 12*time.Second + 700*time.Millisecond, func() { w.tell(0, 0, false); look() }, "asleep", 3},
			})
		})
	}
}

// A region that had heard nothing of the coordinator for a minute when it lost its store had
// all its shares.
func TestARegionThatWasAloneServesAtOnce(t *testing.T) {
	for _, tc := range []struct {
		reason string
		heard  time.Duration // before the store was last read
		read   time.Duration // before the outage
		want   int
	}{
		{"alone for a minute", time.Minute, time.Second, 5},
		{"not yet", time.Minute - time.Microsecond, time.Second, 0},
		{"it may have heard since", time.Hour, viewAge, 0},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := awayWorld(t)
			w.now += tc.heard
			w.e.SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), At: w.now, Agents: 1})
			w.now += tc.read
			w.lose()
			w.see([]glimpse{{tc.reason, 500 * time.Millisecond, nil, "a", tc.want}})
		})
	}
	t.Run("the store has never answered", func(t *testing.T) {
		w := awayWorld(t)
		w.e.SetView(View{})
		w.lose()
		w.see([]glimpse{{"nothing is known", 500 * time.Millisecond, nil, "a", 0}})
	})
}

// An outage is as old as the first poll that failed, also where nobody asks.
func TestAnOutageBeginsThoughNobodyAsks(t *testing.T) {
	for _, tc := range []struct {
		reason string
		polls  []time.Duration // when the store did not answer, before the first request
		want   []glimpse
	}{
		{"no poll: with the first request", nil, []glimpse{
			{"at once", 0, nil, "a", 0}, {"for a minute", time.Minute, nil, "a", 0}, {"then", time.Minute + 100*time.Millisecond, nil, "a", 1},
		}},
		{"only the first poll counts", []time.Duration{50 * time.Second, 20 * time.Second, time.Second}, []glimpse{
			{"at once", 0, nil, "a", 0}, {"for a minute", 10 * time.Second, nil, "a", 0}, {"then", 10*time.Second + 100*time.Millisecond, nil, "a", 1},
		}},
		{"over a minute ago", []time.Duration{2 * time.Minute}, []glimpse{{"at once", 0, nil, "a", 10}}},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := awayWorld(t)
			w.now += 3 * time.Minute
			for _, before := range tc.polls {
				w.e.Lost(w.now-before, 0)
			}
			w.fail = enforce.ErrStoreDown
			w.see(tc.want)
		})
	}
}

// What the coordinator said in one outage is nothing in the next one.
func TestAnotherOutageAsksAnew(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.see([]glimpse{{"awake", 100 * time.Millisecond, nil, "a", 1}})
	w.fail = nil
	w.settle()
	if known, _, ok := w.e.Away(); ok {
		t.Errorf("with the store: still asks, and knows %+v", known)
	}
	w.tell(1, 7, false) // late
	w.lose()
	if known, _, ok := w.e.Away(); !ok || known.Session != 0 || known.Epoch != 0 {
		t.Errorf("in another outage: asks %v, and knows %+v", ok, known)
	}
	w.see([]glimpse{
		{"nobody has said which sleep", 100 * time.Millisecond, nil, "a", 0},
		{"it does", 200 * time.Millisecond, func() { w.tell(1, 8, false, "a") }, "a", 0},
		{"others do not", 200 * time.Millisecond, nil, "b", 2},
	})
}

// A debt that could not be settled outlasts its outage. If the share sleeps in the next one,
// what the key has left in memory is gone.
func TestADebtorsShareWakesEmptyToo(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.now += time.Second
	w.want("one of ten", false, w.decide(1, d("user=a")))
	w.fail = nil
	w.want("the store answers", false, w.decide(1, d("user=b")))
	w.lose()
	w.tell(1, 8, false, "a")
	if err := w.e.Settle(t.Context()); !errors.Is(err, enforce.ErrStoreDown) || w.e.Owing() != 1 {
		t.Fatalf("have %v, %d owing", err, w.e.Owing())
	}
	w.lose()
	w.tell(1, 8, false, "a")
	w.see([]glimpse{
		{"asleep", time.Second, nil, "a", 0},
		{"awake", time.Minute, nil, "a", 0},
		{"it accrues", time.Minute + 100*time.Millisecond, nil, "a", 1},
	})
}

// The others use all that the region has.
func TestAnAgentThatAloneHasLostTheStoreAdmitsNothing(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	open := func() { w.tell(1, 7, false); w.e.Lost(w.now, 0) }
	w.see([]glimpse{
		{"its share, as the others may have lost it, too", 10 * time.Second, open, "a", 10},
		{"a session without renewals would be over", 41 * time.Second, open, "a", 0},
		{"nor any other user", 50 * time.Second, open, "b", 0},
		{"the session is over, so nobody reaches it", 60 * time.Second, func() { w.tell(0, 0, false); w.e.Lost(w.now, 0) }, "b", 0},
		{"its share again, from then on", 61 * time.Second, nil, "b", 10},
	})
	if w.e.IsIsolated(w.now) {
		t.Error("still alone")
	}
}
