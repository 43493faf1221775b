package main

import (
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// traceOptions are the flags that choose the lines of a trace. Each of them switches it on.
type traceOptions struct {
	all         bool
	about       string
	from, until time.Duration
}

func (o *traceOptions) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.all, "trace", false, "print every event")
	f.StringVar(&o.about, "about", "", "trace only the faults and one `KEY`, like user=ann, with all its requests")
	f.DurationVar(&o.from, "from", 0, "begin the trace at this time, like 40s")
	f.DurationVar(&o.until, "until", 0, "end the trace at this time")
}

// complete returns the options with the defaults of the flags that are not set.
func (o traceOptions) complete(c *cobra.Command) (traceOptions, error) {
	hasFrom, hasUntil := c.Flags().Changed("from"), c.Flags().Changed("until")
	o.all = o.all || hasFrom || hasUntil
	if !hasFrom {
		o.from = math.MinInt64 // the cluster starts before time 0
	}
	if !hasUntil {
		o.until = math.MaxInt64
	}
	if o.until < o.from {
		return o, cli.Usagef("--until %v is before --from %v; swap them", o.until, o.from)
	}
	return o, nil
}

func (o traceOptions) isOn() bool { return o.all || o.about != "" }

func (o traceOptions) covers(at time.Duration) bool { return o.from <= at && at <= o.until }
