package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// The same refill must not both repay a record's debt and pay for what an agent admits from memory.
func TestADebtFromBeforeALongOutageIsRepaidOnce(t *testing.T) {
	const limit = `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1, max_debt: 20}}}
`
	for _, tt := range []struct {
		reason string
		gap    time.Duration // between requests
		want   quota.Tokens  // the record's level afterwards
	}{
		{"a client who spends all refill still owes", 100 * time.Millisecond, -20 * quota.Token},
		{"one who spends half has repaid", 200 * time.Millisecond, 9 * quota.Token},
	} {
		w := newWorld(t, withLocalFallback(limit), withDefaultTiming)
		w.want("into debt", false, w.decide(30, d("user=a")))
		w.fail = enforce.ErrStoreDown
		w.decide(1, d("user=a"))
		w.tell(1, 0, false) // no share sleeps
		for range 300 {
			w.now += tt.gap
			w.want(tt.reason, false, w.decide(1, d("user=a")))
		}
		w.fail = nil
		w.read()
		w.settle()
		if rec, _ := w.store.Read(key(w, d("user=a"))); rec.Level != tt.want {
			t.Errorf("%s: the level is %v, want %v", tt.reason, rec.Level, tt.want)
		}
	}
}
