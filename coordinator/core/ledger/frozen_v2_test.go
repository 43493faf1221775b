package ledger

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAnUpgradeBooksWhatThePoolsLack(t *testing.T) {
	const day = 24 * 3600 * quota.Second
	d := foundAt(t, quota.FirstVersion, []quota.Source{{Name: "api.yaml", Text: document(1000, "day", 0.3)}})
	bob := userKey(t, "bob")
	// The region gets a lease with all its tokens, spends some, and gives the lease back with the others.
	spend := func(k quota.Key, lease, back uint64) {
		t.Helper()
		a := Assign{Region: "eu", Session: d.session("eu"), Key: k, Lease: quota.Capacity{Rate: quota.Rate{Per: day}, Burst: quota.Whole(lease)}}
		a.Credit = a.Lease.Burst - d.Opening(k).Share("eu").Burst
		for _, surrendered := range []uint64{0, back} {
			d.must(a)
			h, _ := d.Account(k).Holding("eu")
			d.must(Confirm{Region: "eu", Session: a.Session, Key: k, Epoch: h.Epoch, Surrendered: quota.Whole(surrendered)})
			a = Assign{Region: "eu", Session: a.Session, Key: k, Prev: h.Epoch, Release: true}
		}
	}
	override := func(text string) quota.Key {
		o, err := rules.ParseOverride(text)
		if err != nil {
			t.Fatal(err)
		}
		_, _, k := d.Current().Rules().Overridden("api", []rules.Entry{{Key: "user", Value: "bob"}}, o)
		return k
	}
	spend(bob, 600, 200)
	spend(userKey(t, "ann"), 600, 500)
	spend(override("50/day"), 30, 10)
	spend(override("80/day"), 30, 25)
	d.must(Upgrade{Version: quota.BudgetVersion})
	// the first time refills nothing
	d.must(Upgrade{Version: quota.BudgetVersion}, Post{budget.Command{Now: 20_000 * day}})

	if u := d.Books().Usage(bob); u.Used != quota.Whole(300) || d.Books().Len() != 2 {
		t.Errorf("have %+v in %d accounts", u, d.Books().Len())
	}
	if u := d.Books().Usage(bob + "##budget+86400"); u.Used != quota.Whole(25) || u.Limit != quota.Whole(80) {
		t.Errorf("the overrides: have %+v", u)
	}
}
