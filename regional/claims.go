package regional

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/internal/contract"
)

const (
	// claimTimeout bounds a call for a claim.
	claimTimeout = 250 * time.Millisecond
	// maxClaimCalls is how many claims are sent at a time. Each takes a connection, which decisions need too.
	maxClaimCalls = 3
	// maxClaims bounds those that are sent or queued. A further one is left out, which only changes the order of waits.
	maxClaims = 64
)

var errManyClaims = errors.New("too many claims in progress")

// claims are an agent's dealings with other agents about the order of waits.
type claims struct {
	store         contract.Claims // nil if the region's store has no claims
	holder        string          // this agent's name in a claim
	places, calls *semaphore.Weighted
}

func newClaims(store contract.Claims) *claims {
	return &claims{
		store:  store,
		holder: rand.Text(),
		places: semaphore.NewWeighted(maxClaims),
		calls:  semaphore.NewWeighted(maxClaimCalls),
	}
}

// claim is waitqueue.Caller.Claim.
func (c *claims) claim(name string, age, life time.Duration) (time.Duration, error) {
	if c.store == nil {
		return 0, nil
	}
	if !c.places.TryAcquire(1) {
		return 0, errManyClaims
	}
	defer c.places.Release(1)

	came := time.Now()
	queued, stop := context.WithTimeout(context.Background(), claimTimeout)
	defer stop()
	if c.calls.Acquire(queued, 1) != nil {
		return 0, errManyClaims
	}
	defer c.calls.Release(1)

	// The call has its whole timeout, because the store takes a missed one for a failure of its server.
	ctx, cancel := context.WithTimeout(context.Background(), claimTimeout)
	defer cancel()
	return c.store.Claim(ctx, rules.Digest(name), c.holder, age+time.Since(came), life)
}
