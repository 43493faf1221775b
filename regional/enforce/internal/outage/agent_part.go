package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// partOf returns this agent's part of the region's standing share. All agents get the same.
func (b Buckets) partOf(a *bucket.Ask) quota.Capacity {
	part := a.Standing.Capacity
	part.Rate.Tokens /= b.agents
	part.Burst /= b.agents
	return part
}

// fullPartOf is partOf for local_full, where a part is at least one request of the limit.
func (b Buckets) fullPartOf(a *bucket.Ask, limit quota.Capacity) quota.Capacity {
	part := b.partOf(a)
	if part.Burst >= quota.Token || limit.Burst < quota.Token {
		return part
	}
	rate := quota.Rate{Tokens: limit.Rate.Tokens.Part(quota.Token, limit.Burst), Per: limit.Rate.Per}
	return quota.Capacity{Rate: rate, Burst: quota.Token}
}

// perAgent returns an ask with this agent's part of the debt that it permits. A probe keeps its Debt, which only says
// that nothing may be left.
func (b Buckets) perAgent(a bucket.Ask) *bucket.Ask {
	if a.Cost != 0 {
		a.Debt /= b.agents
	}
	return &a
}
