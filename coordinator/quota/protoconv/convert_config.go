package protoconv

import (
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// FromConfig encodes c.
func FromConfig(c quota.Config) *quoratev1.Config {
	m := &quoratev1.Config{
		Version: c.Version, Sources: FromSources(c.Sources), Budgets: c.Budgets, ClusterVersion: uint32(c.Cluster),
		Accounted: c.Accounted,
	}
	for _, s := range c.Shares {
		m.Shares = append(m.Shares, &quoratev1.Share{Region: s.Region, Weight: s.Weight})
	}
	for _, l := range c.Limits {
		m.Limits = append(m.Limits, FromKeyLimit(l))
	}
	for _, g := range c.Generations {
		m.Generations = append(m.Generations,
			&quoratev1.Generation{Rule: g.Rule, Limit: g.Limit, Keys: g.Keys, Number: g.Number})
	}
	return m
}

// ToConfig decodes and validates m. The share table must be sorted by region
// without repetition, as both sides compute standing shares from it.
func ToConfig(m *quoratev1.Config) (c quota.Config, err error) {
	if c.Version, err = exact("config.version", m.GetVersion()); err != nil {
		return quota.Config{}, err
	}
	c.Sources = ToSources(m.GetSources())
	c.Budgets = m.GetBudgets()
	c.Accounted = m.GetAccounted()
	c.Cluster = quota.ClusterVersion(m.GetClusterVersion())
	for i, s := range m.GetShares() {
		if s.GetRegion() == "" || i > 0 && s.GetRegion() <= c.Shares[i-1].Region {
			return quota.Config{}, malformed("config.shares", "region %q is empty, repeated or out of order", s.GetRegion())
		}
		if w := s.GetWeight(); w < 0 || w > quota.MaxWeight {
			return quota.Config{}, malformed("config.shares", "weight %d of region %q is outside 0…%d",
				w, s.GetRegion(), quota.MaxWeight)
		}
		c.Shares = append(c.Shares, quota.Share{Region: s.GetRegion(), Weight: s.GetWeight()})
	}
	for _, g := range m.GetGenerations() {
		c.Generations = append(c.Generations,
			quota.Generation{Rule: g.GetRule(), Limit: g.GetLimit(), Keys: g.GetKeys(), Number: g.GetNumber()})
	}
	c.Limits, err = each("config.limits", m.GetLimits(), ToKeyLimit)
	return c, err
}

// FromKeyLimit encodes l.
func FromKeyLimit(l quota.KeyLimit) *quoratev1.KeyLimit {
	m := &quoratev1.KeyLimit{
		Key: []byte(l.Key), Requests: l.Requests, PerUs: int64(l.Per), ResetNumber: l.Reset, Basis: l.Basis,
		ExpiresAtS: l.Expiry.At,
	}
	if l.Expiry.HasCustomRate {
		m.CustomRequests = new(l.Expiry.CustomRequests)
	}
	return m
}

// ToKeyLimit decodes and validates m.
func ToKeyLimit(m *quoratev1.KeyLimit) (l quota.KeyLimit, err error) {
	if l.Key, err = ToKey(m.GetKey()); err != nil {
		return quota.KeyLimit{}, err
	}
	if n := m.GetRequests(); n < 0 || n > quota.MaxWhole {
		return quota.KeyLimit{}, malformed("requests", "%d is outside 0…%d", n, quota.MaxWhole)
	}
	l.Requests, l.Per, l.Reset = m.GetRequests(), quota.Micros(m.GetPerUs()), m.GetResetNumber()
	l.Basis = m.GetBasis()
	l.Expiry = quota.Expiry{
		At: m.GetExpiresAtS(), HasCustomRate: m.CustomRequests != nil, CustomRequests: m.GetCustomRequests(),
	}
	return l, nil
}

// FromSources encodes rule documents.
func FromSources(sources []quota.Source) []*quoratev1.Source {
	var out []*quoratev1.Source
	for _, s := range sources {
		out = append(out, &quoratev1.Source{Name: s.Name, Text: s.Text})
	}
	return out
}

// ToSources decodes rule documents; what they say is package rules' business.
func ToSources(m []*quoratev1.Source) []quota.Source {
	var out []quota.Source
	for _, s := range m {
		out = append(out, quota.Source{Name: s.GetName(), Text: s.GetText()})
	}
	return out
}
