package budget

import (
	"maps"
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Lines is a region's store of budgets, in memory. It admits asks against allowances, collects their usage, and seals
// it into batches (R1 to R5 in the package comment). It is the reference that the Redis scripts are tested against, and
// also serves the simulator and the clerk's fallback.
//
// Its methods mirror Store, and now is the store's clock. The zero value is empty. It is not safe for concurrent use.
type Lines struct{ lines [Shards]line }

// line is one shard of a region.
type line struct {
	// last is the id of the last booked batch. While it is 0, the line has no table, and so no allowance.
	last uint64
	// lastNumber is the number that the books have given last.
	lastNumber uint64
	// broke is the value of last after the latest break (full resync). While they are equal, the line lacks its hints.
	broke uint64
	// defaults holds the allowances by class, and perKey those that override them.
	defaults, perKey map[string]quota.Tokens
	// open has the charges since the last Seal, and sealed those of the batch sealedID. Without one, that is 0.
	open, sealed entries
	sealedID     uint64
	hints        map[quota.Key]hint
	mark         Mark
	// trust is lowered when the store restarts, until the line's next answer.
	trust trust
}

// entries are the keys that were charged, in the order of their first charge.
type entries struct {
	byKey map[quota.Key]entry
	keys  []quota.Key
	slots int // see MaxOpen
	// refunds sums the unbooked refunds of charges that have left the open entry: see lines_refund.go.
	refunds map[refundKey]quota.Tokens
	// tickets are those of the writes that the entries include, sorted by series.
	tickets []TicketSet
	// predictions has the keys whose last change was a logged charge: see lines_logged.go.
	predictions Predictions
}

type entry struct {
	net      quota.Tokens // what will be booked
	unbooked quota.Tokens // what counts against the allowance, never below 0
	chosen   quota.Tokens
	plan     rules.PlanID
	others   OtherPlans   // the parts of net from before a change of plan
	at       quota.Micros // the last change
	times
	// logged is the sum of its logged charges, and isLogged says that it has had no others.
	logged   quota.Tokens
	isLogged bool
}

// named returns the entry as a batch has it under some name.
func (e entry) named(k quota.Key) Entry {
	return Entry{Key: k, Net: e.net, Chosen: e.chosen, Plan: e.plan, Made: e.made, Latest: e.latest, Netted: e.netted}
}

// unbookedAt returns what an entry counts against the allowance, which is 0 once it has been unchanged for expires.
func (e entry) unbookedAt(now, expires quota.Micros) quota.Tokens {
	if expires > 0 && now-e.at >= expires {
		return 0
	}
	return e.unbooked
}

type hint struct {
	Hint
	at quota.Micros
}

func (h hint) isOver(now quota.Micros) bool {
	return max(0, now-h.at) >= h.Lasts && h.Terms == (Terms{})
}

// addTo adds what the hint says now to a verdict.
func (h hint) addTo(v *Verdict, now quota.Micros) {
	v.Age = max(0, now-h.at)
	v.Terms = h.Terms
	if v.Age >= h.Lasts {
		return
	}
	v.Lasts = h.Lasts - v.Age
	used := h.Used
	if h.Next == 0 { // it falls evenly. Floats are exact enough for a hint, and a script has no others.
		used = quota.Tokens(math.Ceil(float64(h.Used) * float64(v.Lasts) / float64(h.Lasts)))
	} else {
		v.Next = h.Next - v.Age
	}
	v.Used = add(v.Used, used)
}

// Take is Store.Take.
func (ls *Lines) Take(now quota.Micros, asks []Ask) []Verdict {
	verdicts, fit := ls.judge(now, asks, 1)
	if !fit {
		return verdicts
	}
	isLogged := ls.mayLog(asks, verdicts)
	ls.charge(now, asks, verdicts, (*Ask).needsTable)
	for i := 0; isLogged && i < len(asks); i++ {
		ls.lines[ShardOf(asks[i].Key)].noteLogged(now, &asks[i], &verdicts[i])
	}
	return verdicts
}

// Judge returns the verdicts on some asks without charging them, and whether all fit. A store that also has rate limits
// calls it first, and Take only if those admit the request, too.
func (ls *Lines) Judge(now quota.Micros, asks []Ask) (verdicts []Verdict, fit bool) {
	return ls.judge(now, asks, 1)
}

// judge returns the verdicts before the charge, with each allowance divided by parts.
func (ls *Lines) judge(now quota.Micros, asks []Ask, parts quota.Tokens) (verdicts []Verdict, fit bool) {
	verdicts = make([]Verdict, len(asks))
	fit = true
	var earlier map[quota.Key]quota.Tokens // what the asks so far cost
	if len(asks) > 1 {
		earlier = map[quota.Key]quota.Tokens{}
	}
	for i := range asks {
		a := &asks[i]
		v := ls.lines[ShardOf(a.Key)].read(now, a, parts)
		hasHeadroom := !v.Crowded && add(earlier[a.Key], a.Need) <= v.Spendable(a.Limit)
		v.Fits = a.isUnchecked() || hasHeadroom
		verdicts[i] = v
		fit = fit && v.Fits
		if earlier != nil {
			earlier[a.Key] = add(earlier[a.Key], max(0, a.Cost))
		}
	}
	return verdicts, fit
}

// read returns the verdict on an ask before its charge, without Fits.
func (l *line) read(now quota.Micros, a *Ask, parts quota.Tokens) (v Verdict) {
	if l.trust == untrusted {
		return l.usageOnly().read(now, a, parts)
	}
	allowance, known := l.perKey[string(a.Key)]
	if !known {
		allowance = l.defaults[a.Class]
	}
	_, entered := l.open.byKey[a.Key]
	unbooked := add(l.unbooked(now, a), a.Aside)
	v.Unready = l.isUnready(a)
	v.LocalFirst = a.LocalFirst && slices.Contains(l.mark.Classes, ClassID(a.Class))
	v.Allowance = allowance / parts
	if h := l.hints[a.Key]; !h.isOver(now) {
		known = true
		h.addTo(&v, now)
		v.AbovePlan = v.Terms.AbovePlan(a.Limit, v.Used)
		if a.LocalFirst && !v.LocalFirst { // other regions may have spent the allowance
			left := max(0, v.Terms.Total(a.Limit)-v.Used+v.AbovePlan)
			v.Allowance = min(v.Allowance, left)
		}
	}
	v.Room = v.Allowance - unbooked
	booked := v.Used
	v.Used = add(v.Used, unbooked)
	l.countRefunds(now, a, &v, booked)
	capacity := MaxOpen
	if known || a.isRefund() {
		capacity = MaxOpenKnown
	}
	needsSlot := a.Cost != 0 && !entered || a.isRefund()
	mayNeedFurtherSlot := a.Cost != 0 && a.Until != 0
	v.Crowded = needsSlot && l.open.slots >= capacity || mayNeedFurtherSlot && l.open.slots >= MaxOpenKnown
	return v
}

// unbooked returns what counts against the allowance of a key: its open and its sealed entry.
func (l *line) unbooked(now quota.Micros, a *Ask) quota.Tokens {
	return add(l.open.byKey[a.Key].unbookedAt(now, a.Expires), l.sealed.byKey[a.Key].unbookedAt(now, a.Expires))
}

// charge charges asks that fit, and updates their verdicts. A line without a table leaves out those that need one.
func (ls *Lines) charge(now quota.Micros, asks []Ask, verdicts []Verdict, needsTable func(*Ask) bool) {
	var changed map[quota.Key]quota.Tokens // by how much the asks so far have changed the unbooked usage
	if len(asks) > 1 {
		changed = map[quota.Key]quota.Tokens{}
	}
	for i := range asks {
		a := &asks[i]
		v := &verdicts[i]
		cost := a.Cost
		change := changed[a.Key]
		switch {
		case v.Crowded, v.Unready && needsTable(a):
			cost = 0
		case a.isUnchecked():
			raise := v.Terms.Total(a.Limit) - a.Limit
			headroom := add(a.Most, raise) - add(v.Used, change)
			cost = min(cost, max(0, headroom))
		}
		v.Uncharged = max(a.Cost-cost, cost-a.Cost)
		if cost != 0 {
			l := &ls.lines[ShardOf(a.Key)]
			change += l.enter(now, a, cost)
			l.open.addTicket(a.Ticket)
		}
		v.Room = add(v.Room, -change)
		v.Used = add(v.Used, change)
		v.NoteRelease(a, change)
		if changed != nil {
			changed[a.Key] = change
		}
	}
}

// add adds a cost or a refund without a check, and returns the change of the unbooked usage. A refund offsets the open
// entry only if its charge may be in there; the rest gets a separate entry. So a refund of 8 against an open 5 frees 5
// now, and 3 when it is booked.
func (es *entries) add(now quota.Micros, e Entry, expires quota.Micros) quota.Tokens {
	if e.isHold() {
		return es.hold(now, e, expires)
	}
	if !e.form().namesCharge(e.Net) {
		return es.put(now, e, expires)
	}
	var netted quota.Tokens
	if own := es.byKey[e.Key]; own.first != 0 && own.first <= e.Made { // its charge has not left yet
		netted = min(-e.Net, max(0, own.net))
	}
	if rest := e.Net + netted; rest < 0 {
		es.putApart(now, Entry{Key: e.Key, Net: rest, Made: e.Made})
	}
	if netted == 0 {
		return 0
	}
	e.Net = -netted
	e.Netted = e.Made
	return es.put(now, e, expires)
}

// putApart adds to the separate entry for a key's refunds of one request time, which frees no allowance.
func (es *entries) putApart(now quota.Micros, e Entry) {
	e.Key = LateKey(e.Key, e.Made)
	es.put(now, e, 0)
}

// put adds to the entry named e.Key, and returns the change of its unbooked usage.
func (es *entries) put(now quota.Micros, e Entry, expires quota.Micros) quota.Tokens {
	old, ok := es.byKey[e.Key]
	if !ok {
		if es.byKey == nil {
			es.byKey = map[quota.Key]entry{}
		}
		es.keys = append(es.keys, e.Key)
		old.made = e.Made
	}
	if !ok || old.isLogged {
		es.slots += slotsOf(e.Key)
		delete(es.predictions, e.Key)
	}
	was := old.unbookedAt(now, expires)
	unbooked := max(0, add(was, e.Net))
	next := old
	next.net = add(old.net, e.Net)
	next.unbooked = unbooked
	next.at = now
	next.isLogged = false
	if e.form().replaces(e, old.chosen > 0 || old.plan != 0, old.latest) {
		next.chosen = e.Chosen
		next.plan = e.Plan
	}
	next.others = es.trackPlans(old, e, next)
	next.times = formOf(min(old.made, e.Made)).merged(old.times, e)
	if next.made == 0 { // the format of undated entries has no field for it
		next.plan = 0
	}
	es.byKey[e.Key] = next
	return unbooked - was
}

// Seal is Store.Seal.
func (ls *Lines) Seal(lines, force Set, id uint64) (batches []Batch) {
	for shard := range lines.Each() {
		l := &ls.lines[shard]
		needsBatch := len(l.open.keys) > 0 || l.last == 0 || l.trust != trusted || force.Has(shard)
		if l.sealedID == 0 && needsBatch {
			l.sealed = l.open
			l.open = entries{}
			l.sealedID = id
		}
		if l.sealedID == 0 {
			continue
		}
		b := Batch{Shard: shard, ID: l.sealedID, Prev: l.last, First: l.last != 0 && l.last == l.broke}
		b.PrevNumber = l.lastNumber
		b.Entries = l.sealed.list()
		b.Mark = l.mark
		b.Tickets = l.sealed.tickets
		batches = append(batches, b)
	}
	return batches
}

// list returns what is to be booked.
func (es *entries) list() (all []Entry) {
	for _, k := range es.keys {
		e := es.byKey[k]
		all = e.others.AppendSplit(all, e.named(k).Listed())
	}
	return all
}

// Apply is Store.Apply.
func (ls *Lines) Apply(now quota.Micros, answers []Answer) {
	for i := range answers {
		a := &answers[i]
		l := &ls.lines[a.Shard]
		if l.sealedID == 0 || a.To != l.sealedID {
			continue
		}
		hints := l.deriveHints(a)
		if a.Last != a.To {
			*l = line{broke: a.Last}
		} else if a.Replaces {
			*l = line{broke: a.Last, open: l.open}
		}
		l.last = a.Last
		l.lastNumber = a.LastNumber
		l.trust = trusted
		l.endBatch()
		l.defaults = changed(l.defaults, a.Table.Defaults)
		l.perKey = changed(l.perKey, a.Table.Exceptions)
		l.storeHints(now, hints)
		l.mark = a.Mark
	}
}

// endBatch forgets the sealed batch.
func (l *line) endBatch() {
	l.sealed = entries{}
	l.sealedID = 0
}

// changed applies changes to allowances.
func changed(all map[string]quota.Tokens, changes []Allowance) map[string]quota.Tokens {
	if all == nil {
		all = map[string]quota.Tokens{}
	}
	for _, c := range changes {
		if c.Tokens == None {
			delete(all, c.Name)
		} else {
			all[c.Name] = c.Tokens
		}
	}
	return all
}

// storeHints stores hints. It purges expired ones whenever the map grows past a power of two, to amortize the scan.
func (l *line) storeHints(now quota.Micros, hints []Hint) {
	if l.hints == nil {
		l.hints = map[quota.Key]hint{}
	}
	for _, h := range hints {
		had := len(l.hints)
		l.hints[h.Key] = hint{h, now}
		delete(l.open.predictions, h.Key) // it was made from the previous hint
		wasPowerOfTwo := had&(had-1) == 0
		if len(l.hints) > had && wasPowerOfTwo {
			maps.DeleteFunc(l.hints, func(_ quota.Key, h hint) bool { return h.isOver(now) })
		}
	}
}

// Add adds usage that has been counted elsewhere to a line, as late costs. It returns false, and adds nothing, unless
// the line has a table that it trusts: its next answer could drop the entries.
func (ls *Lines) Add(now quota.Micros, shard int, all []Entry) (added bool) {
	l := &ls.lines[shard]
	if l.last == 0 || l.trust != trusted {
		return false
	}
	for _, e := range all {
		l.open.add(now, e, 0)
	}
	return true
}

// Clone returns a copy, as a replica has it.
func (ls *Lines) Clone() *Lines {
	c := *ls
	for i := range c.lines {
		l := &c.lines[i]
		l.defaults = maps.Clone(l.defaults)
		l.perKey = maps.Clone(l.perKey)
		l.hints = maps.Clone(l.hints)
		for _, es := range []*entries{&l.open, &l.sealed} {
			es.byKey = maps.Clone(es.byKey)
			es.keys = slices.Clone(es.keys)
			es.refunds = maps.Clone(es.refunds)
			es.tickets = slices.Clone(es.tickets)
			es.predictions = maps.Clone(es.predictions)
		}
	}
	return &c
}
