package usage

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Store holds a region's allowances and unbooked usage, which its agents share. In production it is Redis, and Lines is
// the reference implementation. It is safe for concurrent use. Each call is executed at most once, and returns by the
// deadline of its context. After an error its outcome is unknown.
//
// If it charges a check that has a write ID, it stores the write ID in the same step, and Seal returns it with that
// batch.
type Store interface {
	// Take charges all checks or none, and returns a verdict for each. A key may be asked for more than once. It must not
	// keep the checks when it returns without an error.
	Take(ctx context.Context, checks []Check) ([]Verdict, error)
	// Seal returns the sealed batches of some lines. If a line has none, it seals one with the given id, provided that it
	// has open entries, has no table, or is in the set force. reached holds the lines that have answered; the error is
	// about the others.
	Seal(ctx context.Context, lines, force Set, id uint64) (batches []Batch, reached Set, err error)
	// Apply applies answers to the sealed batches, each in one step, and ignores any other.
	Apply(ctx context.Context, answers []Answer) error
	// Flush adds the entries of each flush as late costs, together with its write ID, if its line is at its Position. It
	// returns the position of each line, which is 0 without a table, or with one that may be from before a data loss.
	// It may also return 0 for a flush that it has not sent. After an error, any of the flushes may have been added.
	Flush(ctx context.Context, flushes []Flush) (positions []uint64, err error)
	// ClaimSweep and FinishSweep are SweepLog.Claim and SweepLog.Finish, on the store's clock.
	ClaimSweep(ctx context.Context, every quota.Micros) (SweepClaim, error)
	FinishSweep(ctx context.Context, number uint64, booked Set) error
}

// Flush is a write to the store of one line's entries, which an agent has kept in memory.
type Flush struct {
	WriteID WriteID
	Shard   int
	Entries []Entry
	// Position is the id of the batch that the line's open entries will follow: the sealed one, or else the last booked
	// one. It is a fencing token. Without it, a delayed call could run after the books have charged its copy.
	Position uint64
}

// IsAddedAt reports whether a line at some position accepts the flush.
func (f *Flush) IsAddedAt(position uint64) bool { return position != 0 && position == f.Position }

// Check is one cost against one key's budget.
type Check struct {
	Key quota.Key
	// Class selects the default allowance.
	Class string
	// Cost is what is charged. It is below 0 for a refund.
	Cost      quota.Tokens
	Purpose   Purpose
	Treatment Treatment
	// Need is the headroom required to admit the check, usually Cost. With 0 nothing is checked: the check is a late cost,
	// a refund or a meter's, or fails open. With quota.MaxTokens it never fits, which is how a budget fails closed.
	Need quota.Tokens
	// MaxUsed is the usage that an unchecked cost can reach if it is Capped: with MaxUsed 2,000 and 1,900 used, only 100
	// of 300 are charged. If the customer's terms change Limit, MaxUsed shifts by the same amount.
	MaxUsed quota.Tokens
	// Limit is the limit that the rules give the request, before the customer's terms.
	Limit quota.Tokens
	// Chosen and Plan are as in Entry.
	Chosen quota.Tokens
	Plan   rules.PlanID
	// Until is 0, unless Cost is a hold or its release. It is then as in Entry.
	Until quota.Micros
	// Made is the Unix time of the request, or of the one that it settles or refunds.
	Made quota.Micros
	// WriteID is set by Reporter.Prepare for reservations and refunds.
	WriteID WriteID
	// Unprotected says that a reservation has no write ID, because the buffer of copies is full. Reporter.Prepare sets it.
	// The caller sets it in the settlement, whose refund then gets no write ID either. Stores ignore it.
	Unprotected bool
	// PeriodStart is when the rule's present period began, for a local-first budget. Refunds of earlier charges free
	// nothing.
	PeriodStart quota.Micros
	// Expires is how long an unchanged entry counts against the allowance, or 0 for ever.
	Expires quota.Micros
	// Unflushed is the key's unflushed usage in the asking agent's memory, which also counts against the allowance.
	// Reporter.Prepare sets it. Just after an outage, it adds what other agents may have in theirs.
	Unflushed quota.Tokens
	// Notify says that the leader is to be notified if the budget is spent. Stores ignore it.
	Notify bool
	// LocalFirst says that Need must only fit what the customer has left, if the line's Mark has the class.
	// Otherwise the key's hint, if it has one, caps the allowance.
	LocalFirst bool
	// EmptyPlan says that the check's plan includes nothing. The class's default allowance is a share of a larger plan,
	// and so may a per-key one be. So the key's hint caps the allowance, and without a hint the default does not apply.
	EmptyPlan bool
	// MayLog marks a plain check, which a store may append to a charge log: see Prediction. Reporter.Prepare sets it.
	// Stores may ignore it.
	MayLog bool
	// MayDefer marks an unchecked cost that the agent keeps in memory if its line is Unready: see NeedsTable.
	// Reporter.Prepare sets it.
	MayDefer bool
	// Fallback is for the reporter. A store reads only its WindowEnd, if it logs the check.
	Fallback Fallback

	// ForOthers is the part of Unflushed that stands for other agents: see reporter_recovery.go.
	ForOthers quota.Tokens
}

