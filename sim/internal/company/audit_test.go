package company

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestARestoredAuditKnowsTheCounterThatWasNames(t *testing.T) {
	var a audit
	a.begin(ruleSet{counter: "calls-8", was: "calls"})
	if owner := a.owners["firm|customer=meg##counter+calls"]; owner != "meg" {
		t.Errorf("charges to the former counter belong to %q, want meg", owner)
	}
}

// bareLog is a cluster that is only a ledger, and a report that has only violations.
type bareLog struct {
	Cluster
	Clock
	ledger *ledger.Ledger
	broken []string
}

func (b *bareLog) Ledger() *ledger.Ledger { return b.ledger }
func (b *bareLog) Now() quota.Micros      { return 0 }

func (b *bareLog) Violate(promise, format string, args ...any) {
	b.broken = append(b.broken, promise+": "+fmt.Sprintf(format, args...))
}

func (*bareLog) ReportKnown(tolerance.Finding, string, ...any) {}
func (*bareLog) Count(string)                                  {}
func (*bareLog) NotePlan(quota.Key, quota.Tokens)              {}
func (*bareLog) Trace(string, ...any)                          {}
func (*bareLog) IsTracing() bool                               { return false }
func (*bareLog) IsTraced(quota.Key) bool                       { return false }
