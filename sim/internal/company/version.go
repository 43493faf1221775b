package company

import "github.com/quorate/quorate/coordinator/quota"

// isDated reports whether the books place an entry by the time of its request.
func (c *Company) isDated() bool { return c.version() >= quota.EnforcementVersion }

// reservesAcrossMoves reports whether the books reserve the allowances of a moved account's former key.
func (c *Company) reservesAcrossMoves() bool { return c.version() >= quota.ResilienceVersion }

// supportsFinalMeters reports whether a meter can have `counts: final`.
func (c *Company) supportsFinalMeters() bool { return c.version() >= quota.TeamsVersion }

// placesRefundsAcrossMerges reports whether each refund finds its charge after two plans have got one counter.
func (c *Company) placesRefundsAcrossMerges() bool { return c.version() >= quota.StrictVersion }

// deletesHints reports whether a key's hints leave the stores when its account does.
func (c *Company) deletesHints() bool { return c.version() >= quota.StrictVersion }

// tracksImports reports whether the books keep imported plans and usage apart, and thresholds go by final costs.
func (c *Company) tracksImports() bool { return c.version() >= quota.OutageVersion }

// isUpgradedSince reports whether the cluster has been upgraded since it had version v.
func (c *Company) isUpgradedSince(v quota.ClusterVersion) bool { return v < c.version() }
