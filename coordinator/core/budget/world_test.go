package budget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

const (
	hour = 3600 * quota.Second
	day  = 24 * hour
	// step is the resolution of a world's time.
	step = 5 * millisecond
)

// began is when worlds begin: a Tuesday, at noon.
var began = quota.Micros(time.Date(2027, 1, 12, 12, 0, 0, 0, time.UTC).UnixMicro())

// world is the whole kernel in one goroutine: books, a leader, and regions with one store and one agent each.
type world struct {
	t       testing.TB
	rand    *rand.Rand
	now     quota.Micros // since began
	cfg     Config
	limits  []quota.KeyLimit
	books   *Books
	planner *Planner
	term    quota.Micros // when it began
	ahead   quota.Micros // the error of the leader's clock
	tickAt  quota.Micros
	sites   []*site
	events  []event

	oneWay quota.Micros
	// tamper changes a command before it is committed, and booked is called for each batch that the books take.
	tamper func(*Command)
	booked func(region string, bk Booking)
}

// site is a region.
type site struct {
	w        *world
	name     string
	lines    *allowance.Lines
	reporter *allowance.Reporter
	round    *allowance.Round // that is open

	cut, storeDown bool
	lose           float64 // of its messages
}

type event struct {
	at quota.Micros
	do func()
}

func newWorld(t testing.TB, seed uint64, document string, regions ...string) *world {
	return newWorldAt(t, quota.NewestVersion, seed, document, regions...)
}

// newWorldAt returns a world in a cluster of some version.
func newWorldAt(t testing.TB, cluster quota.ClusterVersion, seed uint64, document string, regions ...string) *world {
	w := &world{t: t, rand: rand.New(rand.NewPCG(seed, 1)), books: NewBooks(), planner: NewPlanner(), now: step, oneWay: step}
	w.cfg.Cluster = cluster
	for _, name := range regions {
		w.weigh(name, 1)
	}
	w.edit(document)
	return w
}

// limit returns a document with one limit for each user.
func limit(requests int, unit, block string) string {
	return fmt.Sprintf("{domain: shop, descriptors: [{key: user, rate_limit: {unit: %s, requests_per_unit: %d, quota: {%s}}}]}", unit, requests, block)
}

func (w *world) edit(document string) {
	w.cfg.Sources = []quota.Source{{Name: "shop.yaml", Text: document}}
	set, err := rules.Parse(w.cfg.Sources)
	if err != nil {
		w.t.Fatal(err)
	}
	w.cfg.Rules = set
	w.cfg.RulesVersion++
	w.follow()
}

func (w *world) upgradeTo(v quota.ClusterVersion) {
	w.cfg.Cluster = v
	w.follow()
}

// finishEdit rolls shards over until all accounts follow the last edit, as the leader does before regions get it.
func finishEdit(t testing.TB, b *Books) {
	for b.Behind() != 0 {
		if err := b.Post(Command{Turn: b.NextTurn(b.Behind())}); err != nil {
			t.Fatal(err)
		}
	}
}

func (w *world) follow() {
	w.cfg.Version++
	w.cfg.Rules, w.cfg.Regions = w.cfg.Rules.With(w.limits), nil
	for _, s := range w.cfg.Shares {
		w.cfg.Regions = append(w.cfg.Regions, s.Region)
	}
	w.books.Follow(w.cfg)
}

// weigh adds a region, changes its weight, or removes it by force with a weight below 0.
func (w *world) weigh(name string, weight int64) {
	all := slices.DeleteFunc(slices.Clone(w.cfg.Shares), func(s quota.Share) bool { return s.Region == name })
	if weight >= 0 {
		all = append(all, quota.Share{Region: name, Weight: weight})
	}
	slices.SortFunc(all, func(a, b quota.Share) int { return cmp.Compare(a.Region, b.Region) })
	if w.cfg.Shares = all; w.site(name) == nil {
		s := &site{w: w, name: name, lines: new(allowance.Lines)}
		s.reporter = allowance.NewReporter(allowance.ReporterConfig{
			Store: s, Agents: func() int { return 1 }, Rand: w.rand.Uint64, Wake: func() {}, Failed: func(error) {},
		})
		w.sites = append(w.sites, s)
	}
	w.follow()
}

