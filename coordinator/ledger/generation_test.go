package ledger

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// us has borrowed the shares of eu and ap. When the session of eu ends, its share wakes. It gets no new session until
// us has given that share back, whatever was edited meanwhile.
func TestNoSessionOpensWhileItsShareIsLent(t *testing.T) {
	rule := documents[8]
	for name, again := range map[string][]quota.Source{"the rule stays away": documents[4], "it comes back": rule} {
		t.Run(name, func(t *testing.T) {
			d := foundAt(t, quota.EnforcementVersion, rule)
			for _, lender := range []string{"eu", "ap"} {
				d.must(d.assignment(lender, 0, 0))
				d.must(d.confirmation(lender, 0))
			}
			d.must(d.assignment("us", 80, 0))
			d.must(d.confirmation("us", 0))
			d.must(SetRules{Sources: documents[4]}, AddRegion{Region: "us", Weight: 18})
			d.must(Offer{Region: "us", Version: d.Current().Version})
			d.must(SetRules{Sources: again}, EndSession{Region: "eu", Session: d.session("eu")})
			if err := d.do(OpenSession{Region: "eu", Incarnation: "eu-1"}); !errors.Is(err, ErrOverdrawn) {
				t.Errorf("OpenSession: %v, want ErrOverdrawn", err)
			}
		})
	}
}

func TestASlidingWindowThatComesBackBeginsWithAFullPool(t *testing.T) {
	const first = "api|user=bob##log+1"
	d := foundAt(t, quota.EnforcementVersion, slidings[1])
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
