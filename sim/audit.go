package sim

import (
	"errors"
	"fmt"
	"math"
	"reflect"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check"
)

// Violation is a promise that was broken. Promise is an invariant of package
// ledger (I1 … I8), or Bound, Worst, Lease, Tokens, Debt, Edit, Denials, Liveness, Booked, Paid, Innocent,
// Time or Exact, see Run.
type Violation struct {
	Promise string       `json:"promise"`
	At      quota.Micros `json:"at_us"`
	What    string       `json:"what"`
}

// audit sees every admission with the true time, and every entry of the log.
type audit struct {
	w          *World
	keys       []*tally
	violations []Violation
	leases     []LeaseChange

	firstWrong string // describes the first wrong denial

	clock      quota.Micros // the ledger's, after the last entry
	term       uint64       // of the last entry
	proposedAt quota.Micros // when the newest entry of that term was proposed, on its leader's clock
	config     uint64       // the newest configuration after it
}

// tally is the audit of one key.
type tally struct {
	meters
	limit           quota.Capacity
	windows         map[rules.Window]*meters // if the limit counts in fixed windows
	inForce         *check.Meter             // of a lowered limit, see measureLowered
	settled         uint64                   // the configuration that was in force a second ago
	recalled        int                      // for how many seconds regions had more than a lowered limit
	offered, denied quota.Tokens
	wrong           quota.Tokens // the wrong part of denied, see check.Reference
	finalOffered    quota.Tokens // while liveness is measured
	finalWrong      quota.Tokens // the wrong part of what was denied then
	served          served
	references      references
	admitted        map[string]quota.Tokens // by region
	final           map[string]quota.Tokens // by region, while liveness is measured
	owedAtStart     map[string]quota.Tokens // by region, debts when that began
	// givenBack was refunded, uncharged was settled and not charged, and blind was admitted without
	// the store.
	givenBack, uncharged, blind quota.Tokens
	intoOverflow                quota.Tokens // the part of givenBack that came while the key had an overflow
	overdue                     overdueTokens
}

// LeaseChange is a lease that a region has applied.
type LeaseChange struct {
	At     quota.Micros
	Region string
	Key    quota.Key
	Lease  quota.Capacity
}

// Cell is one second of one region.
type Cell struct {
	Offered, Admitted quota.Tokens
	// Lease is the rate of the first key that the ledger reserved for the region when the second
	// began.
	Lease quota.Rate
}

func newAudit(w *World) *audit {
	a := &audit{w: w}
	for _, k := range w.keys {
		a.keys = append(a.keys, &tally{
			meters: metersOf(k, w.plan.Faults.DriftPPM), limit: k.limit.Capacity, windows: map[rules.Window]*meters{},
			references: newReferences(k),
			admitted:   map[string]quota.Tokens{}, final: map[string]quota.Tokens{}, owedAtStart: map[string]quota.Tokens{},
		})
	}
	return a
}

// audited returns the limit that an auditor with the true time applies if clocks are up to driftPPM
// too fast. The clocks of a region and of a leader may both be too fast, so the rate is raised by
// twice as much. The burst is raised by what the rate earns in a microsecond: clocks are read in
// whole microseconds, so the time between two readings can seem a microsecond longer. This error
// does not add up, because a bucket earns from reading to reading.
func audited(limit quota.Capacity, driftPPM int64) quota.Capacity {
	if driftPPM == 0 || limit.Rate.Per <= 0 {
		return limit
	}
	limit.Burst += (limit.Rate.Tokens + quota.Tokens(limit.Rate.Per) - 1) / quota.Tokens(limit.Rate.Per)
	limit.Rate.Tokens += quota.Tokens(math.Ceil(float64(limit.Rate.Tokens) * float64(2*driftPPM) / quota.PPM))
	return limit
}

// violate records a broken promise, at most 3 times for each promise.
func (w *World) violate(promise, format string, args ...any) {
	w.count("violations of " + promise)
	if w.counts["violations of "+promise] > 3 {
		return
	}
	v := Violation{promise, w.loop.Now(), fmt.Sprintf(format, args...)}
	w.audit.violations = append(w.audit.violations, v)
	w.note("%s is broken: %s", v.Promise, v.What)
}

func (a *audit) cell(r *region) *Cell {
	second := int(a.w.loop.Now() / quota.Second)
	if r.cells == nil {
		r.cells = make([]Cell, 0, a.w.plan.Duration/quota.Second+1)
	}
	for len(r.cells) <= second {
		r.cells = append(r.cells, Cell{Lease: a.w.reservedRate(r)})
	}
	return &r.cells[second]
}

// sample begins a new cell for every region each second, even without requests.
func (w *World) sample() {
	for _, r := range w.regions {
		w.audit.cell(r)
	}
	w.measureLowered()
	w.loop.After(quota.Second, w.sample)
}

