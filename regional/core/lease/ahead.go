package lease

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// Ahead returns newer rules than those that the region has adopted, for an agent that does not reach the
// region's store. The region cannot adopt them now, so the coordinators still count the shares that it has by a.
// Therefore a key has the smaller one of its old and its new share. It has the new one if no rule counted it
// before.
func (a *Adoption) Ahead(c quota.Config) (*Adoption, error) {
	set, err := parse(c)
	if err != nil {
		return nil, fmt.Errorf("parse configuration %d: %w: %w", c.Version, ErrConfig, err)
	}
	return &Adoption{
		Region: a.Region, Version: c.Version, Set: set.With(c.Limits), Shares: c.Shares, Unknown: !knows(c.Shares, a.Region),
		prev:  &generation{version: a.Version, set: a.Set, shares: a.Shares},
		ahead: true, Budgets: c.Budgets, Cluster: c.Cluster,
	}, nil
}

// Borrow returns the first rules of an agent that has started while the region's store is away. It has them from the
// coordinators, and they say nothing of the store's records.
func Borrow(region string, c quota.Config) (*Adoption, error) {
	a, err := (&Adoption{Region: region}).Ahead(c)
	if err != nil {
		return nil, err
	}
	a.prev = nil
	return a, nil
}

// knows reports whether the share table has a region.
func knows(shares quota.Shares, region string) bool {
	return slices.ContainsFunc(shares, func(s quota.Share) bool { return s.Region == region })
}

// smaller returns the share of a key under rules that the region has not adopted. It says nothing of the
// key's record.
func (a *Adoption) smaller(key quota.Key, l *rules.Limit) bucket.Standing {
	st := bucket.Standing{Capacity: l.StandingShare(a.Region, a.Shares), Sliding: l.Window > 0, Config: a.Version}
	if a.prev == nil {
		return st
	}
	if _, old := a.prev.set.LimitOf(key); old != nil { // also of a key that was reset since
		was := old.StandingShare(a.Region, a.prev.shares)
		st.Burst = min(st.Burst, was.Burst)
		st.Rate.Tokens = min(st.Rate.Tokens, was.In(st.Rate.Per).Rate.Tokens)
	}
	return st
}
