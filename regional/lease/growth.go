// How much the standing shares of a region have grown, and what its buckets had then. A share that grows gets no tokens, because
// others may have spent them.

package lease

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// growth says that a standing share has grown, and others may have had the new tokens.
type growth struct {
	At quota.Micros `json:"at_us"` // on the store's clock, 0 for never
	// A bucket without a record lacked the part Lacks/Of of its share then.
	Lacks quota.Tokens `json:"lacks"`
	Of    quota.Tokens `json:"of"`
	// The share had at least this rate before, from Start on.
	Rate  quota.Rate   `json:"rate,omitzero"`
	Start quota.Micros `json:"start_us,omitempty"`
}

// empty is the growth of a share without any tokens.
func empty(at quota.Micros) growth { return growth{At: at, Lacks: 1, Of: 1} }

// tokens returns what a bucket without a record had when its share had grown.
func (g growth) tokens(share quota.Capacity) quota.Tokens {
	if g.Of == 0 {
		return share.Burst
	}
	return share.Burst.Part(g.Of-g.Lacks, g.Of)
}

// lack raises the part that is missing, if only left tokens of a share are there.
func (g *growth) lack(left, of quota.Tokens) {
	if left < of && (g.Of == 0 || !atLeast(g.Lacks, g.Of, of-left, of)) {
		g.Lacks, g.Of = of-left, of
	}
}

// unused returns what a bucket without a record had when this configuration was adopted. before is its share until
// then.
func (a *Adoption) unused(before quota.Capacity, grown growth) quota.Tokens {
	start, had := grown.At, grown.tokens(before)
	if a.emptyAt > start {
		start, had = a.emptyAt, 0
	}
	if start == 0 {
		return had
	}
	refilled, _ := before.Refill(0, a.since-start)
	return max(had, refilled)
}

// earlier returns a rate that a share had at least until this configuration was adopted, and since when. rate is its last
// one. If the share has grown before, the smaller rate for a longer time may have given more.
func (a *Adoption) earlier(rate quota.Rate, grown growth) (quota.Rate, quota.Micros) {
	least, start, last := grown.Rate, max(grown.Start, a.emptyAt), max(grown.At, a.emptyAt)
	if covers(quota.Capacity{Rate: least}, quota.Capacity{Rate: rate}) {
		least = rate
	}
	gives := func(r quota.Rate, from quota.Micros) quota.Tokens {
		gained, _ := quota.Capacity{Rate: r, Burst: quota.MaxTokens}.Refill(0, a.since-from)
		return gained
	}
	if gives(least, start) > gives(rate, last) {
		return least, start
	}
	return rate, last
}

// gained returns when share alone has refilled base since a time.
func gained(share quota.Capacity, base quota.Tokens, since quota.Micros) quota.Micros {
	passed, ok := share.TimeTo(0, base)
	if !ok {
		return bucket.Forever
	}
	return min(bucket.Forever, since+passed)
}

// growth returns how standing shares may last have grown, this configuration included: for most limits, and for others and
// single keys. Most is that of the earliest growth, so there are few others after an edit of one rule.
func (a *Adoption) growth() (most growth, others, single map[string]growth) {
	if a.prev == nil && !a.unknown {
		return growth{}, nil, nil
	}
	if a.unknown {
		return empty(a.since), nil, nil
	}
	keys, removed := a.removed()
	others = make(map[string]growth)
	for _, r := range a.Set.Rules() {
		for i := range r.Limits {
			g := a.grew(r, i, r.Sample(i, a.Set, a.prev.set), removed)
			if len(others) == 0 || g.At < most.At {
				most = g
			}
			others[limitOf(r.ID, &r.Limits[i])] = g
		}
	}
	single = a.singleGrowth(keys, others, removed)
	maps.DeleteFunc(others, func(_ string, g growth) bool { return g == most })
	return most, others, single
}

// singleGrowth returns how the shares of single keys may last have grown, if that differs from their
// rules. It leaves out keys whose shares have refilled since. keys had rules of their own.
func (a *Adoption) singleGrowth(keys map[string]bool, rule map[string]growth, removed removedRules) map[string]growth {
	for id := range a.single {
		keys[rules.EntriesOf(quota.Key(id))] = true
	}
	for _, r := range slices.Concat(a.prev.set.Single(), a.Set.Single()) {
		keys[r.Only] = true
	}
	single := make(map[string]growth)
	resets := a.formerResets()
	for entries := range keys {
		r := a.Set.OnlyFor(entries)
		for i := 0; r != nil && i < len(r.Limits); i++ {
			l := &r.Limits[i]
			rest := rule[limitOf(r.ID, l)]
			for id, name := range namesOf(r, i, resets[entries]) {
				g := a.grew(r, i, name, removed)
				if rest != g && max(g.At, rest.At)+a.refilling(l) > a.since {
					single[id] = g
				}
			}
		}
	}
	return single
}

