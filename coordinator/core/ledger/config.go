package ledger

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Config is one version of what regions adopt: rules and share table together.
type Config struct {
	Version      uint64
	RulesVersion uint64
	Sources      []quota.Source
	Shares       quota.Shares // sorted by region
	Limits       []KeyLimit   // of single keys, sorted by key
	Generations  quota.Generations
	documents    *rules.Set // Sources, stamped with Generations
	rules        *rules.Set // Sources with Limits
	forBooks     *rules.Set // rules without the own rates, which concern no budget
	hash         [32]byte   // of Sources, Limits and Generations, which can be megabytes
	// against has for each region a table of two weights: its own, and the sum of all others.
	against map[string]quota.Shares
	// cluster is the cluster version, for as long as this is the newest configuration.
	cluster quota.ClusterVersion
}

// Cluster returns the cluster version of the newest configuration.
func (c *Config) Cluster() quota.ClusterVersion { return c.cluster }

// KeyLimit is the limit of a single key for a time, or a customer's own rate. No result depends on Origin, nor on the
// time in Until: the leader removes the limit when its time is over.
type KeyLimit struct {
	quota.KeyLimit
	Until  int64 // in seconds of Unix time, 0 for a reset, NoEnd for an own rate
	Origin Origin
}

// MaxKeyLimits is how many temporary limits and resets there can be at the same time. Each edit costs time in their
// number.
const MaxKeyLimits = 1000

// Rules returns the parsed rule documents, with the limits of single keys; it is never nil.
func (c *Config) Rules() *rules.Set {
	if c.rules == nil {
		return &rules.Set{}
	}
	return c.rules
}

// leasedLimitOf returns the limit of a key and its rule, if regions get leases of it. The ledger knows no others.
func (c *Config) leasedLimitOf(k quota.Key) (*rules.Rule, *rules.Limit) {
	rule, limit := c.Rules().LimitOf(k)
	if limit == nil || limit.Whole {
		return nil, nil
	}
	return rule, limit
}

// KeyLimits returns the limits of single keys as agents get them. An own rate for which a temporary limit stands in is
// only in the Expiry of that limit.
func (c *Config) KeyLimits() (all []quota.KeyLimit) {
	for i, l := range c.Limits {
		if c.isSuspended(i) {
			continue
		}
		l.Expiry.At = max(0, l.Until)
		if i > 0 && c.isSuspended(i-1) {
			l.Expiry.HasCustomRate = true
			l.Expiry.CustomRequests = uint32(c.Limits[i-1].Requests)
		}
		all = append(all, l.KeyLimit)
	}
	return all
}

// finish computes what follows from the documents and limits.
func (c *Config) finish() {
	c.rules = c.documents.With(c.KeyLimits())
	c.forBooks = c.withoutOwnRates()
	content := appendList(appendList(nil, c.Sources, appendSource), c.Limits, appendKeyLimit)
	c.hash = sha256.Sum256(appendGenerations(content, c.Generations))
	c.indexWeights()
}

func (c *Config) indexWeights() {
	var total int64
	for _, s := range c.Shares {
		total += s.Weight
	}
	c.against = make(map[string]quota.Shares, len(c.Shares))
	for _, s := range c.Shares {
		c.against[s.Region] = quota.Shares{s, {Weight: total - s.Weight}}
	}
}

// standingShare returns a region's standing share of a limit. It takes constant time, unless the limit has weights of
// its own.
func (c *Config) standingShare(l *quota.Limit, region string) quota.Capacity {
	if len(l.Weights) > 0 || len(c.Shares) <= 2 {
		return l.StandingShare(region, c.Shares)
	}
	return l.StandingShare(region, c.against[region])
}

func (op SetRules) apply(l *Ledger) error {
	cur := l.current()
	if op.IfVersion != nil && *op.IfVersion != cur.RulesVersion {
		return fmt.Errorf("%w: rules are at version %d, but the edit is based on %d", ErrVersion, cur.RulesVersion,
			*op.IfVersion)
	}
	if slices.Equal(op.Sources, cur.Sources) {
		return nil
	}
	set, err := rules.Accepted(op.Sources)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRules, err)
	}
	if err := l.Allows(set.Needs()); err != nil {
		return err
	}
	generations, err := op.generations(l, set)
	if err != nil {
		return err
	}
	limits, err := l.checkedLimitsAfter(set)
	if err != nil {
		return err
	}
	set.Stamp(generations.Rates)
	err = l.edit(func(next *Config) {
		next.documents = set
		next.Limits = limits
		next.Sources = slices.Clone(op.Sources)
		next.Generations = generations
	})
	if err != nil {
		return err
	}
	l.record(Edit{Rules: l.current().RulesVersion, Origin: op.Origin, Sources: l.current().Sources})
	return nil
}

// apply changes the limits of single keys. The rules keep their version.
func (op SetLimits) apply(l *Ledger) error {
	cur := l.current()
	if op.Config != 0 && op.Config != cur.Version {
		return fmt.Errorf("%w: the configuration is at version %d, but the edit is based on %d", ErrVersion, cur.Version,
			op.Config)
	}
	op.Set = cur.inheritBases(op.Set)
	limits, err := op.after(cur.Limits, l.Version())
	if err != nil {
		return err
	}
	if slices.Equal(limits, cur.Limits) {
		return nil
	}
	return l.edit(func(next *Config) { next.Limits = limits })
}
