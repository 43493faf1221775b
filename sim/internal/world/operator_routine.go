package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/ledgercheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

var _ = activity(draw.RoutineEdits, func(w *World) {
	w.often(quota.Second, w.addBystander)
	w.often(4*quota.Second, w.drainException)
	teams := draw.FirstTeams(w.seed)
	w.keepPartnerBusy(teams.Busy)
	w.pollAsPartner()
	w.often(draw.OneOf[quota.Micros](w.rand, 1, 4, 8)*quota.Second, func() { w.editRoutinely(&teams) })
	w.watchRollouts(0)
})

// keepPartnerBusy sends steady requests for one key, from one region or from several.
func (w *World) keepPartnerBusy(limit draw.Rate) {
	perSecond := draw.OneOf[quota.Micros](w.rand, 40, 40, 90, 150)
	if limit.Unit == "minute" {
		perSecond /= 40
	}
	regions := w.regions[:draw.OneOf(w.rand, 1, 1+w.rand.IntN(len(w.regions)))]
	req := requestFor(draw.EditedDomain, 1, rules.Entry{Key: limit.Key, Value: "busy"})
	w.often(quota.Second/perSecond, func() {
		draw.OneOf(w.rand, regions...).anyAgent(w.rand).decide(req, func(enforce.Decision, bool) {})
	})
}

// pollAsPartner uses 40 % of a limit in one region, at an even pace. The other regions lend their shares, and no
// request waits for their last tokens.
func (w *World) pollAsPartner() {
	if w.loop.Now() >= w.faultsEnd() {
		return
	}
	req := requestFor(draw.QuietDomain, 1, rules.Entry{Key: "partner", Value: "steady"})
	w.regions[0].agents[0].decide(req, func(enforce.Decision, bool) {})
	w.loop.After(quota.Second/40, w.pollAsPartner)
}

func requestFor(domain string, hits int64, entries ...rules.Entry) enforce.Request {
	return enforce.Request{Domain: domain, Hits: uint32(hits), Descriptors: []enforce.Descriptor{{Entries: entries}}}
}

// editRoutinely changes the teams' rules, or a region's weight.
func (w *World) editRoutinely(teams *draw.Teams) {
	now := w.truth.Current()
	var op ledger.Op
	if w.rand.IntN(6) == 0 {
		op = ledger.AddRegion{Region: draw.OneOf(w.rand, now.Shares...).Region, Weight: int64(1 + w.rand.IntN(4))}
	} else {
		teams.Edit(w.rand)
		op = ledger.SetRules{Sources: teams.Replace(now.Sources), IfVersion: new(now.RulesVersion)}
	}
	w.propose(op, func() { w.count("routine edits") })
}

// watchRollouts sets a rollout deadline for each configuration newer than seen.
func (w *World) watchRollouts(seen uint64) {
	config := w.truth.Current()
	if config.Version > seen {
		w.awaitRollout(config, w.loop.Now())
	}
	w.loop.After(quota.Second, func() { w.watchRollouts(config.Version) })
}

// awaitRollout checks that a configuration takes effect in time: all regions have it or a later one, and have given
// back what exceeds a lowered limit.
func (w *World) awaitRollout(config *ledger.Config, began quota.Micros) {
	obstacle := w.obstacleTo(config)
	switch took := w.loop.Now() - began; {
	case obstacle == "":
		w.count("rollouts that finished in time")
	case took >= tolerance.RolloutTakes+w.waitForSlots():
		w.violate("Rollout", "after %v, configuration %d waits for %s", took.Duration(), config.Version, obstacle)
	default:
		w.loop.After(quota.Second/4, func() { w.awaitRollout(config, began) })
	}
}

// obstacleTo names a region or a key that keeps a configuration from being in effect, if there is one. A region that
// has joined since counts from the configuration that added it, which has its own deadline.
func (w *World) obstacleTo(config *ledger.Config) string {
	for _, share := range config.Shares {
		if r := w.truth.Region(share.Region); r != nil && r.Confirmed < config.Version {
			return r.Name
		}
	}
	var overdrawn []quota.Key
	w.truth.Accounts(func(a *ledger.Account) bool {
		if !a.InFixedWindow() && a.Limit().Window == 0 && ledgercheck.IsNegative(a.Pool()) {
			overdrawn = append(overdrawn, a.Key)
		}
		return true
	})
	if len(overdrawn) == 0 {
		return ""
	}
	return string(slices.Min(overdrawn))
}

// waitForSlots returns the longest sliding window whose slots must be free before a standing share can grow.
func (w *World) waitForSlots() (longest quota.Micros) {
	for _, r := range w.truth.Current().Rules().Rules() {
		for i := range r.Limits {
			if window := r.Limits[i].Window; window < 3600*quota.Second {
				longest = max(longest, window)
			}
		}
	}
	return longest
}

// bystander is a customer of a limit that no edit touches. They stay within the standing share of one region, so they
// must never be denied.
type bystander struct {
	region  *region
	domain  string
	entries []rules.Entry
	spent   int64
}

func userOf(tenant, user string) []rules.Entry {
	return []rules.Entry{{Key: "tenant", Value: tenant}, {Key: "user", Value: user}}
}

// addBystander lets a new customer spend a third of the share now, and the rest some seconds later.
func (w *World) addBystander() {
	w.count("bystanders")
	b := &bystander{
		region:  w.anyRegion(),
		domain:  draw.OneOf(w.rand, draw.EditedDomain, draw.EditedDomain, draw.QuietDomain),
		entries: userOf(draw.OneOf(w.rand, "globex", "10.8.0.1"), fmt.Sprint("u", w.counts["bystanders"])),
	}
	b.spend(b.share() / 3)
	w.loop.After(w.between(0, 10*quota.Second), func() { b.spend(b.share() - b.spent) })
}

// share returns the region's standing share of the limit. It is 0 once new weights have raised the share, because that
// is an edit of the customer's own limit: the new part begins as used.
func (b *bystander) share() int64 {
	share := quota.MaxTokens
	for _, config := range b.region.w.audit.configs {
		limit := &config.Rules().Match(b.domain, b.entries).Limits[0]
		next := limit.StandingShare(b.region.name, config.Shares).Burst
		if next > share {
			return 0
		}
		share = next
	}
	return share.Floor()
}

func (b *bystander) spend(hits int64) {
	if hits <= 0 {
		return
	}
	w := b.region.w
	b.spent += hits
	w.count("requests of bystanders")
	b.region.anyAgent(w.rand).decide(requestFor(b.domain, hits, b.entries...), func(d enforce.Decision, ok bool) {
		if !ok || d.Over {
			w.violate("Bystander", "%s denies %v of %s, who has asked for %d of a standing share of %d",
				b.region.name, b.entries, b.domain, b.spent, b.share())
		}
	})
}

// drainException exhausts, in all regions, the limit of a customer whose rule is repeatedly added and removed. The rate
// checker verifies that protecting the bystanders gives this customer nothing extra.
func (w *World) drainException() {
	entries := draw.OneOf(w.rand, userOf("acme", "ann"), userOf("apex-trial", "ann"), userOf("globex", "bot-1"))
	for _, r := range w.regions {
		for hits := int64(256); hits > 0; hits /= 4 {
			r.anyAgent(w.rand).decide(requestFor(draw.EditedDomain, hits, entries...), func(enforce.Decision, bool) {})
		}
	}
}
