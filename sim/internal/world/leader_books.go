package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// bookkeeper drives planner.Bookkeeper from the event loop, as package coordinator does from goroutines.
type bookkeeper struct {
	planner.Bookkeeper
	skew   quota.Micros // the error of its wall clock
	polls  []heldPoll
	looks  int          // generation of the last scheduled sweep, which cancels earlier ones
	lookAt quota.Micros // its true time; 0 if none is scheduled
	// wanted and ticked are the true times of the last want and the last tick.
	wanted, ticked quota.Micros
}

// heldPoll is an agent's pending long poll for due lines.
type heldPoll struct {
	from   planner.Sender
	until  quota.Micros // in true time
	answer func(due usage.Set, pause quota.Micros)
}

// openBooks starts the term's bookkeeper.
func (l *leader) openBooks() {
	if b := l.w.budgets; b != nil {
		l.books = &bookkeeper{Bookkeeper: planner.NewBookkeeper(), skew: b.workload.leaderSkew()}
		l.w.loop.After(budget.TickEvery, l.tick)
		if l.books.skew <= stepSkew { // a node does not trust a clock that has just jumped
			l.w.loop.After(awaitClocksFor, l.books.TrustOwnClock)
		}
	}
}

// booksNow returns now plus the time skipped during the term.
func (l *leader) booksNow() quota.Micros { return l.now() + l.w.unixZero - l.unixZero }

func (l *leader) wall() quota.Micros {
	if l.books == nil {
		return l.w.wall()
	}
	return l.w.wall() + l.books.skew
}

func (l *leader) leads() bool { return l.memory != nil && !l.gone }

// observeClock takes the clocks of an agent from its sync. skipped is the time that the world has skipped since the
// sync was sent, for which no message is on its way.
func (l *leader) observeClock(req quota.SyncRequest, skipped quota.Micros) {
	if !l.leads() || l.ledger.Region(req.Region) == nil {
		return
	}
	req.Wall += skipped
	if req.Time > 0 {
		req.Time += skipped
	}
	l.clocks.Observe(l.booksNow(), &req)
	if l.books != nil {
		l.books.ObserveClock(l.booksNow(), &req)
	}
}

// clusterTime returns quota.SyncResponse.Time less World.unixZero, which link.Take adds again. So the answer is not on
// its way for the time that is skipped meanwhile.
func (l *leader) clusterTime(region string) quota.Micros {
	unix := l.clocks.ClusterTime(l.booksNow(), l.wall())
	if unix == 0 || l.ledger.Region(region) == nil {
		return 0
	}
	return unix - l.w.unixZero
}

// awaitClocksFor is how long a new leader waits for the clock of any region.
const awaitClocksFor = 10 * quota.Second

// book answers a round.
func (l *leader) book(from planner.Sender, req *usage.Request, answer func(*usage.Response, error)) {
	w := l.w
	if !l.leads() {
		answer(nil, errNotLeader)
		return
	}
	round, err := l.books.Open(l.ledger, from, req)
	if err != nil {
		answer(nil, err)
		return
	}
	finish := func(ok bool) {
		if !ok {
			answer(nil, errNotLeader)
			return
		}
		resp := l.books.Answer(l.booksNow(), l.ledger.Books(), round)
		answer(&resp, nil)
		l.lookSoon()
	}
	for l.books.Plan(l.booksNow(), l.wall(), l.ledger.Books(), round) {
		continue
	}
	if !round.Writes() {
		leads := w.log.Leads(l.term)
		w.loop.After(w.faults.Log.Commit, func() { finish(leads) })
		return
	}
	if slices.ContainsFunc(req.Wants, func(w usage.Want) bool { return w.Least > 0 }) {
		l.books.wanted = w.loop.Now()
	}
	planned := slices.Clone(round.Command.Bookings)
	w.budgets.workload.tamper(&round.Command)
	if w.company != nil {
		w.company.Tamper(&round.Command)
	}
	w.budgets.standing.noteRandomDefaults(planned, round.Command.Bookings)
	l.propose([]ledger.Op{ledger.Post{Command: round.Command}}, func(errs []error) {
		finish(len(errs) > 0 && errs[0] == nil)
	})
}

