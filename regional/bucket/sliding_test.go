package bucket

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// slots is a standing share of a sliding window of a minute, all of it known to be
// free.
func places(n uint64) Standing {
	return Standing{Capacity: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: quota.Whole(n)}, Base: quota.Whole(n), Sliding: true}
}

// newSliding returns a store with a live session 1.
func newSliding(t testing.TB) *Store {
	s := NewStore(60 * quota.Second)
	s.Incarnate(start, "one")
	if err := s.Renew(start, "one", 1, start+3600*quota.Second, start+3600*quota.Second); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *Store) ask(now quota.Micros, cost uint64, st Standing) (bool, Verdict) {
	ok, v := s.Take(now, []Ask{{Key: "k", Cost: quota.Whole(cost), Standing: st}})
	return ok, v[0]
}

// lease applies a lease of n that brings all slots beyond the share.
func (s *Store) lease(t testing.TB, now quota.Micros, epoch quota.Epoch, n uint64, release bool, st Standing) (inUse quota.Tokens) {
	t.Helper()
	a := quota.Assignment{Key: "k", Session: 1, Epoch: epoch, Release: release, Lease: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: quota.Whole(n)}}
	a.Credit = max(0, a.Lease.Burst-st.Burst)
	answer, err := s.Apply(now, "one", ApplyAsk{Assignment: a, Standing: st})
	if err != nil {
		t.Fatal(err)
	}
	again, err := s.Apply(now, "one", ApplyAsk{Assignment: a, Standing: st})
	if err != nil || again != answer {
		t.Errorf("a repeat: have %+v, %v, want %+v", again, err, answer)
	}
	return answer.InUse
}

func TestALeaseKeepsTheSlotsInUse(t *testing.T) {
	s, st := newSliding(t), places(2)
	s.lease(t, start, 1, 10, false, st)
	if ok, v := s.ask(start, 7, st); !ok || v.Level != quota.Whole(3) || v.Holding != OnLease {
		t.Fatalf("have %v %+v", ok, v)
	}
	if have := s.lease(t, start+quota.Second, 2, 4, false, st); have != quota.Whole(7) {
		t.Errorf("7 of 10 are in use: have %v", have)
	}
	if ok, v := s.ask(start+quota.Second, 1, st); ok || v.Level != -quota.Whole(3) || v.Capacity.Burst != quota.Whole(4) || v.Retry != 59*quota.Second {
		t.Errorf("it admits by the new lease: have %v %+v", ok, v)
	}
	if have := s.lease(t, start+2*quota.Second, 4, 2, true, st); have != quota.Whole(7) {
		t.Errorf("none has left the window: %v are in use", have)
	}
	if rec, _ := s.Read("k"); rec.Released || !rec.Leaving || rec.Lease.Burst != quota.Whole(2) {
		t.Errorf("a lease that is in use is not released: have %+v", rec)
	}
	if have := s.lease(t, start+minute, 5, 2, true, st); have != 0 {
		t.Errorf("all have left the window: %v are in use", have)
	}
	if ok, v := s.ask(start+minute, 2, st); !ok || v.Holding != OnStanding {
		t.Errorf("on the share: have %v %+v", ok, v)
	}
}

// A release that had to leave a lease may have ended it for the ledger, where the share
// has shrunk since the ledger knew what is in use (seed 14144). So the region admits by
// no more than its share from then on, and by no more than it was told where that grows.
func TestAnOldChargeFreesItsSlotsSooner(t *testing.T) {
	s, st := newSliding(t), places(20)
	now := start + 2*minute
	s.ask(now, 1, st)
	var charges []Charge
	for _, age := range []quota.Micros{20, 40, 0, 60, 40} {
		charges = append(charges, Charge{Key: "k", Tokens: quota.Whole(2), Standing: st, Age: age * quota.Second})
	}
	if err := s.Charge(now, "one", charges); err != nil {
		t.Fatal(err)
	}
	want := Log{{now - 40*quota.Second, quota.Whole(4)}, {now - 20*quota.Second, quota.Whole(2)}, {now, quota.Whole(3)}}
	if have := s.Log("k"); !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestWhatAReleaseLeavesAdmitsByTheShare(t *testing.T) {
	for _, c := range []struct {
		release bool
		share   uint64 // from then on
		want    uint64 // that it admits by
	}{{true, 3, 3}, {true, 9, 4}, {true, 0, 0}, {false, 3, 4}} {
		s := newSliding(t)
		s.lease(t, start, 1, 10, false, places(4))
		if ok, _ := s.ask(start, 8, places(4)); !ok {
			t.Fatal("8 of 10 are not admitted")
		}
		if have := s.lease(t, start+quota.Second, 2, 4, c.release, places(4)); have != quota.Whole(8) {
			t.Errorf("%+v: %v are in use, want 8", c, have)
		}
		if _, v := s.ask(start+minute, 0, places(c.share)); v.Level != quota.Whole(c.want) {
			t.Errorf("%+v: a window later it has %v", c, v.Level)
		}
	}
}

// The same slots are in use whatever the region runs on.
func TestASessionThatEndsFreesNothing(t *testing.T) {
	s, st := newSliding(t), places(2)
	s.lease(t, start, 1, 10, false, st)
	s.ask(start, 7, st)
	s.Drop(1)
	if ok, v := s.ask(start+quota.Second, 1, st); ok || v.Holding != OnStanding || v.Level != -quota.Whole(5) {
		t.Errorf("on the share: have %v %+v", ok, v)
	}
	if err := s.Renew(start, "one", 2, start+3600*quota.Second, start+3600*quota.Second); err != nil {
		t.Fatal(err)
	}
	a := quota.Assignment{Key: "k", Session: 2, Epoch: 1, Lease: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: quota.Whole(8)}}
	if _, err := s.Apply(start+quota.Second, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
		t.Fatal(err)
	}
	if ok, _ := s.ask(start+quota.Second, 2, st); ok {
		t.Error("a new lease of 8 has 2 beside the 7 that are occupied")
	}
}

