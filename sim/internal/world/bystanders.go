package world

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = activity(draw.RoutineEdits, func(w *World) {
	w.often(quota.Second, w.addBystander)
	w.often(4*quota.Second, w.drainException)
})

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
