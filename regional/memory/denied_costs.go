package memory

import (
	"context"
	"maps"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

type deniedCost struct {
	cost    quota.Tokens
	expires quota.Micros
}

// SetDeniedCost implements enforce.DeniedCosts.
func (s *Store) SetDeniedCost(ctx context.Context, name string, cost quota.Tokens, life time.Duration) error {
	return s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		if cost == 0 {
			delete(s.denied, name)
		} else {
			s.denied[name] = deniedCost{cost, max(s.denied[name].expires, now+quota.MicrosOf(life))}
		}
		return nil
	})
}

// DeniedCost implements enforce.DeniedCosts.
func (s *Store) DeniedCost(ctx context.Context, name string) (cost quota.Tokens, left time.Duration, err error) {
	err = s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		if d := s.denied[name]; d.expires > now {
			cost = d.cost
			left = (d.expires - now).Duration()
		}
		return nil
	})
	return cost, left, err
}

// sweepDeniedCosts drops those that have expired. The caller holds the mutex.
func (s *Store) sweepDeniedCosts(now quota.Micros) {
	maps.DeleteFunc(s.denied, func(_ string, d deniedCost) bool { return d.expires <= now })
}
