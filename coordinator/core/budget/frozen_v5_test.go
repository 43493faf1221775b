package budget

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAccountsThatCatchUpEndAsIfAnEditHadVisitedThem(t *testing.T) {
	lags := 0
	for seed := range uint64(40) {
		tw := &twins{t: t, rand: rand.New(rand.NewPCG(seed, 2))}
		tw.eager = newWorldAt(t, quota.InvoiceVersion, seed, withCalendars(plans[0]), "eu")
		tw.lazy = newWorldAt(t, quota.ScaleVersion, seed, withCalendars(plans[0]), "eu")
		for range 12 {
			tw.pass(quota.Micros(tw.rand.IntN(20*24)) * hour)
			for range 30 {
				tw.charge(tw.lazy.cfg.Rules)
			}
			tw.topUp()
			edition := tw.lazy.books.edition
			tw.edit(withCalendars(plans[tw.rand.IntN(len(plans))]))
			if tw.lazy.books.edition != edition {
				lags++
			}
			for _, a := range slices.Concat(tw.eager.books.Accounts(), tw.lazy.books.Accounts()) {
				tw.compare(a.Key)
			}
		}
	}
	if lags < 100 {
		t.Errorf("only %d edits have left accounts behind", lags)
	}
}

func TestRandomCompaniesAtVersion5(t *testing.T) { randomCompanies(t, quota.InvoiceVersion, *worlds/6) }

func TestStoriesAtVersion5(t *testing.T) {
	for _, name := range []string{"moves", "version14/periods"} {
		playStories(t, quota.InvoiceVersion, "testdata/"+name+".txt")
	}
}

func TestAnEditThatLowersNothingVisitsNoAccountAtVersion5(t *testing.T) {
	checkVisits(t, quota.InvoiceVersion)
}

func TestAnUnavailableRegionBringsNoErasedNameBackAtVersion5(t *testing.T) {
	eraseDuringAPartition(t, quota.InvoiceVersion)
}
