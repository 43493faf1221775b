package rules

import "github.com/quorate/quorate/coordinator/quota"

// Needs returns the oldest version of a cluster that can have these rules. The coordinators and agents of an older one
// may not know all their keys.
func (s *Set) Needs() quota.ClusterVersion {
	if s == nil {
		return quota.FirstVersion
	}
	return s.needs.OrFirst()
}

// since returns f, and notes that clusters know its key from a version on. Every key that the first version does not
// have is read through it.
func (b *builder) since(version quota.ClusterVersion, f field) field {
	if f.Exists() {
		b.set.needs = max(b.set.needs, version)
	}
	return f
}
