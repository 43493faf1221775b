package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func importOf(plan int) Change {
	return Change{Key: annsCounter, Chosen: tokens(plan), ImportsPlan: true}
}

func TestWhoChoosesThePlan(t *testing.T) {
	type step func(*world)
	imports := func(plan int) step { return func(w *world) { w.postChanges(importOf(plan)) } }
	sets := func(plan int) step {
		return func(w *world) { w.postChanges(Change{Key: annsCounter, Chosen: tokens(plan)}) }
	}
	checks := func(plan int, ago quota.Micros) step {
		return func(w *world) {
			at := w.books.Now() - ago
			w.bookEntry(usage.Entry{Key: annsCounter, Net: tokens(1), Chosen: tokens(plan), Made: at, Latest: at})
		}
	}
	for name, c := range map[string]struct {
		version quota.ClusterVersion
		steps   []step
		want    int
	}{
		"an import":                        {quota.NewestVersion, []step{imports(1000)}, 1000},
		"a corrected import":               {quota.NewestVersion, []step{imports(1000), imports(100)}, 100},
		"a request after an import":        {quota.NewestVersion, []step{imports(1000), checks(100, 0)}, 100},
		"no older request after an import": {quota.NewestVersion, []step{imports(1000), checks(100, 1)}, 1000},
		"no older request after a change":  {quota.NewestVersion, []step{sets(1000), checks(100, 1)}, 1000},
		"an older request, in version 12":  {quota.StrictVersion, []step{sets(1000), checks(100, 1)}, 100},
		"no import after a request":        {quota.NewestVersion, []step{checks(1000, 0), imports(100)}, 1000},
		"no import after a change":         {quota.NewestVersion, []step{sets(1000), imports(100)}, 1000},
		"no import after a request's assent": {
			quota.NewestVersion, []step{imports(1000), checks(1000, 0), imports(100)}, 1000,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newShop(t, c.version, meteredPlans("", ""))
			for _, do := range c.steps {
				do(w)
			}
			w.wantPlan(c.want, c.want)
		})
	}
}

func TestThresholdsWaitWhileThePlanIsAssumed(t *testing.T) {
	denyFree := func(w *world) {
		now := w.books.Now()
		w.books.refuse(usage.Entry{Key: annsCounter, Net: tokens(1), Chosen: tokens(100), Made: now, Latest: now})
		w.books.publish()
	}
	for name, c := range map[string]struct {
		then func(*world)
		want []int64
	}{
		"a request under the small plan": {func(w *world) { w.bookFree(1) }, []int64{100}},
		"a denied request":               {denyFree, []int64{100}},
		"an import of the small plan":    {func(w *world) { w.postChanges(importOf(100)) }, []int64{100}},
		"an import of the large plan":    {func(w *world) { w.postChanges(importOf(1000)) }, nil},
		"a custom limit": {
			func(w *world) { w.postChanges(Change{Key: annsCounter, Limit: new(tokens(300))}) }, []int64{300},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newShop(t, quota.NewestVersion, meteredPlans("", ""))
			w.postChanges(Change{Key: annsCounter, Brought: Brought{Used: tokens(250)}})
			w.wantWarnings()
			c.then(w)
			w.wantWarnings(c.want...)
		})
	}
}

func TestVersion12KeepsNoImportedUsageAndAssumesThePlan(t *testing.T) {
	w := newShop(t, quota.StrictVersion, meteredPlans("", ""))
	w.postChanges(Change{Key: annsCounter, Brought: Brought{Used: tokens(250)}})
	w.wantWarnings(100)
	if have := w.books.Usage(annsCounter).Period().Imported; have != 0 {
		t.Errorf("the period has %v of imported usage", have)
	}
}

func TestImportsAreInTheStateHash(t *testing.T) {
	sums := map[uint64]bool{}
	for _, a := range []account{
		{customer: &Customer{}, period: Running{Calendar: noCalendar}},
		{customer: &Customer{PlanImported: true}, period: Running{Calendar: noCalendar}},
		{customer: &Customer{}, period: Running{Period: Period{Imported: 1}, Calendar: noCalendar}},
	} {
		sums[a.digest(annsCounter)] = true
	}
	sums[Event{}.digest()] = true
	sums[Event{Period: Period{Imported: 1}}.digest()] = true
	if len(sums) != 5 {
		t.Errorf("5 states have %d digests", len(sums))
	}
}
