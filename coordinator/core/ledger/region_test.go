package ledger

import (
	"errors"
	"strings"
	"testing"
)

func TestARegionThatJoinsLateStartsWithoutTokens(t *testing.T) {
	d := found(t)
	d.must(AddRegion{Region: "sa", Weight: 1}, OpenSession{Region: "sa", Incarnation: "sa-1"})
	if r := d.Region("sa"); r.First != "" || !r.Late {
		t.Errorf("late region: have first %q late %v", r.First, r.Late)
	}
	if err := d.do(RemoveRegion{Region: "sa"}); !errors.Is(err, ErrNotDrained) {
		t.Errorf("removing a region in use: have %v", err)
	}
}

func TestRemoveRegion(t *testing.T) {
	missing := func(d *driver, want string) {
		t.Helper()
		if err := d.do(RemoveRegion{Region: "us"}); !errors.Is(err, ErrNotDrained) || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want that it says %q", err, want)
		}
	}
	d := found(t)
	missing(d, "still holds its share of every limit")
	d.must(DrainRegion{Region: "us"})
	missing(d, "an agent in region us has not yet confirmed")
	d.adopt("us")
	version := d.Current().Version
	d.must(RemoveRegion{Region: "us"})
	d.must(RemoveRegion{Region: "us"})
	if r := d.Region("us"); r == nil || !d.Leaves(r) || d.Current().Version != version+1 {
		t.Fatalf("a region with a session leaves: have %+v", r)
	}
	d.must(EndSession{Region: "us", Session: d.session("us")})
	if d.Region("us") != nil {
		t.Error("the region is there when its session has ended")
	}

	d = found(t)
	d.must(DrainRegion{Region: "us"}, EndSession{Region: "us", Session: d.session("us")})
	missing(d, "is not connected")
	d.must(RemoveRegion{Region: "us", Force: true})
	if d.Region("us") != nil {
		t.Error("the region is there after it was removed by force")
	}

	d = found(t)
	d.must(RemoveRegion{Region: "us", Force: true})
	if r := d.Region("us"); r == nil || !d.Leaves(r) {
		t.Errorf("the others have the shares of a connected region before its session has ended: have %+v", r)
	}
}
