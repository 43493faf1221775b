package play

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/quorate/quorate/sim/scenario"
)

// Options of a run.
type Options struct {
	Scenario scenario.Scenario
	Seed     uint64
	// Duration is the time until everything heals; 0 for the scenario's. All times of the scenario
	// are scaled to it, but not the rates.
	Duration time.Duration
	// Repeat plays the scenario again and again on the same processes, each time with other random
	// requests and faults. No round begins when this time is over. 0 plays it once.
	Repeat time.Duration
	// Coordinators is 3 or 5; 0 for the scenario's, or 3.
	Coordinators int
	// Sentinel gives every region two Redis servers with Sentinels, like the scenario's key.
	Sentinel bool
	// Keep is a directory for data and logs that is not removed. Default: a temporary one.
	Keep string
	// Out gets a line for each event. Default: no output.
	Out io.Writer
}

// ErrOptions means that a scenario cannot be run with these options.
var ErrOptions = errors.New("invalid live run")

// Validate returns all problems of o, except those of its scenario.
func (o Options) Validate() error {
	var problems []error
	if o.Duration != 0 && (o.Duration < time.Second || o.Duration > longest) {
		problems = append(problems, fmt.Errorf("%w: duration %v is not between 1s and %v", ErrOptions, o.Duration, longest))
	}
	if o.Repeat < 0 || o.Repeat > longest {
		problems = append(problems, fmt.Errorf("%w: repeat %v is not between 0s and %v", ErrOptions, o.Repeat, longest))
	}
	if n := o.Coordinators; n != 0 && n != 3 && n != 5 {
		problems = append(problems, fmt.Errorf("%w: %d coordinators; use 3 or 5", ErrOptions, n))
	}
	return errors.Join(problems...)
}
