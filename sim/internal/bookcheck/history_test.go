package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestARefundMayWaitIfItsWindowMayHaveFreedAll(t *testing.T) {
	h := &history{checks: map[string][]int{}}
	h.strict = central{{at: 1, tokens: 7, made: 1}}
	const now = 3600 * quota.Second
	h.book(1, now, "eu", budget.Entry{Net: -7, Made: now})
	h.book(2, now, "us", budget.Entry{Net: 5, Made: now - 1})
	if h.strict.used() != 5 || h.lenient.used() != 0 {
		t.Errorf("%d to %d are used, want 0 to 5", h.lenient.used(), h.strict.used())
	}
}

func TestAWaitingRefundLeavesALaterChargeAlone(t *testing.T) {
	h := &history{checks: map[string][]int{}}
	const now = 3600 * quota.Second
	h.book(1, now, "eu", budget.Entry{Net: -7, Made: 10})
	h.book(2, now, "eu", budget.Entry{Net: -1, Made: 30})
	h.book(3, now, "us", budget.Entry{Net: 9, Made: 20})
	if have := h.lenient.used(); have != 8 {
		t.Errorf("at least %d are used, want 8", have)
	}
}
