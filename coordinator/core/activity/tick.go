package activity

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// facts are what the ledger says about a key.
type facts struct {
	rule  *rules.Rule
	limit *rules.Limit
	spent quota.Tokens // of the limit, for long periods
	// budget is zero for a rate. If requests choose its number, limit is a copy with that number.
	budget budget.Usage
}

// Tick brings the Log up to date with the ledger and the connections to the regions. Call it once a second. wall is the
// Unix time, for fixed windows.
func (l *Log) Tick(now, wall quota.Micros, led *ledger.Ledger, contacts []planner.Contact) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.set = led.Current().Rules()
	l.contact(now, led, contacts)
	names := l.names()
	for k, e := range l.keys {
		if IsBlocked(k) {
			e.readBlocked(now)
			continue
		}
		if e.readBudget(led.Books(), led.Current().Rules(), names) {
			e.isKnown = e.isKnown || e.budget.Used > 0 || e.budget.Held > 0 || e.budget.Customer.Record != nil
			e.score(now)
			continue
		}
		if e.rule, e.limit = led.Current().Rules().LimitOf(e.key); e.limit == nil {
			delete(l.keys, k)
			continue
		}
		if k := e.limit.Renamed(e.key); k != e.key {
			e.restart(now, k)
		}
		e.isKnown = e.isKnown || led.Account(e.key) != nil || e.rule.Only != ""
		if e.read(now, led, names); e.windowOver(wall) {
			e.spent = 0
		}
		l.readGlobalBucket(now, e)
		e.score(now)
	}
	for id, c := range l.rules {
		if admitted, denied := c.sum(Span, secondOf(now)); admitted+denied == 0 {
			delete(l.rules, id)
		}
	}
	for id, search := range l.finds {
		if now > search.until {
			delete(l.finds, id)
		}
	}
	l.ageErasures(now)
	l.prune(now)
	l.choose(now)
	l.keepBusiestRules()
	l.chooseRule(now)
}

// contact takes the connections to the regions.
func (l *Log) contact(now quota.Micros, led *ledger.Ledger, contacts []planner.Contact) {
	still := map[string]bool{}
	for _, c := range contacts {
		still[c.Region] = true
		r, known := l.region(now, c.Region), led.Region(c.Region)
		r.Contact, r.joined = c, known != nil && known.Confirmed > 0
		for name, a := range r.agents {
			if now-a.heard > Span*quota.Second {
				delete(r.agents, name)
			}
		}
		r.follow(now, !r.joined || known.Session != nil && !known.Session.Silent)
	}
	for name := range l.regions {
		if !still[name] {
			delete(l.regions, name)
		}
	}
}

// heardLately is how long after its last message a region counts as connected, whatever its session is: the log can
// take a moment to give it a session again.
const heardLately = 2 * quota.Second

// follow notes whether the region is cut off. Its session must say so: an idle region is silent for seconds.
func (r *region) follow(now quota.Micros, inSession bool) {
	from := r.newest + 1
	switch {
	case inSession || r.reported && r.Silence < heardLately:
		r.awaySince = 0
	case r.awaySince == 0:
		r.awaySince = max(1, now-r.Silence)
		from = secondOf(r.awaySince) + 1
		if !r.reported { // since before this term
			from = -earlier
		}
	}
	to := secondOf(now)
	for s := max(from, to-Span+1); s <= to; s++ {
		r.away[slot(s)] = r.awaySince != 0
	}
	r.newest = to
}

// read notes what each region may admit of a key, and what is spent of the whole limit.
func (e *entry) read(now quota.Micros, led *ledger.Ledger, regions []string) {
	if e.isWhole() {
		e.readWhole(now, regions)
		return
	}
	a := led.Account(e.key)
	e.spent = 0
	if a != nil {
		e.spent = max(0, a.Pool().Burst-a.Level(led.Clock()))
	} else if a = led.Opening(e.key); a == nil {
		return // no rule counts it any more
	}
	e.keepPlaces(regions)
	for _, name := range regions {
		p := e.place(name)
		share, has := a.Share(name), a.Reserved(name)
		if old := led.OldShare(a, name); !old.IsZero() {
			share, has = old, old
		}
		p.part, p.own = e.perSecond(has), e.perSecond(share)
		if p.counts != nil {
			level, _ := quota.Capacity{Rate: has.Rate, Burst: p.burst}.Refill(p.level, now-p.at)
			e.spent += max(0, p.burst-level)
		}
	}
	e.spent = max(0, e.spent-led.Overflow(a), e.spentByAdmissions(now))
}

// windowOver reports whether the key is that of a fixed window that has ended. The next one has used nothing yet.
func (e *entry) windowOver(wall quota.Micros) bool {
	w := rules.WindowOf(e.key)
	return !w.IsZero() && wall >= w.End
}

// period returns the time that a limit is about: its unit, times its multiplier.
func period(l *rules.Limit) quota.Micros { return max(l.Window, l.Rate.Per) }