func (w *world) site(name string) *site {
	if i := slices.IndexFunc(w.sites, func(s *site) bool { return s.name == name }); i >= 0 {
		return w.sites[i]
	}
	return nil
}

func (w *world) elect() { w.planner, w.term = NewPlanner(), w.now }

// restore begins new books from the accounts of a backup.
func (w *world) restore(backup Command) {
	w.books = NewBooks()
	w.follow()
	w.post(backup)
	w.elect()
}

func (w *world) backup() Command {
	return Command{
		Now: w.books.Now(), Windows: w.books.Windows(), Absences: w.books.Absences(), Accounts: w.books.Accounts(),
		Restored: w.books.cfg.Cluster >= quota.InvoiceVersion, Positions: w.books.Positions(),
	}
}

// amend changes a record as the leader does.
func (w *world) amend(c Change) error {
	m := &Amendment{At: began + w.now, Who: "billing", Changes: []Change{c}}
	post := w.planner.Amend(w.now-w.term, began+w.now+w.ahead, w.books, m)
	if w.tamper != nil {
		w.tamper(&post)
	}
	return w.books.Post(post)
}

func (w *world) post(p Command) {
	if w.tamper != nil {
		w.tamper(&p)
	}
	var booked []Booking
	for _, bk := range p.Bookings {
		if w.books.region(p.Region).lines[bk.Shard].accepts(&usage.Batch{
			ID: bk.ID, Prev: bk.Prev, PrevNumber: bk.PrevNumber,
		}) {
			booked = append(booked, bk)
		}
	}
	if err := w.books.Post(p); err != nil {
		w.t.Fatal(err)
	}
	for i := 0; w.booked != nil && i < len(booked); i++ {
		w.booked(p.Region, booked[i])
	}
}

// pass lets time pass.
func (w *world) pass(d quota.Micros) {
	for end := w.now + d; w.now < end; w.now += step {
		for i := 0; i < len(w.events); i++ {
			if e := w.events[i]; e.at <= w.now {
				w.events, i = slices.Delete(w.events, i, i+1), i-1
				e.do()
			}
		}
		if w.now >= w.tickAt {
			post, _ := w.planner.Tick(w.now-w.term, began+w.now+w.ahead, w.books)
			w.post(post)
			w.tickAt = w.now + TickEvery
		}
		for w.planner.Sweep(w.now-w.term, w.books) {
		}
		for _, s := range w.sites {
			s.act()
		}
	}
}

// skip lets a long time pass in which nothing happens.
func (w *world) skip(d quota.Micros) {
	w.now += d
	for _, s := range w.sites {
		if r := w.books.region(s.name); r != nil && !s.cut && !s.storeDown {
			w.planner.peer(r).lastSeen = w.now - w.term
		}
	}
	w.tickAt = 0
	w.pass(step)
}

// send delivers a message, or loses it, or delivers it again much later.
func (s *site) send(do func()) {
	w := s.w
	if s.cut || w.rand.Float64() < s.lose {
		return
	}
	w.events = append(w.events, event{w.now + w.oneWay, do})
	if w.rand.Float64() < s.lose {
		w.events = append(w.events, event{w.now + quota.Micros(w.rand.Int64N(int64(3*quota.Second))), do})
	}
}

func (s *site) act() {
	w := s.w
	if !s.cut && !s.storeDown {
		if due, _ := w.planner.Due(w.now-w.term, w.books, s.name); due != 0 {
			s.send(func() { s.reporter.Nudge(due) })
		}
	}
	if s.round != nil || s.reporter.Next(w.now) > 0 {
		return
	}
	round, _ := s.reporter.Begin(context.Background(), w.now)
	s.round = &round
	end := func(resp *usage.Response) {
		if s.round == &round {
			s.round = nil
			_ = s.reporter.End(context.Background(), w.now, &round, resp)
		} else if resp != nil && !s.storeDown { // as if another agent had sent the batches
			s.lines.Apply(w.now, resp.Answers)
		}
	}
	if round.Empty() {
		end(nil)
		return
	}
	w.events = append(w.events, event{w.now + 2*w.oneWay + 50*millisecond, func() { end(nil) }})
	s.send(func() {
		if w.books.region(s.name) == nil {
			return
		}
		round.Wall = began + w.now // no message is on its way for as long as skip pretends
		w.post(w.planner.Receive(w.now-w.term, began+w.now+w.ahead, w.books, s.name, &round.Request))
		resp := w.planner.Answer(w.now-w.term, w.books, s.name, &round.Request)
		s.send(func() { end(&resp) })
	})
}

