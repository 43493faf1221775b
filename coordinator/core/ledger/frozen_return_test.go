package ledger

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A rule is removed, and comes back while a region still has a lease of before. The shares of the others
// begin full, so they have to wait until there is room for them.
func TestARuleThatComesBackWaitsForAnOldLease(t *testing.T) {
	d := foundAt(t, quota.ScaleVersion, documents[0])
	d.must(d.assignment("us", 94, 0), d.confirmation2("us"))
	for _, document := range []int{4, 8} {
		d.must(SetRules{Sources: documents[document]})
		if document == 4 {
			d.adopt("ap")
			d.adopt("eu")
			d.adopt("us")
		}
	}
	offer := Offer{Region: "eu", Version: d.Current().Version}
	if err := d.do(offer); !errors.Is(err, ErrNoRoom) {
		t.Errorf("have %v, want %v", err, ErrNoRoom)
	}
	d.must(d.assignment("us", 30, 0), d.confirmation2("us"), offer)
}

// What shares of one kind of window may have used says nothing of those of another.
func TestUnseenKeysOfEachWayToCount(t *testing.T) {
	s := newSlotsAt(t, quota.ScaleVersion)
	s.must(s.lease("us", 4, 1)) // bob is known, and has nothing in use
	s.must(s.confirmed("us", 0))
	release := s.lease("us", 0, 0)
	release.Release = true
	s.must(release)
	s.must(s.confirmed("us", 3))
	edit := func(to []quota.Source) {
		s.must(SetRules{Sources: to})
		for _, r := range []string{"ap", "eu", "us"} {
			s.adopt(r)
		}
	}
	edit(slidings[1]) // shares of 20
	edit(slidings[0]) // of 3
	log, fixed := userKey(t, "ann")+"##log+1", quota.Key("api|user=ann##420+60")
	want := func(what string, k quota.Key, level uint64) {
		t.Helper()
		if have := s.Opening(k).Level(s.Clock()); have != quota.Whole(level) {
			t.Errorf("%s: an unseen key opens with %v, want %d", what, have, level)
		}
	}
	want("the shares of the log have shrunk", log, 40)
	edit(documents[5]) // fixed windows, shares of 10
	want("fixed windows have not", fixed, 70)
	edit(documents[6]) // of 3
	want("now they have", fixed, 70)
	edit(slidings[0])
	want("the log still has, and it gives three new shares", log, 31)
	if have := s.Account(s.key).Level(s.Clock()); have != quota.Whole(31) {
		t.Errorf("a key that was seen has %v, want what an unseen one has", have)
	}
	s.tick(quota.Second + quota.Second/50)
	want("for a window", log, 91)
	edit(documents[6])
	want("theirs is longer", fixed, 70)
	s.tick(beginsAfter(minute))
	want("and over at once", fixed, 91)
}

// Before rates have generations, the unseen keys of a sliding window that has come back may owe slots: see
// frozen_return.go.
func TestAnyHistoryOfTheFirstVersionKeepsTheInvariants(t *testing.T) {
	anyHistory(t, quota.FirstVersion)
}
