package company

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestTheCopyOfAReservationCountsAsARequest(t *testing.T) {
	for name, c := range map[string]struct {
		entry usage.Entry
		added []usage.Entry
	}{
		"the copy of a hold": {
			usage.Entry{Key: "k", Net: 5, Chosen: 48, Plan: 1, Made: 10, Latest: 10, Until: 90},
			[]usage.Entry{{Key: "k", Chosen: 48, Plan: 1, Made: 10, Latest: 10}},
		},
		"the copy of a release is no new request": {
			usage.Entry{Key: "k", Net: -5, Chosen: 48, Plan: 1, Made: 10, Until: 90},
			[]usage.Entry{{Key: "k", Chosen: 48, Plan: 1, Made: 10}},
		},
		"a hold from a store": {entry: usage.Entry{Key: "k", Net: 5, Made: 10, Until: 90}},
		"a charge":            {entry: usage.Entry{Key: "k", Net: 5, Chosen: 48, Plan: 1, Made: 10, Latest: 10}},
	} {
		want := append([]usage.Entry{c.entry}, c.added...)
		if have := withRequestsOfHolds([]usage.Entry{c.entry}); !slices.Equal(have, want) {
			t.Errorf("%s: have %+v, want %+v", name, have, want)
		}
	}
}
