package allowance

import (
	"maps"
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Lines is a region's store of budgets, in memory. It admits asks against allowances, collects their usage, and seals
// it into batches (R1 to R5 in the package comment). It is the reference that the Redis scripts are tested against, and
// also serves the simulator and the reporter's fallback.
//
// Its methods mirror Store, and now is the store's clock. The zero value is empty. It is not safe for concurrent use.
type Lines struct{ Lines [usage.Shards]line }

// line is one shard of a region.
type line struct {
	// Last is the id of the last booked batch. While it is 0, the line has no table, and so no allowance.
	Last uint64
	// lastNumber is the number that the books have given last.
	lastNumber uint64
	// broke is the value of last after the latest break (full resync). While they are equal, the line lacks its hints.
	broke uint64
	// defaults holds the allowances by class, and PerKey those that override them.
	defaults, PerKey map[string]quota.Tokens
	// Open has the charges since the last Seal, and sealed those of the batch sealedID. Without one, that is 0.
	Open, Sealed Entries
	sealedID     uint64
	Hints        map[quota.Key]hint
	mark         usage.Mark
	// trust is lowered when the store restarts, until the line's next answer.
	trust trust
}

// Entries are the keys that were charged, in the order of their first charge.
type Entries struct {
	ByKey map[quota.Key]entry
	Keys  []quota.Key
	Slots int // see MaxOpen
	// spills counts the entries that full ones have spilled into: see lines_spill.go.
	spills int
	// refunds sums the unbooked refunds of charges that have left the open entry: see lines_refund.go.
	refunds map[refundKey]quota.Tokens
	// writeIDs are those of the writes that the entries include, sorted by series.
	writeIDs []usage.WriteIDSet
	// predictions has the keys whose last change was a logged charge: see lines_logged.go.
	predictions usage.Predictions
}

type entry struct {
	net      quota.Tokens // what will be booked
	unbooked quota.Tokens // what counts against the allowance, never below 0
	Chosen   quota.Tokens
	plan     rules.PlanID
	others   OtherPlans   // the parts of net from before a change of plan
	at       quota.Micros // the last change
	usage.Times
	// logged is the sum of its logged charges, and isLogged says that it has had no others.
	logged   quota.Tokens
	isLogged bool
}

// named returns the entry as a batch has it under some name.
func (e entry) named(k quota.Key) usage.Entry {
	return usage.Entry{
		Key: k, Net: e.net, Chosen: e.Chosen, Plan: e.plan, Made: e.Made, Latest: e.Latest, Netted: e.Netted,
	}
}

// unbookedAt returns what an entry counts against the allowance, which is 0 once it has been unchanged for expires.
func (e entry) unbookedAt(now, expires quota.Micros) quota.Tokens {
	if expires > 0 && now-e.at >= expires {
		return 0
	}
	return e.unbooked
}

type hint struct {
	usage.Hint
	at quota.Micros
}

func (h hint) IsOver(now quota.Micros) bool {
	return max(0, now-h.at) >= h.Lasts && h.Terms == (usage.Terms{})
}

// AddTo adds what the hint says now to a verdict.
func (h hint) AddTo(v *usage.Verdict, now quota.Micros) {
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
	v.Used = usage.Add(v.Used, used)
}

// Take is Store.Take.
func (ls *Lines) Take(now quota.Micros, checks []usage.Check) []usage.Verdict {
	verdicts, fit := ls.judge(now, checks, 1)
	if !fit {
		return verdicts
	}
	isLogged := ls.mayLog(checks, verdicts)
	ls.charge(now, checks, verdicts, (*usage.Check).NeedsTable)
	for i := 0; isLogged && i < len(checks); i++ {
		ls.Lines[usage.ShardOf(checks[i].Key)].noteLogged(now, &checks[i], &verdicts[i])
	}
	return verdicts
}

// Judge returns the verdicts on some asks without charging them, and whether all fit. A store that also has rate limits
// calls it first, and Take only if those admit the request, too.
func (ls *Lines) Judge(now quota.Micros, checks []usage.Check) (verdicts []usage.Verdict, fit bool) {
	return ls.judge(now, checks, 1)
}

// judge returns the verdicts before the charge, with each allowance divided by parts.
func (ls *Lines) judge(
	now quota.Micros, checks []usage.Check, parts quota.Tokens,
) (verdicts []usage.Verdict, fit bool) {
	verdicts = make([]usage.Verdict, len(checks))
	fit = true
	var earlier map[quota.Key]quota.Tokens // what the checks so far cost
	if len(checks) > 1 {
		earlier = map[quota.Key]quota.Tokens{}
	}
	for i := range checks {
		a := &checks[i]
		l := &ls.Lines[usage.ShardOf(a.Key)]
		v := l.Read(now, a, parts)
		hasHeadroom := !v.Crowded && usage.Add(earlier[a.Key], a.Need) <= v.Spendable(a.Limit)
		v.Fits = a.IsUnchecked() || hasHeadroom && !a.CanNeverFit()
		if v.ShowsHolds(a) {
			v.Held = l.held(a.Key, &v)
		}
		verdicts[i] = v
		fit = fit && v.Fits
		if earlier != nil {
			earlier[a.Key] = usage.Add(earlier[a.Key], max(0, a.Cost))
		}
	}
	return verdicts, fit
}

// Read returns the verdict on a check before its charge, without Fits.
func (l *line) Read(now quota.Micros, a *usage.Check, parts quota.Tokens) (v usage.Verdict) {
	if l.trust == untrusted {
		return l.usageOnly().Read(now, a, parts)
	}
	allowance, known := l.PerKey[string(a.Key)]
	if !known && (!a.EmptyPlan || !l.Hints[a.Key].IsOver(now)) {
		allowance = l.defaults[a.Class]
	}
	own, entered := l.Open.ByKey[a.Key]
	unbooked := usage.Add(l.unbooked(now, a), a.Unflushed)
	v.Unready = l.isUnready(a)
	v.LocalFirst = a.LocalFirst && slices.Contains(l.mark.Classes, usage.ClassID(a.Class))
	v.Allowance = allowance / parts
	if h := l.Hints[a.Key]; !h.IsOver(now) {
		known = true
		h.AddTo(&v, now)
		v.AbovePlan = v.Terms.AbovePlan(a.Limit, v.Used)
		if (a.LocalFirst || a.EmptyPlan) && !v.LocalFirst { // the allowance may exceed what the customer has left
			left := max(0, v.Terms.Total(a.Limit)-v.Used+v.AbovePlan)
			v.Allowance = min(v.Allowance, left)
		}
	}
	v.Room = v.Allowance - unbooked
	booked := v.Used
	v.Used = usage.Add(v.Used, unbooked)
	l.countRefunds(now, a, &v, booked)
	capacity := usage.MaxOpen
	if known || a.IsRefund() {
		capacity = usage.MaxOpenKnown
	}
	needsSlot := a.Cost != 0 && !entered || a.IsRefund()
	mayNeedFurtherSlot := a.Cost != 0 && a.Until != 0 || a.Cost > 0 && own.overflows(a.Cost)
	v.Crowded = needsSlot && l.Open.Slots >= capacity || mayNeedFurtherSlot && l.Open.Slots >= usage.MaxOpenKnown
	return v
}

// unbooked returns what counts against the allowance of a key: its open and its sealed entry.
func (l *line) unbooked(now quota.Micros, a *usage.Check) quota.Tokens {
	return usage.Add(l.Open.ByKey[a.Key].unbookedAt(now, a.Expires), l.Sealed.ByKey[a.Key].unbookedAt(now, a.Expires))
}

// charge charges checks that fit, and updates their verdicts. A line without a table leaves out those that need one.
func (ls *Lines) charge(
	now quota.Micros, checks []usage.Check, verdicts []usage.Verdict, needsTable func(*usage.Check) bool,
) {
	var changed map[quota.Key]quota.Tokens // by how much the checks so far have changed the unbooked usage
	if len(checks) > 1 {
		changed = map[quota.Key]quota.Tokens{}
	}
	for i := range checks {
		a := &checks[i]
		v := &verdicts[i]
		cost := a.Cost
		change := changed[a.Key]
		switch {
		case v.Crowded, v.Unready && needsTable(a):
			cost = 0
		case a.IsUnchecked() && a.Treatment == usage.Capped:
			raise := v.Terms.Total(a.Limit) - a.Limit
			headroom := usage.Add(a.MaxUsed, raise) - usage.Add(v.Used, change)
			cost = min(cost, max(0, headroom))
		}
		v.Uncharged = max(a.Cost-cost, cost-a.Cost)
		if cost != 0 {
			l := &ls.Lines[usage.ShardOf(a.Key)]
			change += l.enter(now, a, cost)
			l.Open.addWriteID(a.WriteID)
		}
		v.Room = usage.Add(v.Room, -change)
		v.Used = usage.Add(v.Used, change)
		v.NoteRelease(a, change)
		if changed != nil {
			changed[a.Key] = change
		}
	}
}

// Add adds a cost or a refund without a check, and returns the change of the unbooked usage. A refund offsets the open
// entry only if its charge may be in there; the rest gets a separate entry. So a refund of 8 against an open 5 frees 5
// now, and 3 when it is booked.
func (es *Entries) Add(now quota.Micros, e usage.Entry, expires quota.Micros) quota.Tokens {
	if e.IsHold() {
		return es.hold(now, e, expires)
	}
	if isSettlement := e.Net > 0 && e.Latest == 0; isSettlement {
		e.Netted = max(e.Netted, e.Made)
	}
	if !e.Form().NamesCharge(e.Net) {
		return es.put(now, e, expires)
	}
	var netted quota.Tokens
	if own := es.ByKey[e.Key]; own.First != 0 && own.First <= e.Made { // its charge has not left yet
		netted = min(-e.Net, max(0, own.net))
	}
	if rest := e.Net + netted; rest < 0 {
		es.putApart(now, usage.Entry{Key: e.Key, Net: rest, Made: e.Made})
	}
	if netted == 0 {
		return 0
	}
	e.Net = -netted
	e.Netted = e.Made
	return es.put(now, e, expires)
}

// putApart adds to the separate entry for a key's refunds of one request time, which frees no allowance.
func (es *Entries) putApart(now quota.Micros, e usage.Entry) {
	e.Key = usage.LateKey(e.Key, e.Made)
	es.put(now, e, 0)
}

// putFitting is put for an amount that the entry has room for.
func (es *Entries) putFitting(now quota.Micros, e usage.Entry, expires quota.Micros) quota.Tokens {
	old, ok := es.ByKey[e.Key]
	if !ok {
		if es.ByKey == nil {
			es.ByKey = map[quota.Key]entry{}
		}
		es.Keys = append(es.Keys, e.Key)
		old.Made = e.Made
	}
	if !ok || old.isLogged {
		es.Slots += slotsOf(e.Key)
		delete(es.predictions, e.Key)
	}
	was := old.unbookedAt(now, expires)
	unbooked := unbookedAfter(was, e.Net)
	next := old
	next.net = usage.Add(old.net, e.Net)
	next.unbooked = unbooked
	next.at = now
	next.isLogged = false
	if e.Form().Replaces(e, old.Chosen > 0 || old.plan != 0, old.Latest) {
		next.Chosen = e.Chosen
		next.plan = e.Plan
	}
	next.others = es.trackPlans(old, e, next)
	next.Times = usage.FormOf(min(old.Made, e.Made)).Merged(old.Times, e)
	if next.Made == 0 { // the format of undated entries has no field for it
		next.plan = 0
	}
	es.ByKey[e.Key] = next
	return unbooked - was
}

// Seal is Store.Seal.
func (ls *Lines) Seal(lines, force usage.Set, id uint64) (batches []usage.Batch) {
	for shard := range lines.Each() {
		l := &ls.Lines[shard]
		needsBatch := len(l.Open.Keys) > 0 || l.Last == 0 || l.trust != trusted || force.Has(shard)
		if l.sealedID == 0 && needsBatch {
			l.Sealed = l.Open
			l.Open = Entries{}
			l.sealedID = id
		}
		if l.sealedID == 0 {
			continue
		}
		b := usage.Batch{Shard: shard, ID: l.sealedID, Prev: l.Last, First: l.Last != 0 && l.Last == l.broke}
		b.PrevNumber = l.lastNumber
		b.Entries = l.Sealed.List()
		b.Mark = l.mark
		b.WriteIDs = l.Sealed.writeIDs
		batches = append(batches, b)
	}
	return batches
}

// List returns what is to be booked.
func (es *Entries) List() (all []usage.Entry) {
	for _, k := range es.Keys {
		e := es.ByKey[k]
		all = e.others.AppendSplit(all, e.named(k).Listed())
	}
	return all
}

// Apply is Store.Apply.
func (ls *Lines) Apply(now quota.Micros, answers []usage.Answer) {
	for i := range answers {
		a := &answers[i]
		l := &ls.Lines[a.Shard]
		if l.sealedID == 0 || a.To != l.sealedID {
			continue
		}
		hints := l.deriveHints(a)
		if a.Last != a.To {
			*l = line{broke: a.Last}
		} else if a.Replaces {
			*l = line{broke: a.Last, Open: l.Open}
		}
		l.Last = a.Last
		l.lastNumber = a.LastNumber
		l.trust = trusted
		l.endBatch()
		l.defaults = changed(l.defaults, a.Table.Defaults)
		l.PerKey = changed(l.PerKey, a.Table.Exceptions)
		l.storeHints(now, hints)
		l.mark = a.Mark
	}
}

// endBatch forgets the sealed batch.
func (l *line) endBatch() {
	l.Sealed = Entries{}
	l.sealedID = 0
}

// changed applies changes to allowances.
func changed(all map[string]quota.Tokens, changes []usage.Allowance) map[string]quota.Tokens {
	if all == nil {
		all = map[string]quota.Tokens{}
	}
	for _, c := range changes {
		if c.Tokens == usage.None {
			delete(all, c.Name)
		} else {
			all[c.Name] = c.Tokens
		}
	}
	return all
}

// storeHints stores hints. It purges expired ones whenever the map grows past a power of two, to amortize the scan.
func (l *line) storeHints(now quota.Micros, hints []usage.Hint) {
	if l.Hints == nil {
		l.Hints = map[quota.Key]hint{}
	}
	for _, h := range hints {
		had := len(l.Hints)
		l.Hints[h.Key] = hint{h, now}
		delete(l.Open.predictions, h.Key) // it was made from the previous hint
		wasPowerOfTwo := had&(had-1) == 0
		if len(l.Hints) > had && wasPowerOfTwo {
			maps.DeleteFunc(l.Hints, func(_ quota.Key, h hint) bool { return h.IsOver(now) })
		}
	}
}

// Add adds usage that has been counted elsewhere to a line, as late costs. It returns false, and adds nothing, unless
// the line has a table that it trusts: its next answer could drop the entries.
func (ls *Lines) Add(now quota.Micros, shard int, all []usage.Entry) (added bool) {
	l := &ls.Lines[shard]
	if l.Last == 0 || l.trust != trusted {
		return false
	}
	for _, e := range all {
		l.Open.Add(now, e, 0)
	}
	return true
}

// Clone returns a copy, as a replica has it.
func (ls *Lines) Clone() *Lines {
	c := *ls
	for i := range c.Lines {
		l := &c.Lines[i]
		l.defaults = maps.Clone(l.defaults)
		l.PerKey = maps.Clone(l.PerKey)
		l.Hints = maps.Clone(l.Hints)
		for _, es := range []*Entries{&l.Open, &l.Sealed} {
			es.ByKey = maps.Clone(es.ByKey)
			es.Keys = slices.Clone(es.Keys)
			es.refunds = maps.Clone(es.refunds)
			es.writeIDs = slices.Clone(es.writeIDs)
			es.predictions = maps.Clone(es.predictions)
		}
	}
	return &c
}
