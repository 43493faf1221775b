package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// observer follows amounts on their way from a request to the books. The simulated stores and agents tell it at once
// what a fault may have done to one, with the tolerance that documents this. So a checker of invoices can excuse
// exactly those amounts.
//
// It is told of all keys, and ignores those that it does not follow. It must neither modify nor keep an argument, nor
// call the stores or the agents.
type observer interface {
	// MayLose says that the entries may never be booked, and MayRepeat that they may be booked twice.
	MayLose(cause *tolerance.Tolerance, entries ...usage.Entry)
	MayRepeat(cause *tolerance.Tolerance, entries ...usage.Entry)
	// MayLoseCalls says that a region's requests and settlements in flight may or may not take effect.
	MayLoseCalls(cause *tolerance.Tolerance, region string)
	// MayReverse says that the books may have to take an entry back, because the store has forgotten its call.
	MayReverse(key quota.Key)
	// UndoneInDoubt says that an agent refunds an amount, without knowing whether the store has charged it.
	UndoneInDoubt(e usage.Entry)
	// OnlyCopied says that the books have had an amount only as a copy, which an erasure of its key deletes.
	OnlyCopied(e usage.Entry)

	// MayRespend says that a store may lack the entries, so that its region can spend their costs again. Reassigned says
	// that other regions can, after a forced removal. In both cases the entries must still be booked.
	MayRespend(entries []usage.Entry)
	Reassigned(entries []usage.Entry)
	// Flushed says that a region's store has taken entries from an agent's memory. Bypassed says that it will not see
	// them: they went to the leader, or are refunds that cancel usage in memory.
	Flushed(region string, entries []usage.Entry)
	Bypassed(region string, entries ...usage.Entry)
	// Answered says that a region's store is about to apply the leader's answers.
	Answered(region string, answers []usage.Answer)

	// Settling says that a store charges a settlement, which its agent has planned by some rules. Settled says that an
	// agent has the decision on it, which none may ever have.
	Settling(id string, by *rules.Set)
	Settled(id string, d enforce.Decision)
	// OnlyInMemory says that an agent has taken over a settlement from its client, and may lose some of it if it dies.
	OnlyInMemory(id string)
	// MarkLost says that a store has lost the idempotency mark of a settlement. Repeated says that it charges the
	// settlement again, because no agent could restore that mark in time.
	MarkLost(id string)
	Repeated(id string)

	// RequiresWriteIDs reports whether all costs of a key must have write IDs. The store then excuses no loss without one.
	RequiresWriteIDs(key quota.Key) bool
}

// noObserver is the observer of a run without a company.
type noObserver struct{}

func (noObserver) MayLose(*tolerance.Tolerance, ...usage.Entry)   {}
func (noObserver) MayRepeat(*tolerance.Tolerance, ...usage.Entry) {}
func (noObserver) MayLoseCalls(*tolerance.Tolerance, string)      {}
func (noObserver) UndoneInDoubt(usage.Entry)                      {}
func (noObserver) MayReverse(quota.Key)                           {}
func (noObserver) OnlyCopied(usage.Entry)                         {}
func (noObserver) MayRespend([]usage.Entry)                       {}
func (noObserver) Reassigned([]usage.Entry)                       {}
func (noObserver) Flushed(string, []usage.Entry)                  {}
func (noObserver) Bypassed(string, ...usage.Entry)                {}
func (noObserver) Answered(string, []usage.Answer)                {}
func (noObserver) OnlyInMemory(string)                            {}
func (noObserver) Repeated(string)                                {}
func (noObserver) Settling(string, *rules.Set)                    {}
func (noObserver) Settled(string, enforce.Decision)               {}
func (noObserver) MarkLost(string)                                {}
func (noObserver) RequiresWriteIDs(quota.Key) bool                { return false }

// isObserved lets the stores skip the bookkeeping that only an observer needs.
func (w *World) isObserved() bool { return w.observer != noObserver{} }