// reservedRate returns the rate of the first key that the ledger reserves for a region.
func (w *World) reservedRate(r *region) quota.Rate {
	k := w.keys[0]
	if k.account != "" {
		return quota.Rate{}
	}
	if acct := w.truth.Account(w.current(k)); acct != nil {
		return k.limit.Steady(acct.Reserved(r.name))
	}
	return k.limit.Steady(k.limit.StandingShare(r.name, w.truth.Current().Shares))
}

func (a *audit) offered(r *region, k int, win rules.Window, cost quota.Tokens) {
	t := a.keys[k]
	t.offered += cost
	a.servedAt(k).offered += cost
	if a.w.measures() {
		t.finalOffered += cost
	}
	t.in(win).ideal.Offer(a.w.loop.Now(), cost)
	a.cell(r).Offered += cost
}

func (a *audit) admitted(by *agent, k int, at moment, cost quota.Tokens, d enforce.Decision) {
	r, t, now := by.region, a.keys[k], a.w.loop.Now()
	t.in(at.window).meter.Admit(now, cost)
	if r.overdue() {
		t.overdue.admitted += cost
		a.w.endLoweredOf(k)
	}
	if t.inForce != nil {
		t.inForce.Admit(now, cost)
	}
	at.reference.Admit(now, cost)
	t.admitted[r.name] += cost
	if a.w.keys[k].first.Override {
		a.w.count("admitted of an override")
	}
	a.cell(r).Admitted += cost
	if a.w.measures() {
		t.final[r.name] += cost
	}
	if d.Prefetched {
		a.w.count("admitted by prefetched tokens")
	}
	if d.Degraded {
		a.w.count("admitted without the store")
		if a.w.keys[k].first.OnStoreFailure == rules.OnStoreFailureLocal {
			by.owed[a.w.keys[k].in(at.window)] += cost
		}
		t.blind += cost
	}
}

func (a *audit) denied(r *region, k int, at moment, cost quota.Tokens, d enforce.Decision) {
	reason := string(d.Statuses[0].Reason)
	a.keys[k].denied += cost
	a.w.count("denied: " + reason)
	a.wrongly(r, k, at, cost, reason)
}

// wrongly counts a request that was not admitted, if one central limiter had the tokens.
func (a *audit) wrongly(r *region, k int, at moment, cost quota.Tokens, reason string) {
	t, now := a.keys[k], a.w.loop.Now()
	if !at.reference.Deny(now, cost) {
		return
	}
	t.wrong += cost
	a.servedAt(k).wrong += cost
	if a.w.measures() {
		t.finalWrong += cost
	}
	a.w.note("%s wrongly denies %v of %s: %s", r.name, cost, a.w.keys[k].key, reason)
	if a.firstWrong == "" {
		a.firstWrong = fmt.Sprintf("%v of %s in %s at %v: %s", cost, a.w.keys[k].key, r.name, (now - a.w.plan.Start).Duration(), reason)
	}
}

// checkReserved checks that a region admits requests with no more than the ledger reserves for it
// at that moment.
func (a *audit) checkReserved(r *region, k quota.Key, v bucket.Verdict) {
	w := a.w
	switch v.Holding {
	case bucket.OnLease:
		s := w.session(r)
		if st := r.store.State(r.time()); s == nil || s.ID != st.Session {
			if r.overdue() {
				w.count("leases used after their end") // within the Worst case
				return
			}
			w.violate("Lease", "%s admits on a lease of session %d, which has ended", r.name, st.Session)
			return
		}
	case bucket.OnStanding:
		if r.hasUnknownShares() {
			return
		}
		if st := r.store.State(r.time()); st.Now >= st.Wake {
			// Its shares have woken, perhaps before the ledger knows it. No other region uses them,
			// because none trusts any more that they sleep.
			return
		}
	default:
		return
	}
	acct := w.truth.Account(k)
	if acct == nil || acct.InFixedWindow() { // there a burst brings no tokens, and checkTokens counts these
		return
	}
	reserved := acct.Reserved(r.name)
	if lr := w.truth.Region(r.name); v.Holding == bucket.OnStanding && (lr == nil || lr.Confirmed < w.truth.Current().Version) {
		reserved = reserved.Add(w.lowered(acct)) // it was away, and uses its part of the old limit
	}
	if !reserved.Covers(v.Capacity) {
		if r.overdue() {
			w.count("leases used after their end")
			return
		}
		w.violate("Lease", "%s admits with %v of %s and the ledger counts %v", r.name, v.Capacity, k, reserved)
	}
}

