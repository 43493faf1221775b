package scenario

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
	"github.com/quorate/quorate/sim/internal/plan"
)

// `limit` is short for a rule document with one descriptor, and one key:
const (
	domain     = "sim"
	descriptor = "tenant"
	tenant     = "acme"
)

var (
	// asInACluster reads rules with a cluster's defaults. A meter counts estimates unless it says otherwise, because saved
	// runs have both kinds.
	asInACluster = rules.Input{Defaults: &rules.Defaults{KeepMeters: true}}
	// rateKeys are the keys of `limit` that belong to rate_limit, with their names there.
	rateKeys = map[string]string{"rate": "requests_per_unit", "unit": "unit", "unit_multiplier": "unit_multiplier"}
	// quotaKeys are the keys that belong to its quota block.
	quotaKeys = []string{"burst", "max_debt", "standing_share", "weights", "on_disconnect", "on_store_failure", "cold_start_wait", "on_cold_start", "algorithm", "align", "time_zone"}
)

// limits reads the rules and the keys of the requests, in either form.
func (r *reader) limits(f field, there map[string]field, p *plan.Plan) []group {
	limit, short := there["limit"]
	text, long := there["rules"]
	switch {
	case short && long:
		text.KeyProblem("`limit` and `rules` are mutually exclusive; remove one")
		return nil
	case short:
		if k, ok := there["keys"]; ok {
			k.KeyProblem("`keys` belong to `rules`; a `limit` has one key, %s=%s", descriptor, tenant)
		}
		p.Keys = []plan.Key{{Domain: domain, Entries: []rules.Entry{{Key: descriptor, Value: tenant}}}}
		r.short(limit, there["edits"], p)
		return []group{{name: descriptor + "=" + tenant, count: 1}}
	case long:
		set := r.document(text, &p.Rules)
		var groups []group
		if k, ok := there["keys"]; ok {
			groups = r.keys(k, set, p)
		} else {
			text.KeyProblem("`rules` requires `keys`, the keys to send requests for")
		}
		r.edits(there["edits"], set, p)
		if lower, ok := there["begins_with"]; ok {
			if first := r.document(lower, &p.Lower); first != nil && set != nil {
				r.compare(lower, set, first, p)
			}
		}
		return groups
	}
	f.Problem("`limit` is missing, or `rules` and `keys`")
	return nil
}

// document reads a rule document.
func (r *reader) document(f field, to *[]quota.Source) *rules.Set {
	text := text(f)
	if text == "" {
		return nil
	}
	set, stored, err := asInACluster.Parse([]quota.Source{{Text: text}})
	var found rules.Problems
	switch {
	case errors.As(err, &found):
		for _, one := range found {
			at, node := f, yaml.Node{Line: f.Value.Line, Column: f.Value.Column}
			if f.Value.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 && one.Line > 0 {
				// The text begins on the next line. Its indentation is unknown, so leave out the
				// column.
				node.Line, node.Column = node.Line+one.Line, 0
			}
			at.Value = &node
			at.Problem("in the rule document: %s", one.Message)
		}
		return nil
	case err != nil:
		f.Problem("in the rule document: %v", err)
		return nil
	}
	*to = []quota.Source{{Name: set.Domains()[0] + ".yaml", Text: stored[0].Text}}
	return set
}

// short makes rule documents from `limit` and its edits.
func (r *reader) short(f, edits field, p *plan.Plan) {
	limit := r.settings(f, p, true)
	if limit == nil {
		return
	}
	set, source := r.written(f, limit)
	if set == nil {
		return
	}
	p.Rules = []quota.Source{source}
	if !edits.Exists() {
		return
	}
	for _, item := range edits.List() {
		edited := r.settings(item, p, false)
		if edited == nil {
			continue
		}
		for name, value := range limit {
			if _, ok := edited[name]; !ok {
				edited[name] = value
			}
		}
		if next, source := r.written(item, edited); next != nil {
			p.Edited = append(p.Edited, []quota.Source{source})
			r.compare(item, set, next, p)
		}
	}
}

