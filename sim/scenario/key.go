package scenario

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/plan"
)

// maxKeys is the largest number of keys in a plan: each has its own auditor.
const maxKeys = 1_000_000

// keys reads the keys of the requests.
func (r *reader) keys(f field, set *rules.Set, p *plan.Plan) (groups []group) {
	taken := map[string]bool{}
	for _, item := range r.list(f, "key") {
		one := plan.Key{}
		if domains := set.Domains(); len(domains) == 1 {
			one.Domain = domains[0]
		}
		g := group{first: len(p.Keys), count: 1}
		there := r.mapping(item, keys{
			"domain":     func(f field) { one.Domain = text(f) },
			"name":       func(f field) { g.name = text(f) },
			"count":      func(f field) { g.count = int(whole(f, 1, maxKeys)) },
			"descriptor": func(f field) { one.Entries = entries(f) },
			"override": func(f field) {
				var err error
				if one.Override, err = rules.ParseOverride(text(f)); err != nil && f.Value.Value != "" {
					f.Problem("%v", err)
				}
			},
		})
		switch {
		case there == nil:
			continue
		case one.Domain == "" && set != nil:
			item.Problem("`domain` of the key is missing; the rules have several")
		case len(one.Entries) == 0:
			item.Problem("`descriptor` of the key is missing, like {user: ann}")
			continue
		}
		if g.name == "" {
			g.name = keyName(one.Entries)
		}
		if taken[g.name] {
			item.Problem("there are two keys `%s`; give one a different `name`", g.name)
		}
		taken[g.name] = true
		for i := range g.count {
			k := one
			if g.count > 1 {
				k.Entries = append([]rules.Entry(nil), one.Entries...)
				k.Entries[len(k.Entries)-1].Value += fmt.Sprintf("-%d", i+1)
			}
			switch {
			case i > 0 || set == nil || limitOf(set, k) != nil:
			case !k.Override.IsZero():
				item.Problem("the limit of %s of the domain %s cannot be overridden; set `allow_override: true` in the rules",
					keyName(k.Entries), k.Domain)
			default:
				item.Problem("no rule limits %s of the domain %s", keyName(k.Entries), k.Domain)
			}
			p.Keys = append(p.Keys, k)
		}
		groups = append(groups, g)
	}
	return groups
}

// limitOf returns the limit against which a key is audited, nil for none.
func limitOf(set *rules.Set, k plan.Key) *rules.Limit {
	if !k.Override.IsZero() {
		_, l, _ := set.Overridden(k.Domain, k.Entries, k.Override)
		return l
	}
	if rule := set.Match(k.Domain, k.Entries); rule != nil && len(rule.Limits) > 0 {
		return &rule.Limits[0]
	}
	return nil
}

func entries(f field) (entries []rules.Entry) {
	for _, g := range f.Mapping() {
		entries = append(entries, rules.Entry{Key: g.Key, Value: text(g)})
	}
	return entries
}

// keyName is the default name of a key.
func keyName(entries []rules.Entry) string {
	var parts []string
	for _, e := range entries {
		parts = append(parts, e.Key+"="+e.Value)
	}
	return strings.Join(parts, ",")
}
