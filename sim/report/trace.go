package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
	"github.com/quorate/quorate/sim/check/findings"
)

// TraceFlags returns the flags of quorate-sim run and replay that trace what led to a violation. Its time is as in
// sim.Report.SinceStart.
func TraceFlags(v findings.Violation) string {
	const leadUp = 30 * time.Second
	until := v.At.Duration().Truncate(time.Second) + time.Second
	if v.Key != "" {
		// The last entry also selects the requests that reach a budget through a plan.
		entries := strings.Split(rules.EntriesOf(v.Key), "|")
		return fmt.Sprintf("--about %s --until %v", shell.Quote(entries[len(entries)-1]), until)
	}
	if until <= leadUp {
		return fmt.Sprintf("--trace --until %v", until)
	}
	return fmt.Sprintf("--trace --from %v --until %v", until-leadUp, until)
}
