package coordinatorbench_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
)

// adoptionsPerEntry is how many regions confirm an edit within one commit.
const adoptionsPerEntry = 3

// BenchmarkCostOfARollout edits one line among strict rate limits, and a tenth as many budgets.
func BenchmarkCostOfARollout(b *testing.B) {
	for _, tt := range []struct{ regions, rates int }{{3, 2000}, {30, 2000}, {30, 20_000}} {
		b.Run(fmt.Sprintf("regions=%d/rates=%d", tt.regions, tt.rates), func(b *testing.B) {
			size := ruleSize{rates: tt.rates, budgets: tt.rates / 10}
			c := newCore(tt.regions, size.sources(0))
			var millis float64
			for b.Loop() {
				millis += c.editMillis(size, c.regions)
			}
			if c.err != nil {
				b.Fatal(c.err)
			}
			b.ReportMetric(millis/float64(b.N), "CPU-ms")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// editMillis raises one rate limit by 1, and has some regions adopt that.
func (c *core) editMillis(size ruleSize, regions []string) float64 {
	before := c.ledger.Current().RulesVersion
	sources := size.sources(int(before))
	millis := cpuMillis(func() {
		c.commit(ledger.SetRules{Sources: sources})
		c.rollOut(regions, adoptionsPerEntry)
	})
	if c.ledger.Current().RulesVersion == before {
		c.fail(errors.New("the edit has changed nothing"))
	}
	return millis
}
