package ledger

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Each step gives one row of the table in the comment of aftermath.
func TestTheExampleOfAnAftermath(t *testing.T) {
	source, err := os.ReadFile("aftermath.go")
	if err != nil {
		t.Fatal(err)
	}
	comment := strings.Join(strings.Fields(string(source)), " ")
	limit := func(n int) []quota.Source {
		return []quota.Source{{Name: "api.yaml", Text: document(n, "minute", 0.9)}}
	}
	d, bob := foundWith(t, limit(100)), userKey(t, "bob")
	touch := func() { // a lease as large as the share, and its release
		for _, release := range []bool{false, true} {
			op := d.inWindow("us", bob, 0, 0)
			op.Lease, op.Release = d.Draft(bob).Share("us"), release
			d.must(op, d.confirmation2("us"))
		}
	}
	adopt := func() {
		v := d.Current().Version
		d.must(Offer{"ap", v}, Offer{"eu", v}, Offer{"us", v}, Adopted{"ap", v}, Adopted{"eu", v}, Adopted{"us", v})
	}
	for _, step := range []struct {
		name string
		do   func()
	}{
		{"the account opens", touch},
		{"the limit is raised", func() { d.must(SetRules{Sources: limit(200)}) }},
		{"the regions adopt that", adopt},
		{"ten seconds pass", func() { d.now += 10 * quota.Second; touch() }},
		{"they adopt a limit of 100", func() { d.must(SetRules{Sources: limit(100)}); adopt() }},
		{"it is raised again", func() { d.must(SetRules{Sources: limit(200)}) }},
		{"the rule is removed", func() { d.must(SetRules{Sources: documents[4]}) }},
	} {
		step.do()
		a, row := d.Account(bob), step.name
		for _, n := range []quota.Tokens{a.Limit().Burst, a.split.Sum.Burst, a.Level(d.Clock()), d.Overflow(a), a.aftermath.base} {
			row += fmt.Sprintf(" %g", float64(n)/float64(quota.Token))
		}
		row += fmt.Sprintf(" %v %v //", a.aftermath.oldFill.Duration(), max(0, a.aftermath.doubtUntil-d.Clock()).Duration())
		if !strings.Contains(comment, row) {
			t.Errorf("the example has no row %q", row)
		}
	}
}
