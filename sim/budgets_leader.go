package sim

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// bookkeeper is what a leader has for budgets. It stands for package coordinator's books and bookkeeper.
type bookkeeper struct {
	planner *budget.Planner
	skipped quota.Micros // before the term began
	skew    quota.Micros // the error of its wall clock
	polls   []heldPoll
	looks   int          // number of the last look that was scheduled, which cancels the earlier ones
	lookAt  quota.Micros // its true time; 0 if none is scheduled
	// wanted and ticked are when the last want came, and the last tick, in true time.
	wanted, ticked quota.Micros
}

// heldPoll is an agent's question which lines are due.
type heldPoll struct {
	region, incarnation string
	until               quota.Micros // in true time
	answer              func(due budget.Set, pause quota.Micros)
}

// openBooks begins the term's work for budgets.
func (l *leader) openBooks() {
	if b := l.w.budgets; b != nil {
		l.books = &bookkeeper{planner: budget.NewPlanner(), skipped: b.skipped, skew: b.explorer.leaderSkew()}
		l.w.loop.After(budget.TickEvery, l.tick)
	}
}

// booksNow is now with the time that was skipped in the term.
func (l *leader) booksNow() quota.Micros { return l.now() + l.w.budgets.skipped - l.books.skipped }

func (l *leader) wall() quota.Micros { return l.w.wall() + l.books.skew }

// admits reports whether the leader hears an agent. forStore says that it speaks for its region's store.
func (l *leader) admits(region, incarnation string, forStore bool) bool {
	if l.memory == nil || l.gone {
		return false
	}
	r := l.ledger.Region(region)
	return r != nil && (!forStore || r.Session == nil || r.Session.Incarnation == incarnation || l.ledger.Leaves(r))
}

// book answers a round, with nil for an error. An answer to a batch follows a committed entry, and one that only reads a leadership check.
func (l *leader) book(region, incarnation string, req *budget.Request, answer func(*budget.Response)) {
	w := l.w
	if !l.admits(region, incarnation, len(req.Batches) > 0) {
		answer(nil)
		return
	}
	finish := func(ok bool) {
		if !ok {
			answer(nil)
			return
		}
		resp := l.books.planner.Answer(l.booksNow(), l.ledger.Books(), region, req)
		answer(&resp)
		l.lookSoon()
	}
	if len(req.Batches) == 0 {
		leads := w.log.Leads(l.term)
		w.loop.After(w.faults.Log.Commit, func() { finish(leads) })
		return
	}
	if slices.ContainsFunc(req.Wants, func(w budget.Want) bool { return w.Least > 0 }) {
		l.books.wanted = w.loop.Now()
	}
	post := l.books.planner.Receive(l.booksNow(), l.wall(), l.ledger.Books(), region, req)
	w.budgets.explorer.tamper(&post)
	l.propose([]ledger.Op{ledger.Post{Posting: post}}, func(errs []error) { finish(len(errs) > 0 && errs[0] == nil) })
}

// hold answers an agent's question when some lines are due, or after budget.PollFor. pause is how long the agent waits before the next one.
func (l *leader) hold(region, incarnation string, answer func(due budget.Set, pause quota.Micros)) {
	if !l.admits(region, incarnation, true) {
		answer(0, rest)
		return
	}
	p := heldPoll{region, incarnation, l.w.loop.Now() + budget.PollFor, answer}
	if !l.answers(p) {
		l.books.polls = append(l.books.polls, p)
	}
}

// answers answers a question if it is time to, and otherwise schedules a look.
func (l *leader) answers(p heldPoll) bool {
	if !l.admits(p.region, p.incarnation, true) {
		p.answer(0, rest)
		return true
	}
	due, wait := l.books.planner.Due(l.booksNow(), l.ledger.Books(), p.region)
	if wait = min(wait, p.until-l.w.loop.Now()); due != 0 || wait <= 0 {
		p.answer(due, 0)
		return true
	}
	l.lookIn(wait)
	return false
}

// lookSoon is called when the planner may have shards to sweep, or other answers.
func (l *leader) lookSoon() { l.lookIn(gather) }

// afterEntry is called when an entry of this leader is committed. Those of leases change nothing in the books.
func (l *leader) afterEntry(ops []ledger.Op) {
	if l.books != nil && len(ops) > 0 {
		l.lookSoon()
	}
}

// lookIn schedules a look, unless an earlier one is scheduled.
func (l *leader) lookIn(d quota.Micros) {
	k, at := l.books, l.w.loop.Now()+d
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
		for k.lookAt = 0; k.planner.Sweep(l.booksNow(), l.ledger.Books()); {
			continue
		}
		k.polls = slices.DeleteFunc(k.polls, l.answers)
	})
}

// tick moves the time of the books, until the term is over.
func (l *leader) tick() {
	if l.gone {
		return
	}
	l.w.loop.After(budget.TickEvery, l.tick)
	if l.skipsTick() {
		return
	}
	l.books.ticked = l.w.loop.Now()
	if post, needed := l.books.planner.Tick(l.booksNow(), l.wall(), l.ledger.Books()); needed {
		l.w.budgets.explorer.tamper(&post)
		l.propose([]ledger.Op{ledger.Post{Posting: post}}, func([]error) {})
	}
	l.lookSoon()
}

// skipsTick reports whether a Player leaves out a tick. Each looks at thousands of accounts, which would be most of the work in a log of
// days. Rounds move the time, too, and a request that lacks an allowance begins one. So only the claims of wants need a tick in time.
func (l *leader) skipsTick() bool {
	const claims, rarely = 3 * budget.TickEvery, 600 * quota.Second
	k, now := l.books, l.w.loop.Now()
	claimsEnd := k.ticked < k.wanted+claims && (now >= k.wanted+claims || now >= k.ticked+rarely/10)
	return l.w.budgets.check == nil && !claimsEnd && now < k.ticked+rarely
}
