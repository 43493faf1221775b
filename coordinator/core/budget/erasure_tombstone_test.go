package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func (w *world) eraseIn(domain, entries string) {
	w.post(Command{Erase: &Erase{Selector: Select(domain, customer(entries)), Shards: usage.All, At: began + w.now}})
}

func TestAnErasureSparesDomainsWithSimilarNames(t *testing.T) {
	w := newMillionWorld(t, quota.NewestVersion)
	for id := range 100 {
		w.eraseIn("api-v1", fmt.Sprint("org=", id))
	}
	w.reload()
	for version := range 10 {
		for id := range 100 {
			k := quota.Key(fmt.Sprintf("api-v%d|org=%d", version, id))
			if have := w.books.IsErased(k); have != (version == 1) {
				t.Fatalf("%s is erased: %t", k, have)
			}
		}
	}
}

func TestAnErasureOfVersion11AppliesAfterTheUpgrade(t *testing.T) {
	w := newMillionWorld(t, quota.TeamsVersion)
	w.eraseIn("shop", "user=ann")
	w.upgradeTo(quota.NewestVersion)
	w.reload()
	w.pass(quota.Second)
	w.bookBatch("eu", annsKey, usage.Entry{Key: annsKey, Net: tokens(5), Made: began})
	if w.books.Len() != 0 {
		t.Error("usage from before the erasure has opened an account")
	}
}

func TestAnErasureSurvivesARestoreForAnotherDay(t *testing.T) {
	w := newMillionWorld(t, quota.NewestVersion)
	w.mustAmend(Change{Key: annsKey, Limit: new(tokens(5))})
	w.eraseIn("shop", "user=ann")
	backup := w.backup()
	backup.Tombstones = w.books.Tombstones()
	w.skip(2 * KeepErasures)
	w.restore(backup)
	w.post(backup)
	if kept := w.books.Snapshot().Erasures; len(kept) != 1 || kept[0].Keys != nil {
		t.Fatalf("have %v, want one erasure without keys", kept)
	}
	w.pass(3 * quota.Second)
	w.bookBatch("eu", annsKey, usage.Entry{Key: annsKey, Net: tokens(5), Made: began})
	if w.books.Len() != 0 {
		t.Error("usage from before the erasure has opened an account")
	}
	w.skip(KeepErasures)
	w.pass(3 * quota.Second)
	if kept := w.books.Tombstones(); len(kept) != 0 {
		t.Errorf("the books still have %v", kept)
	}
}
