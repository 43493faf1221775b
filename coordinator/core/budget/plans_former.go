package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Entries name a plan's old limit until their region has the edit, and can be booked much later. They must not put an
// account back on that limit. Those from before cluster version 15 do not say which plan they mean. So the books
// remember which plan had the limit, and map it to that plan's current one.

// FormerLimit is a limit that a plan had until a change of the configuration. It is for quorate's own use.
type FormerLimit struct {
	// Rule is the id of the plan's rule. Customer is 0, or the digest of the one customer whose plan has changed.
	Rule     string
	Customer uint64
	Limit    quota.Tokens
	// Version is the first version of the configuration without it.
	Version uint64
	// Until is when the last region so far has adopted that version, by the agents' clocks. It is 0 from then until a
	// command tells that time.
	Until quota.Micros
}

const (
	// keepFormerLimits is how long a former limit is kept after all regions have dropped it, and maxFormerLimits bounds
	// their number. An entry with a limit that the books do not know leaves its plan in doubt.
	keepFormerLimits = 24 * 3600 * quota.Second
	maxFormerLimits  = 4096
)

// formerLimits is immutable.
type formerLimits struct {
	all []FormerLimit // the oldest first
	// The rest is derived.
	byName     map[formerName][]FormerLimit
	sum        uint64
	awaitsTime bool
}

// formerName is all that an entry says of a former limit.
type formerName struct {
	customer uint64
	limit    quota.Tokens
}

func newFormerLimits(all []FormerLimit) formerLimits {
	if len(all) == 0 {
		return formerLimits{}
	}
	fs := formerLimits{all: all[max(0, len(all)-maxFormerLimits):], byName: map[formerName][]FormerLimit{}}
	for _, f := range fs.all {
		name := formerName{f.Customer, f.Limit}
		fs.byName[name] = append(fs.byName[name], f)
		fs.sum = digest(f.Rule, int64(fs.sum), int64(f.Customer), int64(f.Limit), int64(f.Version), int64(f.Until))
		fs.awaitsTime = fs.awaitsTime || f.Until == 0
	}
	return fs
}

// withUntil returns the limits with another Until in those that match.
func (fs formerLimits) withUntil(until quota.Micros, matches func(FormerLimit) bool) formerLimits {
	if !slices.ContainsFunc(fs.all, matches) {
		return fs
	}
	all := slices.Clone(fs.all)
	for i := range all {
		if matches(all[i]) {
			all[i].Until = until
		}
	}
	return newFormerLimits(all)
}

// with returns the limits with some newer ones.
func (fs formerLimits) with(newer []FormerLimit) formerLimits {
	if len(newer) == 0 {
		return fs
	}
	return newFormerLimits(slices.Concat(fs.all, newer))
}

// afterAdoptions clears Until in the limits that a region has dropped between two configurations, so that the next
// command dates them.
func (fs formerLimits) afterAdoptions(was, now *Config) formerLimits {
	for region := range was.Adopted {
		fs = fs.withUntil(0, func(f FormerLimit) bool {
			return was.lacks(region, f.Version) && !now.lacks(region, f.Version)
		})
	}
	return fs
}

// afterCommand dates the limits that wait for a time, and drops those that have expired by now.
func (fs formerLimits) afterCommand(p *Command, now quota.Micros, cfg *Config) formerLimits {
	if p.Now == 0 {
		return fs
	}
	if p.AgentTime > 0 {
		fs = fs.withUntil(p.AgentTime, func(f FormerLimit) bool { return f.Until == 0 })
	}
	kept := fs.all
	for len(kept) > 0 && kept[0].hasExpired(now, cfg) {
		kept = kept[1:]
	}
	if len(kept) == len(fs.all) {
		return fs
	}
	return newFormerLimits(kept)
}

func (f FormerLimit) hasExpired(now quota.Micros, cfg *Config) bool {
	return f.Until > 0 && now-f.Until >= keepFormerLimits && !cfg.anyRegionLacks(f.Version)
}

