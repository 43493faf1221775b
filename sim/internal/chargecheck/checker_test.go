package chargecheck

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/vclock"
)

// story is a charge of agent eu, which agent us pays.
type story struct {
	payment       Payment
	use           Use
	replies, uses int
}

// play returns the first violation, and whether a payment was lost.
func play(change func(*story)) (violation string, lost bool) {
	const asked = quota.Second
	price := Price{Key: "api|user=ann", Cost: quota.Token}
	id := quota.ChargeID{Number: 1, Session: 7, Key: price.Key, Cost: price.Cost}
	s := story{
		payment: Payment{Price: price, At: asked}, replies: 1, uses: 1,
		use: Use{Price: price, Agent: "eu", Session: 7, AskedAt: asked, At: asked + quota.Second},
	}
	change(&s)
	var loop vclock.Loop
	c := New(Config{Clock: &loop, Log: tolerance.NewLog(), Violate: func(format string, args ...any) {
		if violation == "" {
			violation = fmt.Sprintf(format, args...)
		}
	}})
	loop.Run(asked)
	c.Sent("eu", id)
	c.Paid(&s.payment)
	c.Confirmed("us", &s.payment)
	learned := c.Reported("us", []quota.ChargeResult{{ID: id, Outcome: quota.ChargePaid}})
	for range s.replies {
		c.Assigned("eu", id, learned)
	}
	for range s.uses {
		c.Used(id, s.use)
	}
	loop.Run(2 * memory)
	c.Log.Pass(1)
	return violation, c.Log.Applied[tolerance.LostPayment.Name] > 0
}

func TestARequestNeedsAPaymentOfItsOwn(t *testing.T) {
	for _, tt := range []struct {
		reason string
		change func(*story)
		want   string
	}{
		{"a smaller take", func(s *story) { s.payment.Cost-- }, "its store has not"},
		{"a take before the charge", func(s *story) { s.payment.At-- }, "no bucket has paid"},
		{"a spend for no session", func(s *story) { s.payment.IsSpend = true }, "its store has not"},
		{"two results for one take", func(s *story) { s.replies = 2 }, "no bucket has paid"},
		{"no result", func(s *story) { s.replies = 0 }, "nobody has paid"},
		{"two requests", func(s *story) { s.uses = 2 }, "another request"},
		{"another process", func(s *story) { s.use.Agent = "eu-2" }, "has not made"},
		{"a later request", func(s *story) { s.use.AskedAt++ }, "has not made"},
		{"another session", func(s *story) { s.use.Session++ }, "earlier session"},
		{"another key", func(s *story) { s.use.Key += "e" }, "another key"},
		{"another cost", func(s *story) { s.use.Cost++ }, "another key"},
		{"another limit", func(s *story) { s.use.Limit.Burst++ }, "another key"},
		{"too late", func(s *story) { s.use.At++ }, "expired"},
	} {
		if have, _ := play(tt.change); !strings.Contains(have, tt.want) {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestAnUnusedPaymentIsTolerated(t *testing.T) {
	for uses := range 2 {
		violation, lost := play(func(s *story) { s.uses = uses })
		if violation != "" || lost != (uses == 0) {
			t.Errorf("%d uses: violation %q, lost: %v", uses, violation, lost)
		}
	}
}
