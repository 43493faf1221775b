package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// leavesRoom returns an error if not all regions could adopt a configuration, because one that is away keeps its shares by
// an older one, or because they wait for each other. They could adopt no later one either. If that is so already, the edit
// may be the one that helps.
func (l *Ledger) leavesRoom(next *Config) error {
	stuck, away := l.rollOut(next)
	if len(stuck) == 0 {
		return nil
	}
	if before, _ := l.rollOut(l.current()); len(before) > 0 {
		return nil
	}
	if len(away) == 0 {
		return fmt.Errorf("%w: each of them needs a part of some limit that another one has. Change the weights of one rule after the other", ErrCircle)
	}
	return fmt.Errorf("%w: the others need a part of some limit that %s keeps. Wait until it is back, or remove it first with quoratectl regions rm %s --force",
		ErrAway, strings.Join(away, " or "), away[0])
}

// Adoptable returns why an edit to these rules would be refused now, nil if it would not.
func (l *Ledger) Adoptable(set *rules.Set) error {
	if err := l.Allows(set.Needs()); err != nil {
		return err
	}
	return l.leavesRoom(l.next(func(next *Config) { next.documents = set }))
}

// rollOut tries which regions can adopt a configuration, one after the other, as fits will decide. It returns those that
// cannot, and those that are away.
func (l *Ledger) rollOut(next *Config) (stuck, away []string) {
	then := &Ledger{configs: l.configs}
	if next != l.current() {
		then.configs = append(slices.Clip(l.configs), next)
	}
	all := slices.Clone(l.regions)
	for _, s := range next.Shares {
		if l.Region(s.Region) == nil {
			all = append(all, &Region{Name: s.Region})
		}
	}
	limits := partsOf(then, next, all)
	done := make([]bool, len(all))
	for i, r := range all {
		if done[i] = r.Offered > 0 && (r.Session == nil || r.Session.Silent); done[i] {
			away = append(away, r.Name)
		}
	}
	for again := true; again; {
		again = false
		for i := range all {
			if done[i] || slices.ContainsFunc(limits, func(p limitParts) bool {
				return p.grow[i].Burst > max(p.free.Burst, 0) || p.grow[i].Rate.Tokens > max(p.free.Rate.Tokens, 0)
			}) {
				continue
			}
			done[i], again = true, true
			for j := range limits {
				limits[j].free = limits[j].free.Sub(limits[j].grow[i])
			}
		}
	}
	for i, r := range all {
		if !done[i] {
			stuck = append(stuck, r.Name)
		}
	}
	return stuck, away
}

// limitParts are what regions have of one limit, while they adopt a configuration.
type limitParts struct {
	free quota.Capacity
	grow []quota.Capacity // by region: how much more it will have
}

// partsOf returns the parts of all limits before any region has adopted the newest configuration of l.
func partsOf(l *Ledger, next *Config, all []*Region) (limits []limitParts) {
	splits := newSplits(l)
	for _, rule := range slices.Concat(next.Rules().Rules(), next.Rules().Single()) {
		for i := range rule.Limits {
			k := rule.Sample(i, next.Rules())
			_, counts := splits.branch(k, nil)
			newest := counts[len(counts)-1].limit
			if newest == nil || !rules.OverrideOf(k).IsZero() {
				continue
			}
			p := limitParts{free: newest.Capacity}
			for _, r := range all {
				_, has := counts.usable(r, newest.Capacity, next.Version)
				p.free = p.free.Sub(has)
				p.grow = append(p.grow, counts.share(next.Version, r.Name, newest.Rate.Per).Sub(has))
			}
			limits = append(limits, p)
		}
	}
	return limits
}
