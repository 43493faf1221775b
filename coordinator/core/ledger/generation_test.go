package ledger

import (
	"errors"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// us has borrowed the shares of eu and ap. When the session of eu ends, its share wakes. It gets no new session until
// us has given that share back, whatever was edited meanwhile.
func TestNoSessionOpensWhileItsShareIsLent(t *testing.T) {
	rule := documents[8]
	named := strings.Replace(rule[0].Text, "rate_limit:\n", "rate_limits:\n    - name: second\n", 1)
	renamed := []quota.Source{{Name: "api.yaml", Text: named}}
	for name, c := range map[string]struct {
		cluster quota.ClusterVersion
		again   []quota.Source
		want    error
	}{
		"the rule stays away":                 {quota.NewestVersion, documents[4], ErrOverdrawn},
		"it comes back":                       {quota.NewestVersion, rule, ErrOverdrawn},
		"it comes back with a new name":       {quota.NewestVersion, renamed, ErrOverdrawn},
		"it stays away in an older cluster":   {quota.FirstVersion, documents[4], ErrOverdrawn},
		"it has a new name in an older one":   {quota.FirstVersion, renamed, ErrOverdrawn},
		"an old log keeps its faulty meaning": {quota.ScaleVersion, rule, nil}, // see frozen_return.go
	} {
		t.Run(name, func(t *testing.T) {
			d := foundAt(t, c.cluster, rule)
			for _, lender := range []string{"eu", "ap"} {
				d.must(d.assignment(lender, 0, 0))
				d.must(d.confirmation(lender, 0))
			}
			d.must(d.assignment("us", 80, 0))
			d.must(d.confirmation("us", 0))
			d.must(SetRules{Sources: documents[4]}, AddRegion{Region: "us", Weight: 18})
			d.must(Offer{Region: "us", Version: d.Current().Version})
			d.must(SetRules{Sources: c.again}, EndSession{Region: "eu", Session: d.session("eu")})
			if err := d.do(OpenSession{Region: "eu", Incarnation: "eu-1"}); !errors.Is(err, c.want) {
				t.Errorf("OpenSession: %v, want %v", err, c.want)
			}
		})
	}
}

func TestASlidingWindowThatComesBackBeginsWithAFullPool(t *testing.T) {
	const first = "api|user=bob##log+1"
	d := foundAt(t, quota.NewestVersion, slidings[1])
	want := d.Opening(first).Level(d.Clock())
	for _, sources := range [][]quota.Source{documents[4], slidings[1]} {
		d.must(SetRules{Sources: sources})
		for _, r := range d.Regions() {
			d.adopt(r.Name)
		}
	}
	key := d.Current().Rules().InGeneration(first)
	if key == first || d.Opening(first) != nil {
		t.Fatalf("the key %s counts again", first)
	}
	if have := d.Opening(key).Level(d.Clock()); have != want {
		t.Errorf("the pool of %s has %v, want %v", key, have, want)
	}
	restored, err := Restore(d.Snapshot())
	if err != nil || restored.Opening(key) == nil {
		t.Errorf("a snapshot has lost the generation of %s: %v", key, err)
	}
}

// us has all slots that the standing shares leave. The rule goes, and comes back with larger shares at once.
func TestTheOldLeasesOfASlidingWindowLeaveNoPoolNegative(t *testing.T) {
	const key = "api|user=bob##log+1"
	for cluster, want := range map[quota.ClusterVersion]bool{quota.ScaleVersion: true, quota.EnforcementVersion: false} {
		d := foundAt(t, cluster, slidings[0])
		free := d.Opening(key).Level(d.Clock())
		lease := d.Opening(key).Share("us")
		lease.Burst += free
		d.must(Assign{Region: "us", Session: d.session("us"), Key: key, Lease: lease, Credit: free})
		h, _ := d.Account(key).Holding("us")
		d.must(Confirm{Region: "us", Session: d.session("us"), Key: key, Epoch: h.Epoch})
		d.must(SetRules{Sources: documents[4]})
		for _, r := range d.Regions() {
			d.adopt(r.Name)
		}
		d.must(SetRules{Sources: slidings[1]})
		have := d.Opening(d.Current().Rules().InGeneration(key)).Pool().Burst < 0 || d.Account(key).Pool().Burst < 0
		if have != want {
			t.Errorf("at version %d, a pool is negative: %t", cluster, have)
		}
	}
}

func TestARateThatWasRemovedBeforeTheUpgradeComesBackAsANewOne(t *testing.T) {
	d := foundAt(t, quota.ScaleVersion, documents[0])
	d.must(SetRules{Sources: documents[4]}, SetRules{Sources: documents[0]})
	if !d.Current().Generations.IsZero() {
		t.Fatalf("version 6 has the generations %v", d.Current().Generations)
	}
	d.must(SetRules{Sources: documents[4]}, Upgrade{Version: quota.EnforcementVersion}, SetRules{Sources: documents[0]})
	if key := d.Current().Rules().InGeneration("api|user=bob"); rules.GenerationOf(key) == 0 {
		t.Errorf("the key is %s again", key)
	}
}