// settings reads the keys of `limit`, or of an edit of it.
func (r *reader) settings(f field, p *plan.Plan, whole bool) map[string]field {
	known := keys{}
	for _, name := range append(slices.Collect(maps.Keys(rateKeys)), quotaKeys...) {
		known[name] = func(field) {}
	}
	known["weights"] = func(f field) {
		for _, g := range f.Mapping() {
			if !slices.Contains(names(p), g.Key) {
				f.Problem("there is no region `%s`%s", g.Key, strictyaml.DidYouMean(g.Key, names(p)))
			}
		}
	}
	there := r.mapping(f, known)
	if _, ok := there["rate"]; whole && there != nil && !ok {
		f.Problem("`rate` of the limit is missing")
		return nil
	}
	return there
}

// written makes the rule document of a limit. Package rules checks the values, and written reports
// its messages at their place in the scenario.
func (r *reader) written(f field, limit map[string]field) (*rules.Set, quota.Source) {
	scalar := func(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }
	mapping := func(pairs ...*yaml.Node) *yaml.Node { return &yaml.Node{Kind: yaml.MappingNode, Content: pairs} }
	rate, extras := mapping(), mapping()
	places := map[string]field{}
	for _, name := range []string{"rate", "unit", "unit_multiplier"} {
		if g, ok := limit[name]; ok {
			rate.Content = append(rate.Content, scalar(rateKeys[name]), g.Value)
			places[rateKeys[name]] = g
		} else if name == "unit" {
			rate.Content = append(rate.Content, scalar("unit"), scalar("second"))
		}
	}
	for _, name := range quotaKeys {
		if g, ok := limit[name]; ok {
			extras.Content = append(extras.Content, scalar(name), g.Value)
			places[name] = g
		}
	}
	if len(extras.Content) > 0 {
		rate.Content = append(rate.Content, scalar("quota"), extras)
	}
	doc := mapping(scalar("domain"), scalar(domain), scalar("descriptors"), &yaml.Node{
		Kind: yaml.SequenceNode, Content: []*yaml.Node{mapping(scalar("key"), scalar(descriptor), scalar("rate_limit"), rate)},
	})
	text, err := yaml.Marshal(doc)
	if err != nil {
		f.Problem("%v", err)
		return nil, quota.Source{}
	}
	source := quota.Source{Name: domain + ".yaml", Text: string(text)}
	set, stored, err := asInACluster.Parse([]quota.Source{source})
	var found rules.Problems
	if !errors.As(err, &found) {
		return set, stored[0]
	}
	for _, one := range found {
		at := f
		for _, step := range strings.Split(one.Key, ".") {
			if g, ok := places[step]; ok {
				at = g
			}
		}
		at.Problem("%s", strings.ReplaceAll(one.Message, "requests_per_unit", "rate"))
	}
	return nil, quota.Source{}
}

// edits reads the documents that replace the first one.
func (r *reader) edits(f field, set *rules.Set, p *plan.Plan) {
	if !f.Exists() {
		return
	}
	for _, item := range f.List() {
		var sources []quota.Source
		edited := r.document(item, &sources)
		if edited == nil || set == nil {
			continue
		}
		p.Edited = append(p.Edited, sources)
		r.compare(item, set, edited, p)
	}
}

// compare reports an edit that raises the limit of a key, or counts its requests in another way. Wrong
// denials and real processes are judged by the first limit alone. Plans that are drawn or explored may do it.
func (r *reader) compare(f field, first, edited *rules.Set, p *plan.Plan) {
	if p.Explore || p.Features != nil {
		return
	}
	for _, k := range p.Keys {
		was, is := limitOf(first, k), limitOf(edited, k)
		if was == nil {
			continue // already reported at the key
		}
		if is == nil || is.Rate.Per != was.Rate.Per || !was.Covers(is.Capacity) || is.MaxDebt != was.MaxDebt || is.OnColdStart != was.OnColdStart || is.Algorithm != was.Algorithm {
			f.Problem("an edit can lower the limit of the first rules, but not raise it, change its period, debts or algorithm, or remove it; this one does so for %s", keyName(k.Entries))
			return
		}
	}
}
