package chargecheck

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/vclock"
)

func TestASecondUnpaidHitNeedsTheFirstToHaveEnded(t *testing.T) {
	limit := quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.Second}, Burst: 2 * quota.Token}
	price := Price{Key: "api|user=ann", Cost: quota.Token, Limit: limit}
	id := quota.ChargeID{Number: 1, Key: price.Key, Cost: price.Cost}
	pay := func(c *Checker) { c.Assigned("eu", id, []*Payment{{Price: price, At: c.Clock.Now()}}) }
	waive := func(c *Checker) { c.Waived("eu", id) }

	for _, tt := range []struct {
		reason string
		after  quota.Micros
		answer func(*Checker)
		unpaid quota.Tokens // by both agents, after the answer
		want   string       // part of the violation, if any
	}{
		{"no answer", 0, func(*Checker) {}, 2 * quota.Token, "a second unpaid hit"},
		{"a payment", 0, pay, quota.Token, ""},
		{"a waiver once the limit can have filled", 2 * quota.Second, waive, quota.Token, ""},
		{"an earlier waiver", 2*quota.Second - 1, waive, quota.Token, "is waived before"},
	} {
		var loop vclock.Loop
		var violations []string
		c := New(Config{Clock: &loop, Log: tolerance.NewLog(), Violate: func(format string, args ...any) {
			violations = append(violations, fmt.Sprintf(format, args...))
		}})
		c.AdmittedUnpaid("eu", price)
		c.AdmittedUnpaid("us", price)
		loop.Run(tt.after)
		c.Sent("eu", id)
		c.Repays("eu", id)
		tt.answer(c)
		if have := c.Unpaid(price.Key); have != tt.unpaid || c.Unpaid("api|user=bob") != 0 {
			t.Errorf("%s: ann owes %v, want %v, and nothing of bob", tt.reason, have, tt.unpaid)
		}
		c.AdmittedUnpaid("eu", price)

		have := strings.Join(violations, "; ")
		if !strings.Contains(have, tt.want) || tt.want == "" && have != "" {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}