// refilling returns how long it takes at most until an empty standing share is full again. Fixed windows
// that began before are over then.
func (a *Adoption) refilling(l *rules.Limit) quota.Micros {
	share := l.StandingShare(a.Region, a.Shares)
	fill, _ := share.TimeTo(0, share.Burst)
	return max(fill, 2*l.Rate.Per)
}

// removed returns the rules that were removed. More general rules may count their requests now. Many rules are for a
// single customer: it returns the keys of these instead, if there are few.
func (a *Adoption) removed() (keys map[string]bool, removed removedRules) {
	ids := make(map[string]bool)
	for _, r := range a.Set.Rules() {
		ids[r.ID] = true
	}
	keys, removed = make(map[string]bool), removedRules{}
	for _, r := range a.prev.set.Rules() {
		switch {
		case ids[r.ID], len(r.Limits) == 0: // an exemption has counted nothing
		case len(keys) < maxSingle && a.countsOne(r):
			keys[rules.EntriesOf(r.Sample(0, a.prev.set))] = true
		default:
			removed.add(r)
		}
	}
	return keys, removed
}

// countsOne reports whether a removed rule has counted a single key, which has the same name now.
func (a *Adoption) countsOne(r *rules.Rule) bool {
	if slices.ContainsFunc(r.Path(), func(e rules.Entry) bool { return anyValue(e.Value) }) {
		return false
	}
	entries := rules.EntriesOf(r.Sample(0, a.prev.set))
	now := a.Set.OnlyFor(entries)
	return now == nil || len(now.Limits) == 0 || rules.EntriesOf(now.Sample(0, a.Set)) == entries
}

func anyValue(value string) bool { return value == "" || strings.Contains(value, "*") }

// removedRules has the values of removed rules, by the names of requestsOf: those of rules that accept any value or a
// pattern, and the others, which may be many.
type removedRules map[string]*removedValues

type removedValues struct {
	open  [][]string
	exact map[string][]string // by the values together
}

func (all removedRules) add(r *rules.Rule) {
	names, values := requestsOf(r)
	same := all[names]
	if same == nil {
		same = &removedValues{exact: map[string][]string{}}
		all[names] = same
	}
	if slices.ContainsFunc(values, anyValue) {
		same.open = append(same.open, values)
	} else {
		same.exact[strings.Join(values, "\x00")] = values
	}
}

// requestsOf returns the domain and the names of the keys that requests must have for a rule, and their values.
func requestsOf(r *rules.Rule) (names string, values []string) {
	path := r.Path()
	slices.SortFunc(path, func(a, b rules.Entry) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value)) })
	names = r.Domain
	for _, e := range path {
		names += "\x00" + e.Key
		values = append(values, e.Value)
	}
	return names, values
}

// mayCount reports whether a removed rule may have counted some requests of r.
func (all removedRules) mayCount(r *rules.Rule) bool {
	if len(all) == 0 {
		return false
	}
	names, values := requestsOf(r)
	same := all[names]
	if same == nil {
		return false
	}
	overlaps := func(others []string) bool {
		return slices.EqualFunc(values, others, func(x, y string) bool { return x == y || anyValue(x) || anyValue(y) })
	}
	if slices.ContainsFunc(same.open, overlaps) || same.exact[strings.Join(values, "\x00")] != nil {
		return true
	}
	return slices.ContainsFunc(values, anyValue) && slices.ContainsFunc(slices.Collect(maps.Values(same.exact)), overlaps)
}

// grew returns how the standing shares of a key of a rule's limit may last have grown. If no
// rule counted a key before, its bucket starts full and its share has not grown, unless versions
// were skipped.
func (a *Adoption) grew(r *rules.Rule, limit int, key quota.Key, removed removedRules) (last growth) {
	if removed.mayCount(r) {
		return empty(a.since)
	}
	was, grown, counted := a.before(key)
	share := r.Limits[limit].StandingShare(a.Region, a.Shares)
	switch {
	case counted && covers(was, share):
		last = growth{At: grown.At, Rate: grown.Rate, Start: grown.Start}
		last.lack(grown.tokens(was), share.Burst)
	case counted:
		last.At = a.since
		last.Rate, last.Start = a.earlier(was.Rate, grown)
		last.lack(a.unused(was, grown), share.Burst)
	case !a.next:
		return empty(a.since)
	}
	return last
}

// covers reports whether a is at least b in burst and in rate, exactly.
func covers(a, b quota.Capacity) bool {
	return a.Burst >= b.Burst && (b.Rate.Tokens == 0 || a.Rate.Per > 0 && b.Rate.Per > 0 && atLeast(a.Rate.Tokens, quota.Tokens(a.Rate.Per), b.Rate.Tokens, quota.Tokens(b.Rate.Per)))
}

// atLeast reports whether a/b >= c/d.
func atLeast(a, b, c, d quota.Tokens) bool {
	ahi, alo := bits.Mul64(uint64(a), uint64(d))
	chi, clo := bits.Mul64(uint64(c), uint64(b))
	return ahi > chi || ahi == chi && alo >= clo
}