// Fallback says how a check is decided without the store. With the zero value, its allowance decides.
type Fallback struct {
	// LocalFirst says that the agent admits its part of what the customer has left, as far as it knows.
	LocalFirst bool
	// Standing is what the region admits of a key that the agent knows nothing of.
	Standing quota.Tokens
	// WindowEnd is the Unix time at which the rule's period ends, 0 for never. A hint overrides it.
	WindowEnd quota.Micros
}

// TimeGrain is how exact the times of entries are. A store may give the earliest time to all checks whose times differ
// only in the remainder of a division by it.
const TimeGrain = 10 * millisecond

// IsUnchecked reports whether the check is admitted whatever is left.
func (a *Check) IsUnchecked() bool { return a.Need == 0 }

// CanNeverFit reports whether the check needs more than any limit has, as when it fails closed. Its denial does not
// mean that the budget is spent.
func (a *Check) CanNeverFit() bool { return a.Need >= quota.MaxTokens }

// IsMeter reports whether the key only counts usage, and has no limit.
func (a *Check) IsMeter() bool { return a.Treatment == Metered }

// IsRefund reports whether the check is a refund that carries the time of its charge.
func (a *Check) IsRefund() bool { return FormOf(a.Made).NamesCharge(a.Cost) }

// NeedsTable reports whether a line that is Unready must leave the check uncharged, because the answer that brings its
// table would drop the amount.
func (a *Check) NeedsTable() bool { return a.IsMeter() || a.MayDefer || a.Cost < 0 }

// Verdict is the answer to a Check. Its amounts include the check's cost if all checks fit, and then also those of
// earlier asks for the key.
type Verdict struct {
	// Fits says that this check does not deny the request.
	Fits bool
	// Crowded means that the line is full: it accepts no new entry until its open ones are sealed. See MaxOpen.
	Crowded bool
	// Unready says that the line lacks its table, or a part of it, or does not trust it: see Lines.Distrust.
	// It then knows neither the key's allowance nor its terms.
	// For a refund without a write ID, it can also mean that the line may be outdated: see Lines.Restart.
	Unready bool
	// LocalFirst says that the check is local-first, and that the line's hints are complete for it.
	LocalFirst bool
	// Logged says that the store has appended the charge to a log: see Check.MayLog.
	Logged bool
	// Room is the headroom: Allowance less the unbooked usage. Late costs can take it below 0.
	Allowance, Room quota.Tokens
	// Used is the global usage as far as this region knows: the hint plus its own unbooked usage. With LocalFirst, the
	// region's refunds are subtracted. Those that go to a balance can take it below 0.
	Used quota.Tokens
	// AbovePlan is the part of the hint that Used leaves out under the check's plan: see Terms.AbovePlan.
	AbovePlan quota.Tokens
	// Refunded is the region's refunds that will lower Used, or raise the balance, when they are booked.
	Refunded quota.Tokens
	// Offset is what was subtracted from Used with LocalFirst: the region's refunds and releases, or AbovePlan if that is
	// more.
	Offset quota.Tokens
	// Held is Hint.Held plus the region's unbooked holds, before the request. It includes the holds whose release is in
	// Refunded or Offset. It is 0 unless ShowsHolds.
	Held quota.Tokens
	// Releasing is the part of a release that Used still includes, because its hold has left the open entries.
	Releasing quota.Tokens
	// Uncharged is the part of a late cost that was not charged.
	Uncharged quota.Tokens
	// Age is that of the hint. Lasts and Next are those of the hint, less its age: Next is below 0 if Used has fallen
	// since. All are 0 without a hint.
	Age, Lasts, Next quota.Micros
	// Terms are those of the last hint, which then has an Age however old it is.
	Terms Terms
}

