package rules

import "github.com/quorate/quorate/coordinator/quota"

// Needs returns the minimum cluster version for these rules. Older coordinators and agents may not recognise all their
// fields.
func (s *Set) Needs() quota.ClusterVersion {
	if s == nil {
		return quota.FirstVersion
	}
	return s.needs.OrFirst()
}

// since raises the required cluster version if f is present, and returns f. Every field added after the first version
// must be read through it.
func (b *builder) since(version quota.ClusterVersion, f field) field {
	if f.Exists() {
		b.set.needs = max(b.set.needs, version)
	}
	return f
}
