package activity

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Order says by what keys are sorted.
type Order int

// The orders.
const (
	Used   Order = iota // nearest to the limit first
	Denied              // most denied first, and what only shadow mode counts as denied last
	Asked               // most asked for first, whether admitted or not
)

// Question says what to show.
type Question struct {
	// Key is the key of the chart, "" for the busiest one.
	Key quota.Key
	// Keys and rules are sorted by Order. At most Limit of them are returned.
	Order Order
	Limit int
	// Find lists only keys with this text.
	Find string
	// Next are other rules, whose effect is estimated. They can be nil.
	Next *rules.Set
	// Domain, when set, hides the keys and rules of all other domains.
	Domain string
}

// View answers a Question. All lists of seconds end with Second. If some requests for the key of the Chart were not
// counted, the lists begin after them.
type View struct {
	Second  int64
	Chart   *Chart // nil if there is nothing to show
	Keys    []Key
	Rules   []Rule
	Regions []Region
	Effect  Effect // of Question.Next
	// RuleChart takes the place of Chart if the Question has no Key, and no key stands out.
	RuleChart *RuleChart
	// KeyRegions has, for Keys and Chart, the regions with requests in the last minute, the busiest first.
	KeyRegions map[quota.Key][]string
}

// Key is one key. Its Rule and Limit must not be changed.
type Key struct {
	Key    quota.Key
	Domain string
	// Descriptor is the key for people, on one line. Hidden values are digests.
	Descriptor string
	Rule       *rules.Rule
	Limit      *rules.Limit
	// Used is the part of the limit that is used, from 0 to 1.
	Used float64
	// AskedPerS are the tokens a second that requests ask for. Denied were denied in the last minute.
	AskedPerS, Denied float64
	// ShadowDenied is the part of Denied that shadow mode has admitted anyway, by a rule or in agents.
	ShadowDenied float64
	// Budget is what is booked of a budget. It is nil for a rate.
	Budget *budget.Usage
}

// Chart is one key with the history of each region.
type Chart struct {
	Key
	PerS    float64 // the limit in tokens a second
	Regions []Part
}

// Part is what one region does with the limit of a Chart.
type Part struct {
	Region string
	// PartPerS is what the region may admit now, and OwnPerS is its standing share.
	PartPerS, OwnPerS float64
	// Allowance takes their place for a budget: the tokens that the region may spend without asking.
	Allowance float64
	// Admitted and Denied are tokens, by second.
	Admitted, Denied []float32
}

// Rule is what all regions have decided by one rule, in requests.
type Rule struct {
	ID           string
	AdmittedPerS float64
	Denied       float64 // in the last minute
	ShadowDenied float64 // as in Key
}

// Region is one region as a whole.
type Region struct {
	Name string
	// Joined says that the region has had an agent at some time.
	Joined bool
	// Away is how long the region has been cut off, 0 if it is connected. Keeps is how long it keeps its
	// parts meanwhile, before it has only its standing shares.
	Away, Keeps quota.Micros
	Heard       quota.Micros // time since the last message, -1 if there was none in this term
	Agents      int
	Versions    []string
	Answer      quota.Micros // average time of a decision, -1 if it is unknown
	// AdmittedPerS and DeniedPerS are requests.
	AdmittedPerS, DeniedPerS float64
	WasAway                  []bool // by second
	// ShadowDomains are the domains whose shadow switch is on.
	ShadowDomains []string
}

const (
	// settled is how long after the end of a second all reports about it have arrived.
	settled = quota.Second / 2
	// earlier is how many seconds before its term a new leader learns from the first reports.
	earlier = 4
)