// mayHaveApplied reports whether a region may have made an entry while it enforced the limit.
func (f FormerLimit) mayHaveApplied(cfg *Config, region string, e usage.Entry) bool {
	return cfg.lacks(region, f.Version) || f.Until == 0 || cmp.Or(e.Latest, e.Made) <= f.Until
}

// lacks reports whether a region may still enforce a configuration from before some version.
func (c *Config) lacks(region string, version uint64) bool {
	adopted, lags := c.Adopted[region]
	return lags && adopted < version
}

func (c *Config) anyRegionLacks(version uint64) bool {
	return slices.ContainsFunc(c.Regions, func(region string) bool { return c.lacks(region, version) })
}

// customerOf returns FormerLimit.Customer for the key of a counter. A rename does not change it.
func customerOf(k quota.Key) uint64 { return digest(rules.EntriesOf(k), 0) | 1 }

// formerLimits returns the limits that the edit ends.
func (e planEdit) formerLimits(version uint64) (all []FormerLimit) {
	for _, old := range e.was {
		for _, next := range e.now {
			if e.leadsTo(old, next) && old.Limit.Burst != next.Limit.Burst {
				all = append(all, FormerLimit{Rule: next.Rule, Limit: old.Limit.Burst, Version: version})
			}
		}
	}
	return all
}

// noteFormerLimits remembers the limits of was that the current configuration has changed.
func (b *Books) noteFormerLimits(was planIndex) {
	var general, own []FormerLimit
	for _, class := range slices.Sorted(maps.Keys(was.byClass)) {
		edit := planEdit{was.byClass[class], b.plans.byClass[cmp.Or(b.moves.To(class), class)]}
		general = append(general, edit.formerLimits(b.cfg.Version)...)
	}
	single := map[quota.Key][]rules.Plan{}
	for k, plans := range b.plans.byKey {
		single[k] = was.byClass[plans[0].Limit.Class()]
	}
	maps.Copy(single, was.byKey)
	for _, k := range slices.Sorted(maps.Keys(single)) {
		for _, f := range (planEdit{single[k], b.currentPlansOf(k)}).formerLimits(b.cfg.Version) {
			if !slices.Contains(general, f) {
				f.Customer = customerOf(k)
				own = append(own, f)
			}
		}
	}
	b.former = b.former.with(slices.Concat(own, general))
}

// mapPlan sets Entry.mapped in an entry of a region. r is nil for a number that the leader has read from its own rules.
func (b *Books) mapPlan(r *region, e usage.Entry) usage.Entry {
	if !e.NamesPlan() || len(b.plans.byClass) == 0 {
		return e
	}
	plans := b.currentPlansOf(e.Key)
	if e.Plan != 0 && plans != nil {
		return e.MappedTo(limitOfPlan(plans, e.Plan, e.Chosen))
	}
	isCurrent := hasPlanOfLimit(plans, e.Chosen)
	if plans == nil || isCurrent && (r == nil || len(b.former.all) == 0) {
		return e
	}
	limits := make([]quota.Tokens, 0, 4)
	if isCurrent {
		limits = append(limits, e.Chosen)
	}
	for _, customer := range [...]uint64{0, customerOf(e.Key)} {
		for _, f := range b.former.byName[formerName{customer, e.Chosen}] {
			i := slices.IndexFunc(plans, func(p rules.Plan) bool { return p.Rule == f.Rule })
			if i >= 0 && (!isCurrent || f.mayHaveApplied(&b.cfg, r.name, e)) {
				limits = append(limits, plans[i].Limit.Burst)
			}
		}
	}
	if len(limits) == 0 {
		limits = append(limits, noPlan)
	}
	return e.MappedTo(spanOf(limits, e.Chosen, plans))
}

// mapPlans is mapPlan for a list, which it copies if anything changes.
func (b *Books) mapPlans(r *region, entries []usage.Entry) []usage.Entry {
	if !slices.ContainsFunc(entries, func(e usage.Entry) bool { return b.mapPlan(r, e).Mapped != e.Mapped }) {
		return entries
	}
	mapped := make([]usage.Entry, len(entries))
	for i, e := range entries {
		mapped[i] = b.mapPlan(r, e)
	}
	return mapped
}
