package bucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// window is the bucket of a month of 100 tokens in a region with a standing share of 5.
func window(t *testing.T) (*Store, Standing) {
	t.Helper()
	s := NewStore(minute)
	s.Incarnate(0, "one")
	if err := s.Renew(0, "one", 1, minute, minute); err != nil {
		t.Fatal(err)
	}
	return s, Standing{Capacity: quota.Capacity{Burst: 5 * quota.Token}, Base: 5 * quota.Token, Lasts: 30 * 24 * 60 * minute}
}

// level takes cost and returns what is left then.
func level(s *Store, now quota.Micros, st Standing, cost quota.Tokens) quota.Tokens {
	_, v := s.Take(now, []Ask{{Key: "k", Cost: cost, Standing: st}})
	return v[0].Level
}

// No other region can have the tokens that a region holds of a window. So it keeps them when its session ends. And if
// it gave up those of its standing share, it has none.
func TestARegionKeepsWhatItHasOfAWindow(t *testing.T) {
	for _, tt := range []struct{ lease, credit, surrendered quota.Tokens }{{50, 45, 0}, {1, 0, 4}} {
		s, st := window(t)
		a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Burst: tt.lease * quota.Token}, Credit: tt.credit * quota.Token}
		answer, err := s.Apply(1, "one", ApplyAsk{Assignment: a, Standing: st})
		if err != nil || answer.Surrendered != tt.surrendered*quota.Token {
			t.Fatalf("a lease of %d: have %+v, %v", tt.lease, answer, err)
		}
		if have := level(s, 10*minute, st, 0); have != tt.lease*quota.Token {
			t.Errorf("without a session there are %v of %d", have, tt.lease)
		}
		if err := s.Renew(10*minute, "one", 2, 11*minute, 11*minute); err != nil {
			t.Fatal(err)
		}
		if have := level(s, 10*minute, st, quota.Token); have != (tt.lease-1)*quota.Token {
			t.Errorf("in the next session there are %v of %d, and one was taken", have, tt.lease)
		}
	}
}

func TestALeaseIsWithheldBeyondTheShareUntilTheNextSession(t *testing.T) {
	s, st := window(t)
	lease := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Credit: 45 * quota.Token}
	lease.Lease.Burst = 50 * quota.Token
	if _, err := s.Apply(1, "one", ApplyAsk{Assignment: lease, Standing: st}); err != nil {
		t.Fatal(err)
	}
	take := func(now quota.Micros, cost quota.Tokens) Verdict {
		_, v := s.Take(now, []Ask{{Key: "k", Cost: cost * quota.Token, Standing: st, Mode: ModeShareOnly}})
		return v[0]
	}
	if v := take(2, 2); v.Level != 48*quota.Token {
		t.Errorf("in the session: have %v, want 48", v.Level)
	}
	if take(10*minute, 4).Admitted || !take(10*minute, 3).Admitted {
		t.Error("without a session, 3 of the share of 5 must be left")
	}
	if err := s.Renew(10*minute, "one", 2, 11*minute, 11*minute); err != nil {
		t.Fatal(err)
	}
	if v := take(10*minute, 0); v.Level != 45*quota.Token {
		t.Errorf("in the next session: have %v, want 45", v.Level)
	}
}

// What was spent of an earlier window, or in another region, cannot be given back here: the others would have it, too.
func TestRefundsOfAWindow(t *testing.T) {
	s, st := window(t)
	if have := level(s, 1, st, -4*quota.Token); have != 5*quota.Token {
		t.Errorf("nothing was spent: have %v, want 5", have)
	}
	a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Burst: 60 * quota.Token}, Credit: 55 * quota.Token}
	if _, err := s.Apply(1, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
		t.Fatal(err)
	}
	level(s, 2, st, 50*quota.Token)
	a.Epoch, a.Lease.Burst, a.Credit = 2, 3*quota.Token, 0
	if _, err := s.Apply(3, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []quota.Tokens{43, 53, 53} {
		if have := level(s, 4, st, -40*quota.Token); have != want*quota.Token {
			t.Errorf("50 were spent, and 40 are given back three times: have %v, want %d", have, want)
		}
	}
}

// Coordinators that begin anew give the whole limit to the regions again, so a region has only its standing share of
// what it had, also between their sessions.
func TestAForgottenLeaseOfAWindow(t *testing.T) {
	s, st := window(t)
	a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Burst: 60 * quota.Token}, Credit: 55 * quota.Token}
	if _, err := s.Apply(1, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		session quota.SessionID
		want    quota.Tokens
	}{{2, 60}, {quota.FirstSession(1), 5}} {
		if err := s.Renew(2, "one", tt.session, minute, minute); err != nil {
			t.Fatal(err)
		}
		if have := level(s, 3, st, 0); have != tt.want*quota.Token {
			t.Errorf("in session %d: have %v, want %d", tt.session, have, tt.want)
		}
		s.Drop(tt.session)
		if have := level(s, 3, st, 0); have != tt.want*quota.Token {
			t.Errorf("after session %d: have %v, want %d", tt.session, have, tt.want)
		}
	}
}

// A region has released its lease, and then gets back what it had spent. Nobody else has that. But coordinators that begin
// anew give it out again.
func TestRefundsAfterTheReleaseOfAWindow(t *testing.T) {
	for _, tt := range []struct {
		share   quota.Tokens
		session quota.SessionID
		want    quota.Tokens
	}{{5, 2, 45}, {6, 2, 45}, {4, 2, 4}, {5, quota.FirstSession(1), 5}} {
		s, st := window(t)
		a := quota.Assignment{Key: "k", Session: 1, Epoch: 1, Lease: quota.Capacity{Burst: 60 * quota.Token}, Credit: 55 * quota.Token}
		release := quota.Assignment{Key: "k", Session: 1, Epoch: 2, Lease: st.Capacity, Release: true}
		for _, a := range []quota.Assignment{a, release} {
			if _, err := s.Apply(1, "one", ApplyAsk{Assignment: a, Standing: st}); err != nil {
				t.Fatal(err)
			}
			if a.Epoch == 1 {
				level(s, 2, st, 50*quota.Token)
			}
		}
		level(s, 3, st, -40*quota.Token)
		if err := s.Renew(4, "one", tt.session, minute, minute); err != nil {
			t.Fatal(err)
		}
		st.Burst = tt.share * quota.Token
		if have := level(s, 5, st, 0); have != tt.want*quota.Token {
			t.Errorf("with a share of %d, in session %d: have %v, want %d", tt.share, tt.session, have, tt.want)
		}
	}
}