// Look answers a question.
func (l *Log) Look(now quota.Micros, q Question) View {
	l.mu.Lock()
	defer l.mu.Unlock()
	shown := l.keyToChart(now, q)
	v := View{Second: shown.lastSecond(now), KeyRegions: map[quota.Key][]string{}}
	from := max(v.Second-Span+4, -earlier)
	v.Second = max(v.Second, from)
	switch {
	case shown != nil && shown.isShown():
		v.Chart, from = shown.chart(now, from, v.Second)
		v.KeyRegions[shown.key] = shown.busyRegions(now)
	case q.Key == "":
		v.RuleChart = l.ruleChart(l.ruleToChart(now, q), from, v.Second)
	}
	v.Keys = l.list(now, q)
	for _, k := range v.Keys {
		v.KeyRegions[k.Key] = l.keys[nameOf(k.Key)].busyRegions(now)
	}
	if q.Next != nil {
		v.Effect = l.effect(now, q.Next)
	}
	for id, c := range l.rules {
		if !q.coversRule(id) {
			continue
		}
		admitted, _ := c.sum(5, v.Second)
		_, denied := c.sum(60, secondOf(now))
		shadowDenied := c.shadowDenied(60, secondOf(now))
		v.Rules = append(v.Rules, Rule{ID: id, AdmittedPerS: admitted / 5, Denied: denied, ShadowDenied: shadowDenied})
	}
	requests := l.requestsOfRules(v.Second)
	slices.SortFunc(v.Rules, func(a, b Rule) int {
		by := cmp.Compare(requests[b.ID], requests[a.ID])
		if q.Order == Denied {
			by = cmp.Compare(b.Denied, a.Denied)
		}
		return cmp.Or(by, cmp.Compare(a.ID, b.ID))
	})
	v.Rules = v.Rules[:min(len(v.Rules), q.Limit)]
	for _, name := range l.names() {
		region := l.regions[name].view(now, from, v.Second)
		region.ShadowDomains = q.coveredDomains(l.regions[name].shadowDomains)
		v.Regions = append(v.Regions, region)
	}
	return v
}

// Rates returns the tokens a second that a region has admitted and denied of a key, as the average of about
// ten seconds. ok is false if the Log has not counted the key for that long.
func (l *Log) Rates(now quota.Micros, k quota.Key, region string) (admitted, denied float64, ok bool) {
	const (
		seconds = 10
		late    = 6 * quota.Second // the next report can take this long
	)
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.keys[nameOf(k)]
	if e == nil {
		return 0, 0, false
	}
	i := slices.IndexFunc(e.places, func(p *place) bool { return p.region == region && p.counts != nil })
	if i < 0 {
		return 0, 0, false
	}
	to := max(e.places[i].at, now-late)
	from := quota.Micros(secondOf(to)-seconds) * quota.Second
	admitted, denied = e.places[i].counts.sum(seconds+1, secondOf(to))
	span := (to - from).Duration().Seconds()
	return admitted / span, denied / span, e.whole <= from
}

// charted returns the entry for the chart, nil if there is none. It keeps a key as long as somebody looks at it.
func (l *Log) charted(now quota.Micros, k quota.Key) *entry {
	e := l.busiest
	if k != "" {
		if e = l.keys[nameOf(k)]; e == nil && len(l.keys) < 2*maxKeys {
			e = &entry{key: k, since: now, whole: l.missed}
			l.keys[nameOf(k)] = e
		}
		if e != nil {
			e.wanted = now + wantedFor
		}
	}
	return e
}

// isShown reports whether answers may have the entry. Its limit comes with the next Tick.
func (e *entry) isShown() bool { return e.isKnown && e.limit != nil }

// lastSecond returns the newest second about which all reports have arrived. Those of heavy hitters take a second
// longer. So do those of rules, for which e is nil.
func (e *entry) lastSecond(now quota.Micros) int64 {
	if e == nil || e.isWhole() {
		now -= quota.Second
	}
	return secondOf(now-settled) - 1
}

// busyRegions returns the regions with requests in the last minute, the busiest first.
func (e *entry) busyRegions(now quota.Micros) []string {
	asked := map[string]float64{}
	for _, p := range e.places {
		if admitted, denied := p.counts.sum(60, secondOf(now)); admitted+denied > 0 {
			asked[p.region] = admitted + denied
		}
	}
	return slices.SortedFunc(maps.Keys(asked), func(a, b string) int {
		return cmp.Or(cmp.Compare(asked[b], asked[a]), cmp.Compare(a, b))
	})
}

