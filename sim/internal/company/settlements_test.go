package company

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// strandedRegion has one agent, which finds no rule for any request.
type strandedRegion struct{ Region }

func (strandedRegion) Name() string              { return "eu" }
func (strandedRegion) AnyAgent(*rand.Rand) Agent { return strandedAgent{} }

type strandedAgent struct{ Agent }

func (strandedAgent) Wall() quota.Micros { return 1 }

func (strandedAgent) Check(_ enforce.Request, done func(Reply)) {
	done(Reply{OK: true, Decision: enforce.Decision{Statuses: make([]enforce.Status, 1)}})
}

type tracingLog struct {
	bareLog
	lines []string
}

func (*tracingLog) IsTraced(quota.Key) bool { return true }

func (l *tracingLog) Trace(format string, args ...any) {
	l.lines = append(l.lines, fmt.Sprintf(format, args...))
}

func TestOnlyAFinalCostMayBeBilledAfterItsRuleHasGone(t *testing.T) {
	for _, isFinal := range []bool{true, false} {
		log := &tracingLog{}
		c := &Company{report: log, wasStranded: true}
		reconciler := invoicecheck.NewReconciler(log.Violate)
		keys := []quota.Key{"firm|customer=meg"}
		meg := &customer{Customer: reconciler.Customer("meg"), name: "meg", counts: keys}
		meg.meter = &customer{Customer: reconciler.Customer("meter"), name: "meter", counts: keys}
		c.settleByDescriptors(sale{customer: meg, region: strandedRegion{}, estimate: 12, isFinal: isFinal}, 9)
		const excuse = "9 of meter are excused: an edit has stranded an account"
		if slices.Contains(log.lines, excuse) != isFinal || len(log.lines) > 1 {
			t.Errorf("final %t: have %q", isFinal, log.lines)
		}
	}
}
