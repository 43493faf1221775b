package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxShortfalls is how many rules a warning names.
const maxShortfalls = 5

// awaitCensus waits until an edit is in effect for clients without recent usage, and warns if it is not by then. It
// waits for the scan of a drained region even if no census can follow yet, because that region's agents are about to
// stop. Errors are ignored, since the edit has been made.
func (t *tool) awaitCensus(c *cobra.Command, timeout time.Duration, drained string) {
	ctx, cancel := context.WithTimeout(c.Context(), timeout)
	defer cancel()
	var caution *quoratev1.Caution
	// The leader looks at all accounts for each answer, so ask less and less often.
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		a, err := ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
		if err != nil {
			break
		}
		caution = a.GetCaution()
		isUnderWay := caution.GetReason() == "" && len(caution.GetAwaited()) > 0
		if !isUnderWay && !slices.Contains(caution.GetAwaited(), drained) || !sleep(ctx, pause) {
			break
		}
	}
	warnOfCaution(c, caution)
}

func warnOfCaution(c *cobra.Command, caution *quoratev1.Caution) {
	lines := show.Shortfalls(caution)
	if len(lines) == 0 {
		return
	}
	if more := len(lines) - maxShortfalls; more > 0 {
		lines = append(lines[:maxShortfalls], "and "+plural(more, "more rule"))
	}
	fmt.Fprintln(c.ErrOrStderr(), output.Line("warning: "+show.Caution(caution)))
	for _, line := range lines {
		fmt.Fprintln(c.ErrOrStderr(), "  "+output.Line(line))
	}
}