// amend proposes the change of a record, as package billing does.
func (l *leader) amend(change budget.Change) {
	m := &budget.Amendment{At: l.wall(), Who: "billing", Changes: []budget.Change{change}}
	post := l.books.Amend(l.booksNow(), l.wall(), l.ledger.Books(), m)
	l.propose([]ledger.Op{ledger.Post{Command: post}}, func([]error) {})
}

// holdPoll answers a long poll when lines are due, or after budget.PollFor. pause is the delay before the next poll.
func (l *leader) holdPoll(region, incarnation string, answer func(due usage.Set, pause quota.Micros)) {
	p := heldPoll{planner.Sender{Region: region, Incarnation: incarnation}, l.w.loop.Now() + budget.PollFor, answer}
	if !l.tryAnswerPoll(p) {
		l.books.polls = append(l.books.polls, p)
	}
}

// tryAnswerPoll answers a poll that is ready, and reports whether it did. Otherwise it schedules a recheck.
func (l *leader) tryAnswerPoll(p heldPoll) bool {
	if !l.leads() {
		p.answer(0, rest)
		return true
	}
	due, wait, err := l.books.Poll(l.booksNow(), p.until-l.w.loop.Now(), l.ledger, p.from)
	switch {
	case err != nil:
		p.answer(0, rest)
	case wait == 0:
		p.answer(due, 0)
	default:
		l.lookIn(wait)
	}
	return wait == 0
}

// lookSoon is called when the planner may have shards to sweep or polls to answer.
func (l *leader) lookSoon() { l.lookIn(gather) }

// afterEntry is called when an entry of this leader commits. Lease entries do not affect the books.
func (l *leader) afterEntry(ops []ledger.Op) {
	if books := l.ledger.Books(); books != nil {
		books.Assert(nil) // the reference ledger checks the same state, and names the seed
	}
	if l.books != nil && len(ops) > 0 {
		l.lookSoon()
	}
}

// lookIn schedules a sweep and a recheck of the polls, unless an earlier one is scheduled.
func (l *leader) lookIn(d quota.Micros) {
	k := l.books
	at := l.w.loop.Now() + d
	if k.lookAt > 0 && k.lookAt <= at {
		return
	}
	k.looks++
	look := k.looks
	k.lookAt = at
	l.w.loop.At(at, func() {
		if k.looks != look {
			return
		}
		k.lookAt = 0
		for k.Sweep(l.booksNow(), l.ledger.Books()) {
			continue
		}
		k.polls = slices.DeleteFunc(k.polls, l.tryAnswerPoll)
	})
}

// tick advances the books' time periodically, until the term ends.
func (l *leader) tick() {
	if l.gone {
		return
	}
	l.w.loop.After(budget.TickEvery, l.tick)
	if l.skipsTick() {
		return
	}
	l.books.ticked = l.w.loop.Now()
	if posts := l.books.Tick(l.booksNow(), l.wall(), l.ledger.Books()); len(posts) > 0 {
		l.w.budgets.workload.tamper(&posts[0])
		var ops []ledger.Op
		for _, p := range posts {
			ops = append(ops, ledger.Post{Command: p})
		}
		l.propose(ops, func([]error) {})
	}
	l.lookSoon()
}

// skipsTick reports whether a Player may skip a tick. Each tick scans thousands of accounts, which would dominate the
// replay of a multi-day log. Rounds also advance time, and a request without an allowance starts one, so only the
// claims of wants need a timely tick.
func (l *leader) skipsTick() bool {
	const claims, rarely = 3 * budget.TickEvery, 600 * quota.Second
	k := l.books
	now := l.w.loop.Now()
	claimsEnd := k.ticked < k.wanted+claims && (now >= k.wanted+claims || now >= k.ticked+rarely/10)
	return l.w.budgets.check == nil && !claimsEnd && now < k.ticked+rarely
}