var errStoreDown = errors.New("the store is down")

func (s *site) Take(_ context.Context, checks []usage.Check) ([]usage.Verdict, error) {
	if s.storeDown {
		return nil, errStoreDown
	}
	return s.lines.Take(s.w.now, checks), nil
}

func (s *site) Seal(_ context.Context, lines, force usage.Set, id uint64) ([]usage.Batch, usage.Set, error) {
	if s.storeDown {
		return nil, 0, errStoreDown
	}
	return s.lines.Seal(lines, force, id), lines, nil
}

func (s *site) Apply(_ context.Context, answers []usage.Answer) error {
	if s.storeDown {
		return errStoreDown
	}
	s.lines.Apply(s.w.now, answers)
	return nil
}

// ClaimSweep grants every sweep, as a store does that has lost its log.
func (*site) ClaimSweep(context.Context, quota.Micros) (usage.SweepClaim, error) {
	return usage.SweepClaim{Granted: true}, nil
}

func (*site) FinishSweep(context.Context, uint64, usage.Set) error { return nil }

func (s *site) Flush(_ context.Context, flushes []usage.Flush) ([]uint64, error) {
	if s.storeDown {
		return nil, errStoreDown
	}
	return s.lines.Flush(s.w.now, flushes), nil
}

// check returns what a request with some entries asks for.
func (w *world) check(cost int, entries ...rules.Entry) usage.Check {
	rule := w.cfg.Rules.Match("shop", entries)
	l := &rule.Limits[0]
	a := usage.Check{
		Key: quota.Key(rule.AppendBudgetKey(nil, "shop", entries, 0)), Class: l.Class(), Cost: tokens(cost), Need: tokens(max(0, cost)),
		Limit: l.Burst, Treatment: usage.Uncapped, Expires: l.LongestWindow() + l.LongestWindow()/50,
	}
	a.LocalFirst = l.IsLocalFirstBudget()
	if a.LocalFirst && l.InFixedWindows() {
		a.PeriodStart = l.WindowAt(began + w.now).Start
	}
	if l.Chosen() {
		a.Chosen = l.Burst
	}
	if w.cfg.Cluster >= quota.DefaultsVersion {
		a.Plan = l.PlanID()
	}
	if l.ServesOverage() {
		a.Chosen = l.Burst
		a.Need = 0
		a.Treatment = usage.Metered
	}
	if w.cfg.Cluster >= quota.EnforcementVersion {
		a.Made = began + w.now
	}
	return a
}

func user(name string) rules.Entry { return rules.Entry{Key: "user", Value: name} }

func tokens(n int) quota.Tokens { return quota.Tokens(n) * quota.Token }

// take decides at once.
func (s *site) take(a usage.Check) allowance.Outcome {
	all, ok := s.reporter.Take(context.Background(), s.w.now, []usage.Check{a})
	if !ok {
		all = s.reporter.TakeInMemory(s.w.now, []usage.Check{a}, true)
	}
	return all[0]
}

// await decides as for a caller that waits.
func (s *site) await(a usage.Check, most quota.Micros) (o allowance.Outcome, waited quota.Micros) {
	for o = s.take(a); o.Coming && waited < most; o = s.take(a) {
		s.w.pass(step)
		waited += step
	}
	return o, waited
}

// spend asks again and again, and returns how many tokens it has got, at most n.
func (s *site) spend(n, cost int, entries ...rules.Entry) (got int) {
	for got < n {
		cost = min(cost, n-got)
		switch o, _ := s.await(s.w.check(cost, entries...), 4*quota.Second); {
		case o.Fits:
			got += cost
		case cost == 1:
			return got
		default:
			cost /= 2
		}
	}
	return got
}
