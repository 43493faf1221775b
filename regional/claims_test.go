package regional

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowClaims takes a millisecond for each claim.
type slowClaims struct {
	Store
	begun atomic.Int64
}

func (s *slowClaims) Claim(context.Context, string, string, time.Duration, time.Duration) (time.Duration, error) {
	s.begun.Add(1)
	time.Sleep(time.Millisecond)
	return 0, nil
}

func TestThousandsOfClaimsTakeFewConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const waits = 2000
		store := new(slowClaims)
		c := newClaims(store)
		var leftOut atomic.Int64
		for range waits {
			go func() {
				if _, err := c.claim("key", 0, time.Second); err != nil {
					leftOut.Add(1)
				}
			}()
		}
		synctest.Wait()
		if store.begun.Load() != maxClaimCalls || leftOut.Load() != waits-maxClaims {
			t.Errorf("%d calls are under way, and %d claims are left out at once", store.begun.Load(), leftOut.Load())
		}
		time.Sleep(claimTimeout)
		if store.begun.Load() != maxClaims {
			t.Errorf("%d claims were sent, want %d", store.begun.Load(), maxClaims)
		}
	})
}