// What nothing is known of counts as in use for a window, and a lease that comes
// meanwhile remembers it.
func TestALostLogCountsAsOccupied(t *testing.T) {
	for _, first := range []string{"take", "lease", "charge"} {
		s, st := newSliding(t), places(4)
		st.Base, st.Since = quota.Whole(1), start
		switch first {
		case "take":
			s.ask(start+quota.Second, 1, st)
		case "lease":
			s.lease(t, start+quota.Second, 1, 6, false, st)
			s.ask(start+quota.Second, 3, st)
		case "charge":
			if err := s.Charge(start+quota.Second, "one", []Charge{{Key: "k", Tokens: quota.Token, Standing: st}}); err != nil {
				t.Fatal(err)
			}
		}
		known := st
		known.Base, known.Since = st.Burst, 0 // what an agent says that has no need to know
		if ok, v := s.ask(start+minute-1, 1, known); ok || v.Level != 0 {
			t.Errorf("%s first: have %v %+v a moment before", first, ok, v)
		}
		if ok, _ := s.ask(start+minute, 3, known); !ok {
			t.Errorf("%s first: nothing is free a window after the loss", first)
		}
	}
}

// A region had 6 slots when it lost its store, and adopted a share of 4 then. So a lease of 6 brings
// no slots, and all 6 may be in use.
func TestALeaseBringsNoPlacesThatMayBeInUse(t *testing.T) {
	s, st := newSliding(t), places(4)
	st.Base, st.Since = 0, start
	a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: quota.Whole(6)}}
	if _, err := s.Apply(start+quota.Second, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
		t.Fatal(err)
	}
	if ok, v := s.ask(start+quota.Second, 1, st); ok {
		t.Errorf("have %+v", v)
	}
	if ok, v := s.ask(start+2*minute, 6, st); !ok {
		t.Errorf("when all is over: have %+v", v)
	}
}

func TestALeaseIsAppliedByTheConfigurationInForce(t *testing.T) {
	s := newSliding(t)
	if err := s.Adopt(start, "one", 7, []byte("seven")); err != nil {
		t.Fatal(err)
	}
	st := places(4)
	for _, tt := range []struct {
		config uint64
		want   error
	}{{6, ErrOldConfig}, {8, ErrOldConfig}, {7, nil}} {
		st.Config = tt.config
		a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: quota.Whole(5)}}
		if _, err := s.Apply(start, "one", ApplyAsk{Assignment: a, Standing: st}); !errors.Is(err, tt.want) {
			t.Errorf("configuration %d: have %v, want %v", tt.config, err, tt.want)
		}
	}
}

// No window has more than the limit, and a slot is free a 64th of the window after it could
// be, or earlier. Whoever waits as long as the denial says is admitted.
func TestNoWindowHasMoreThanItsLimit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		length := quota.Micros(rapid.OneOf(rapid.Int64Range(1, 5000), rapid.Int64Range(1, int64(day))).Draw(t, "window"))
		s, st := NewStore(60*quota.Second), places(10)
		st.Rate.Per = length
		s.Incarnate(start, "one")
		var admitted []Entry
		now := start
		for range rapid.IntRange(1, 200).Draw(t, "asks") {
			now += quota.Micros(rapid.Int64Range(0, int64(length)/10+1).Draw(t, "wait"))
			cost := rapid.Uint64Range(1, 6).Draw(t, "cost")
			inside := func(length quota.Micros) (sum quota.Tokens) {
				for _, e := range admitted {
					if e.At > now-length {
						sum += e.Cost
					}
				}
				return sum + quota.Whole(cost)
			}
			retry := s.Clone()
			ok, v := s.ask(now, cost, st)
			switch {
			case ok && inside(length) > st.Burst:
				t.Fatalf("%v in one window", inside(length))
			case ok:
				admitted = append(admitted, Entry{now, quota.Whole(cost)})
			case inside(length+length/parts+1) <= st.Burst:
				t.Fatalf("%d is denied beside %v", cost, admitted)
			default:
				if ok, _ := retry.ask(now+v.Retry, cost, st); !ok {
					t.Fatalf("%d is denied again after %v", cost, v.Retry.Duration())
				}
			}
			if n := len(s.Log("k")); n > parts+1 {
				t.Fatalf("the log has %d entries", n)
			}
		}
	})
}