// perSecond returns a part of the limit in tokens a second. A fixed window has no rate, so its tokens are
// spread over the window.
func (e *entry) perSecond(c quota.Capacity) float64 {
	if rate := e.limit.Steady(c); rate.Tokens > 0 || !e.limit.InFixedWindows() {
		return rate.PerSecond()
	}
	return quota.Rate{Tokens: c.Burst, Per: period(e.limit)}.PerSecond()
}

// score computes by what the key is ranked.
func (e *entry) score(now quota.Micros) {
	newest := secondOf(now)
	age := min(newest-secondOf(e.since)+1, 60)
	admitted, denied := e.sum(60, newest)
	e.scores[Denied] = e.weightedDenials(newest) / float64(age)
	e.scores[Asked] = (admitted + denied) / float64(age)
	if period := int64(period(e.limit) / quota.Second); period <= 60 && !e.limit.InFixedWindows() && !e.isWhole() {
		n := max(period, 5)
		if n < 10 {
			newest-- // this second is not over
		}
		admitted, _ = e.sum(n, newest)
		e.scores[Used] = min(1, admitted/max(e.perSecond(e.limit.Capacity)*float64(n), 1e-9))
		return
	}
	e.scores[Used] = min(1, tokens(e.spent)/max(tokens(e.limit.Burst), 1e-9))
}

// sum returns what all regions have counted in the last n seconds up to one of them.
func (e *entry) sum(n, to int64) (admitted, denied float64) {
	for _, p := range e.places {
		a, d := p.counts.sum(n, to)
		admitted, denied = admitted+a, denied+d
	}
	return admitted, denied
}

// prune forgets the keys that are not among the first by any Order, and sets the bars for new ones.
func (l *Log) prune(now quota.Micros) {
	l.bars = [3]float64{}
	l.newcomers = nil
	l.keepFirst(now, slices.Collect(maps.Values(l.keys)))
}

// keepFirst is prune among some entries. It only raises the bars, and returns the entries that are among the first.
func (l *Log) keepFirst(now quota.Micros, all []*entry) []*entry {
	keep := map[*entry]bool{}
	for o := range l.bars {
		order(all, Order(o))
		if len(all) > keptKeys {
			l.bars[o] = max(l.bars[o], all[keptKeys].scores[o])
		}
		for _, e := range all[:min(keptKeys, len(all))] {
			keep[e] = e.scores[o] > 0 || keep[e]
		}
	}
	for _, e := range all {
		if !keep[e] && e.wanted < now {
			if e.scores[Asked] > 0 {
				l.missed = now
			}
			delete(l.keys, nameOf(e.key))
		}
	}
	return slices.DeleteFunc(all, func(e *entry) bool { return !keep[e] })
}

const (
	// clearlyBusier is by how much a key or a rule must be busier than that of the chart to take its place.
	clearlyBusier = 1.5
	// fewRequests is what an ordinary client asks for in a minute. Among many such clients, none is worth the chart.
	fewRequests = 20
	// youngFor is for how many seconds the rates of a new key say little: its first request looks like one a second.
	youngFor = 5
)

// choose selects the key that the chart shows if nobody chooses one: the busiest, but limits by the second or
// minute first. It stays until another one is clearly busier.
func (l *Log) choose(now quota.Micros) {
	weight := func(e *entry) float64 {
		if e == nil || l.keys[nameOf(e.key)] != e || IsBlocked(e.key) {
			return 0
		}
		if e.isWhole() {
			if admitted, denied := e.sum(60, secondOf(now)); denied == 0 && admitted < fewRequests {
				return 0
			}
			return e.rank(now, Asked)
		}
		if period(e.limit) > 60*quota.Second {
			return e.scores[Asked] / 1e6
		}
		return e.scores[Asked]
	}
	best := l.busiest
	for _, e := range l.sorted(now, Asked) {
		if weight(e) > clearlyBusier*weight(best) {
			best = e
		}
	}
	l.busiest = best
	if weight(best) == 0 {
		l.busiest = nil
	}
}

// rank is the score by which a key is shown. Rates are averages over youngFor seconds at least.
func (e *entry) rank(now quota.Micros, o Order) float64 {
	if o == Used {
		return e.scores[o]
	}
	age := secondOf(now) - secondOf(e.since) + 1
	return e.scores[o] * float64(min(age, youngFor)) / youngFor
}

// sorted returns all entries in the order in which they are shown.
func (l *Log) sorted(now quota.Micros, o Order) []*entry {
	return slices.SortedFunc(maps.Values(l.keys), func(a, b *entry) int {
		byDenied := cmp.Compare(b.rank(now, Denied), a.rank(now, Denied))
		return cmp.Or(cmp.Compare(b.rank(now, o), a.rank(now, o)), byDenied, cmp.Compare(a.key, b.key))
	})
}

// order sorts entries: the highest score first, then by what is denied, then by key.
func order(all []*entry, o Order) {
	slices.SortFunc(all, func(a, b *entry) int {
		return cmp.Or(cmp.Compare(b.scores[o], a.scores[o]), cmp.Compare(b.scores[Denied], a.scores[Denied]), cmp.Compare(a.key, b.key))
	})
}
