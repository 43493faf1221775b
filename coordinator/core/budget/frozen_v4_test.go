package budget

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARestoreOfVersion4MarksItsPeriodsAfterTheUpgrade(t *testing.T) {
	w := newWorldAt(t, quota.CustomerVersion, 1, limit(1000, "day", "algorithm: fixed_window"), "eu")
	w.pass(quota.Second)
	w.site("eu").spend(40, 40, user("ann"))
	w.pass(2 * quota.Second)
	backup := w.backup()
	for i := range backup.Windows { // a leader of version 4 named no earlier window
		backup.Windows[i].Earlier = 0
	}
	w.pass(5 * quota.Second)
	backup.Absences = Restoration(backup.Now, began+w.now)
	if backup.Needs() > quota.CustomerVersion {
		t.Fatalf("the backup needs version %d", backup.Needs())
	}
	w.restore(backup)
	w.pass(quota.Second)
	w.upgradeTo(quota.NewestVersion)
	w.skip(day)
	u := w.books.Usage("shop|user=ann")
	if closed := u.Customer.Closed; len(closed) != 1 || !closed[0].Shortened || u.Period().Shortened {
		t.Errorf("have %+v and %+v", closed, u.Period())
	}
}

func TestRandomCompaniesAtVersion4(t *testing.T) {
	randomCompanies(t, quota.CustomerVersion, *worlds/6)
}

// The stories in testdata/frozen begin at version 4. The others named here are the same as at the newest version.
func TestStoriesAtVersion4(t *testing.T) {
	for _, name := range []string{"frozen/*", "edits", "version14/faults", "first_round", "plans", "prepaid"} {
		playStories(t, quota.CustomerVersion, "testdata/"+name+".txt")
	}
}

func TestRandomWorldsAtVersion4(t *testing.T) { randomWorlds(t, quota.CustomerVersion, *worlds/4) }

func TestATakeBackAboveTheBalanceIsRefusedAtVersion4(t *testing.T) {
	w := newWorldAt(t, quota.CustomerVersion, 1, limit(100, "day", ""), "eu")
	if err := w.amend(Change{Key: "shop|user=a", ID: "x", TopUp: tokens(1)}); err != nil {
		t.Fatal(err)
	}
	if err := w.amend(Change{Key: "shop|user=a", ID: "y", TopUp: -tokens(2)}); !errors.Is(err, ErrBalance) {
		t.Errorf("have %v, want %v", err, ErrBalance)
	}
}