// entry checks the ledger after an entry was committed.
func (a *audit) entry(b ledger.Batch, res ledger.Result) {
	if res.Refused != nil {
		a.w.count("entries of an older term")
		return
	}
	w := a.w
	if v := w.truth.Current().Version; v != a.config {
		w.endLowered()
		a.config = v
	}
	clock := w.truth.Clock()
	if clock < a.clock || b.Term != a.term && clock != a.clock {
		w.violate("I6", "the ledger clock went from %d to %d in term %d, after one of term %d", a.clock, clock, b.Term, a.term)
	}
	if b.Term > a.term || b.At+b.Stood > a.proposedAt {
		a.proposedAt = b.At + b.Stood
	}
	a.clock, a.term = clock, max(b.Term, a.term)
	all := false
	for i, op := range b.Ops {
		switch op := op.(type) {
		case ledger.Assign:
			a.checkAccount(w.truth.Account(op.Key))
		case ledger.Confirm:
			a.checkAccount(w.truth.Account(op.Key))
		case ledger.OpenSession, ledger.EndSession, ledger.Offer, ledger.Adopted, ledger.SetRules, ledger.SetLimits, ledger.AddRegion:
			all = true
		}
		if res.Err(i) == nil {
			a.countOp(op)
			w.traceOp(op)
		}
	}
	if all && w.truth.Len() <= 16 {
		w.truth.Accounts(func(acct *ledger.Account) bool {
			a.checkAccount(acct)
			return true
		})
	}
}

// countOp counts what an operation did.
func (a *audit) countOp(op ledger.Op) {
	switch op := op.(type) {
	case ledger.EndSession:
		a.w.count("sessions ended")
		a.w.checkSession(a.w.region(op.Region))
	case ledger.MarkSilent:
		if op.Silent {
			a.w.count("sessions marked silent")
		} else {
			a.w.count("sessions cleared of a mark")
		}
	case ledger.Drop:
		a.w.count("accounts dropped")
	case ledger.Confirm:
		if acct := a.w.truth.Account(op.Key); acct != nil {
			if h, ok := acct.Holding(op.Region); ok && h.Asleep(acct.Share(op.Region)) {
				a.w.count("shares put to sleep")
			}
		}
	}
}

// checkAccount computes an account's pool from its parts, and checks it.
func (a *audit) checkAccount(acct *ledger.Account) {
	if acct == nil || acct.Orphaned() {
		return
	}
	w := a.w
	pool := acct.Limit().Capacity
	recalled := false // some region has more than its share, and may have to give it back
	for _, r := range w.truth.Regions() {
		share := acct.Share(r.Name)
		held := share
		if h, ok := acct.Holding(r.Name); ok {
			if h.Leased && acct.Sleeps() {
				held = h.Lease
			} else if h.Leased {
				held = held.Max(h.Lease)
			}
			if h.Flight != nil {
				held = held.Max(h.Flight.Lease)
				if h.Flight.Release {
					held = held.Max(share)
				}
				if !h.Leased { // the credit may arrive in a full share
					held.Burst = max(held.Burst, share.Burst+h.Flight.Credit)
				}
				if r.Session == nil {
					w.violate("I5", "%s has an assignment of %s in flight and no session", r.Name, acct.Key)
				}
			}
		}
		pool = pool.Sub(held)
		// Nobody waits for room in a sliding window of an hour or more. The new slots are not used before others have given theirs back.
		recalled = recalled || (acct.Sleeps() || acct.Limit().Window >= 3600*quota.Second) && !share.Covers(held)
	}
	if room := pool.Add(w.lowered(acct)); (room.Burst < 0 || room.Rate.Tokens < 0) && !recalled {
		w.violate("I1", "the regions hold more of %s than there is: the pool is %v", acct.Key, pool)
	}
	if level := acct.Level(w.truth.Clock()); level < min(0, pool.Burst-acct.Limit().Burst) || level > max(0, pool.Burst) {
		w.violate("I3", "the pool of %s holds %v tokens, its burst is %v", acct.Key, level, pool.Burst)
	}
}

// refusal is a kind of operation and why the ledger refused it.
type refusal struct {
	op  reflect.Type
	err error
}

// refused counts what the ledger refused. It keeps the texts, because worlds with nonsense need the
// same few thousands of times.
func (w *World) refused(op ledger.Op, err error) {
	for why := errors.Unwrap(err); why != nil; why = errors.Unwrap(why) {
		err = why // without the details
	}
	r := refusal{reflect.TypeOf(op), err}
	what, ok := w.refusals[r]
	if !ok {
		what = fmt.Sprintf("refused: %T %v", op, err)
		w.refusals[r] = what
	}
	w.count(what)
}

// assigned counts what an agent applied.
func (w *World) assigned(region string, a quota.Assignment, applied quota.Applied, again bool) {
	if w.plan.KeepLeases && !again {
		w.audit.leases = append(w.audit.leases, LeaseChange{w.loop.Now(), region, a.Key, a.Lease})
	}
	w.traceApplied(region, a, again)
	w.count("assignments applied")
	if again {
		w.count("assignments applied again")
		return
	}
	if a.Credit > 0 {
		w.count("credits that travelled")
	}
	if applied.Surrendered > 0 {
		w.count("surrenders")
	}
	if a.Release {
		w.count("releases")
	}
}

func refusalName(c quota.RefusalCode) string {
	switch c {
	case quota.RefusedUnknownRegion:
		return "unknown region"
	case quota.RefusedSecondStore:
		return "second store"
	case quota.RefusedWrongCluster:
		return "wrong cluster"
	}
	return "busy"
}