// chart shows a key. It returns the first second of its lists.
func (e *entry) chart(now quota.Micros, from, to int64) (*Chart, int64) {
	from = min(max(from, secondOf(e.whole)+1), to)
	c := &Chart{Key: e.view(now), PerS: e.perSecond(e.limit.Capacity)}
	for _, p := range e.places {
		part := Part{Region: p.region, PartPerS: p.part, OwnPerS: p.own, Allowance: tokens(p.allowance)}
		part.Admitted, part.Denied = p.counts.list(from, to)
		c.Regions = append(c.Regions, part)
	}
	slices.SortFunc(c.Regions, func(a, b Part) int { return strings.Compare(a.Region, b.Region) })
	return c, from
}

// list returns the first keys in an order.
func (l *Log) list(now quota.Micros, q Question) (all []Key) {
	find := q.Find
	sought := searchFor(find)
	if _, isKnown := l.finds[sought.id]; find != "" && (len(l.finds) < maxFinds || isKnown) {
		l.finds[sought.id] = recentSearch{append([]string{rules.PartOfKey(find)}, sought.encoded...), now + wantedFor}
	}
	for _, e := range l.listed(now, q.Order) {
		if len(all) == q.Limit {
			break
		}
		if !e.isShown() || !q.coversKey(e.key) || find == "" && e.scores[q.Order] == 0 && e.scores[Asked] == 0 {
			continue
		}
		k := e.view(now)
		if find == "" || sought.matches(k) {
			if find != "" {
				e.wanted = now + wantedFor
			}
			all = append(all, k)
		}
	}
	return all
}

// listed returns all entries in the order of a list. For Denied, that is by the count which the list shows: the score
// is a rate, and lacks the reports since the last Tick.
func (l *Log) listed(now quota.Micros, o Order) []*entry {
	all := l.sorted(now, o)
	if o != Denied {
		return all
	}
	denied := make(map[*entry]float64, len(all))
	for _, e := range all {
		denied[e] = e.weightedDenials(secondOf(now))
	}
	slices.SortStableFunc(all, func(a, b *entry) int { return cmp.Compare(denied[b], denied[a]) })
	return all
}

func (e *entry) view(now quota.Micros) Key {
	k := Key{Key: e.key, Rule: e.rule, Limit: e.limit, Used: e.scores[Used]}
	if e.budget.Counted != nil {
		k.Budget = new(e.budget)
	}
	k.Domain, k.Descriptor = describe(e.key)
	k.Denied, k.ShadowDenied = e.denied(secondOf(now))
	admitted, denied := e.sum(5, e.lastSecond(now))
	k.AskedPerS = (admitted + denied) / 5
	return k
}

func (r *region) view(now quota.Micros, from, to int64) Region {
	v := Region{Name: r.Region, Joined: r.joined, Agents: len(r.Agents), Heard: -1, Answer: -1, WasAway: make([]bool, to-from+1)}
	if r.reported {
		v.Heard = now - r.heard
	}
	if r.awaySince != 0 {
		v.Away, v.Keeps = max(now-r.awaySince, 1), r.Left
	}
	for s := max(from, r.newest-Span+1); s <= min(to, r.newest); s++ {
		v.WasAway[s-from] = r.away[slot(s)]
	}
	admitted, denied := r.counts.sum(5, to)
	v.AdmittedPerS, v.DeniedPerS = admitted/5, denied/5
	versions := map[string]bool{}
	var sum, n quota.Micros
	for name, a := range r.agents {
		if a.version != "" && slices.Contains(r.Agents, name) {
			versions[a.version] = true
			sum, n = sum+a.answer, n+1
		}
	}
	if n > 0 {
		v.Answer = sum / n
	}
	v.Versions = slices.Sorted(maps.Keys(versions))
	return v
}

// maxText bounds the characters of a value that are shown.
const maxText = 120

// describe returns a key for people.
func describe(k quota.Key) (domain, descriptor string) {
	id, err := rules.DecodeBudgetKey(k)
	if err != nil {
		return "", printable(string(k))
	}
	var parts []string
	for _, p := range id.Parts {
		parts = append(parts, printable(p.String()))
	}
	return printable(id.Domain), strings.Join(parts, ", ")
}

// printable replaces what would not be shown as it is, for example control characters and those that change
// the direction of a text.
func printable(text string) string {
	all := []rune(strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) {
			return r
		}
		return '�'
	}, strings.ToValidUTF8(text, "�")))
	if len(all) > maxText {
		return string(all[:maxText]) + "…"
	}
	return string(all)
}
