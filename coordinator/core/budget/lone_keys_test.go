package budget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const loneKey = quota.Key("shop|user=ann")

// withOwnRule returns a document with a general limit, and another one for ann.
func withOwnRule(general, own int, standingShare float64) string {
	const rule = "{key: user, %srate_limit: {unit: day, requests_per_unit: %d, " +
		"quota: {algorithm: fixed_window, standing_share: %v}}}"
	return fmt.Sprintf("{domain: shop, descriptors: ["+rule+", "+rule+"]}",
		"", general, 0.3, "value: ann, ", own, standingShare)
}

// spendWithoutRounds returns what all regions admit of ann before their next batches.
func (w *world) spendWithoutRounds() (admitted int) {
	for _, s := range w.sites {
		for s.take(w.check(1, user("ann"))).Fits {
			admitted++
		}
	}
	return admitted
}

// Ann is idle under a rule of her own. One edit then removes that rule, and lowers the general one to 10.
func TestALoneKeyNeverGetsTheGeneralDefault(t *testing.T) {
	regions := []string{"ap", "eu", "sa", "us"}
	for name, prepare := range map[string]func(t *testing.T) *world{
		"one general default exceeds her limit": func(t *testing.T) *world {
			return newWorld(t, 1, withOwnRule(3000, 27, 0.3), regions...)
		},
		"only their sum does": func(t *testing.T) *world {
			return newWorld(t, 1, withOwnRule(200, 27, 0.3), regions...)
		},
		"her rule is added later, and has no default": func(t *testing.T) *world {
			w := newWorld(t, 1, limit(200, "day", "algorithm: fixed_window, standing_share: 0.3"), regions...)
			w.pass(10 * quota.Second)
			w.edit(withOwnRule(200, 27, 0))
			return w
		},
		"her rule is from cluster version 16": func(t *testing.T) *world {
			w := newWorldAt(t, quota.SettlementVersion, 1, withOwnRule(3000, 27, 0.3), regions...)
			w.pass(10 * quota.Second)
			w.upgradeTo(quota.NewestVersion)
			return w
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := prepare(t)
			w.pass(10 * quota.Second)
			w.skip(hour)
			w.pass(10 * quota.Second)
			w.edit(limit(10, "day", "algorithm: fixed_window"))
			if have := w.spendWithoutRounds(); have > 27 {
				t.Errorf("%d are admitted, under limits of 27 and 10", have)
			}
		})
	}
}

func TestALoneKeyWithAPerKeyAllowanceGetsItsWholeLimit(t *testing.T) {
	w := newWorld(t, 1, withOwnRule(3000, 100, 0.3), "eu", "us")
	w.pass(10 * quota.Second)
	if !w.site("us").take(w.check(15, user("ann"))).Fits {
		t.Error("her standing share has to wait for the leader")
	}
	if have := w.site("eu").spend(100, 1, user("ann")); have != 85 {
		t.Errorf("have admitted %d more, want 85", have)
	}
}

func TestTheBooksAssertTheAllowancesOfLoneKeys(t *testing.T) {
	w := newWorld(t, 1, withOwnRule(200, 100, 0.3), "eu")
	w.pass(10 * quota.Second)
	w.books.regions[0].lines[usage.ShardOf(loneKey)].perKey.set(w.books.placeOf(loneKey), usage.None)
	if err := w.brokenAfter(1); !strings.Contains(fmt.Sprint(err), "lacks a per-key allowance") {
		t.Errorf("have %v", err)
	}
}
