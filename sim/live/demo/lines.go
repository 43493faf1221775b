package demo

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// lines writes a line each second and for each event, until ctx ends.
func lines(ctx context.Context, out io.Writer, c *camera) {
	fmt.Fprintf(out, "open %s to see it, and to cause faults yourself\n", c.page)
	if c.options.Duration == 0 {
		fmt.Fprintln(out, "it runs until you press Ctrl-C")
	}
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	printed := 0
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		f := c.take()
		for ; printed < len(f.events); printed++ {
			fmt.Fprintf(out, "%s  * %s\n", clock(f.events[printed].At), f.events[printed].Text)
		}
		fmt.Fprintln(out, f.line())
	}
}

func (f frame) line() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  all %.0f of %.0f/s admitted, limit %.0f/s", clock(f.elapsed),
		f.total.admitted, f.total.demand, f.limit.Rate.PerSecond())
	for _, r := range f.rows {
		fmt.Fprintf(&b, "  | %s %.0f of %.0f, %s", r.name, r.admitted, r.demand, r.holds())
	}
	fmt.Fprintf(&b, "  | %d visitors, %d denials", f.visitors.Pages, f.visitors.Denied)
	if slices.ContainsFunc(f.rows, func(r row) bool { return r.movedTo != "" }) && f.failover.Requests > 0 {
		fmt.Fprintf(&b, "  | %s", f.failover.text())
	}
	fmt.Fprintf(&b, "  | %s", f.leader())
	return b.String()
}

// holds says what a region may admit.
func (r row) holds() string {
	text := fmt.Sprintf("may admit %.0f", r.lease)
	if r.cut {
		text += ", " + r.fault()
	}
	return text
}

func (f frame) leader() string {
	if !f.sight.Leading {
		return "no leader"
	}
	return "leader " + f.sight.Leader
}

// clock prints a time of the demo as minutes and seconds.
func clock(d time.Duration) string {
	s := int(d / time.Second)
	return fmt.Sprintf("%02d:%02d", s/60, s%60)
}