// Spendable returns the largest need that the region admits without a round. limit is that of the check.
func (v *Verdict) Spendable(limit quota.Tokens) quota.Tokens {
	if !v.LocalFirst {
		return v.Room
	}
	return v.Terms.Total(limit) - v.Used
}

// ShowsHolds reports whether a verdict must have Held: to explain a denial, or that of a dry run, which costs nothing.
func (v *Verdict) ShowsHolds(a *Check) bool { return !v.Fits || a.Cost == 0 }

// Returning returns how much more will be left once the region's refunds are booked and all holds are released, if the
// running calls cost nothing.
func (v *Verdict) Returning() quota.Tokens {
	alreadySubtracted := max(0, v.Offset-v.AbovePlan)
	return max(v.Held-alreadySubtracted, v.Refunded)
}

// NoteRelease sets Releasing, given by how much the call has changed the unbooked usage of a check's key.
func (v *Verdict) NoteRelease(a *Check, change quota.Tokens) {
	if a.Until != 0 && a.Cost < 0 {
		v.Releasing = max(0, min(0, change)-a.Cost)
	}
}

// Net returns what a check that was charged has added to its key. It is below 0 for a refund.
func (v *Verdict) Net(a *Check) quota.Tokens {
	if a.Cost < 0 {
		return a.Cost + v.Uncharged
	}
	return a.Cost - v.Uncharged
}

const (
	// MaxOpen bounds the open entries of a line, in slots. A key takes one slot for each 64 bytes, rounded up. So a region
	// holds about a million unbooked keys. A key that has only logged charges takes none.
	MaxOpen = 16_384
	// MaxOpenKnown replaces MaxOpen for refunds, and for keys with a hint or a per-key allowance, so that a flood of new
	// keys does not lock out known customers.
	MaxOpenKnown = 4 * MaxOpen
)

// Want returns a want for a hint, with the time and the plan of a check.
func (a *Check) Want() Want {
	if a.Purpose.IsFollowUp() {
		return Want{Key: a.Key}
	}
	return Want{Key: a.Key, Chosen: a.Chosen, Plan: a.Plan, Made: a.Made}
}

// IsHeldToPart reports whether a check is of a local-first budget, and has set something aside for other agents.
func (a *Check) IsHeldToPart() bool { return a.Fallback.LocalFirst && a.ForOthers > 0 }

// AllowanceNeeded returns the smallest allowance that a check fits.
func (a *Check) AllowanceNeeded() quota.Tokens {
	if a.Fallback.LocalFirst {
		return a.Need
	}
	return Add(a.Need, a.ForOthers)
}

// IsTraceable reports whether the leader can search its recent bookings for a check's charge, which it does by request
// time. A settlement leaves no such time. But it is charged again in memory, so refunding it cancels only that. A check
// with a write ID needs no tracing.
func (a *Check) IsTraceable() bool { return a.WriteID.IsZero() && a.Entry(a.Cost).Latest != 0 }

// Redis appends plain checks to a charge log, which is cheaper than updating their entries. Lines needs no log. It only
// mirrors what a caller can observe: logged usage takes no slot, and joins the key's hint when it is booked, so that
// the leader's hint can be skipped (see Prediction).

// IsPlainCheck reports whether a check only spends from a budget with a fixed window.
func (a *Check) IsPlainCheck() bool {
	spends := 0 < a.Cost && a.Cost <= a.Need
	hasWindow := 0 < a.Made && a.Made < a.Fallback.WindowEnd
	return spends && a.Purpose == Admission && hasWindow
}
