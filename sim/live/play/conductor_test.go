package play

import (
	"context"
	"io"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// The second event waits for the first, which lasts until the healing. The third is not due before the healing.
func TestALateEventOfTheScenarioIsNotLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newConductor(&stage{faults: 6 * quota.Second}, nil, io.Discard)
		c.whole = t.Context()
		c.ctx, c.heal = context.WithCancel(c.whole)
		for what, at := range map[string]quota.Micros{"first": 0, "late": quota.Second, "never": 7 * quota.Second} {
			f := fault{what: what, on: "n1", length: time.Hour, patient: true, begin: func() error { return nil }}
			c.at(at, func() { c.inflict(f) })
		}
		time.Sleep(6 * time.Second)
		c.heal()
		c.faults.Wait()

		if _, have := c.history(); !maps.Equal(have, map[string]int{"first": 1, "late": 1}) {
			t.Errorf("have %v, want the first and the late event", have)
		}
		if have := c.now(); have != 6*time.Second {
			t.Errorf("the faults are over after %v, want 6s", have)
		}
	})
}
