package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// partOf returns the capacity of this agent's in-memory bucket for a key. Without the store, agents cannot coordinate,
// so they split the region's standing share evenly: of 90 a second, each of 3 agents gets 30.
func (b Buckets) partOf(a *bucket.Ask) quota.Capacity {
	part := a.Standing.Capacity
	part.Rate.Tokens /= b.agents
	part.Burst /= b.agents
	return part
}

// localFullPartOf is partOf for on_store_failure: local_full, which rounds a burst below one token up to one,
// because it would admit nothing. The rate keeps the limit's proportion: under 10 a minute with a burst of 10, it is 1
// a minute.
func (b Buckets) localFullPartOf(a *bucket.Ask, limit quota.Capacity) quota.Capacity {
	part := b.partOf(a)
	if part.Burst >= quota.Token || limit.Burst < quota.Token {
		return part
	}
	rate := quota.Rate{Tokens: limit.Rate.Tokens.Part(quota.Token, limit.Burst), Per: limit.Rate.Per}
	return quota.Capacity{Rate: rate, Burst: quota.Token}
}

// perAgent returns a copy of an ask whose permitted debt is split among the agents, too. A probe is unchanged: its Debt
// is no amount, but a flag that makes an empty bucket deny it.
func (b Buckets) perAgent(a bucket.Ask) *bucket.Ask {
	if a.Cost != 0 {
		a.Debt /= b.agents
	}
	return &a
}
