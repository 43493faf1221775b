package model

import "fmt"

// Bug is a rule of the ledger, the leader or the store that the model breaks.
type Bug uint8

// The bugs. Each name and comment says what happens instead of the rule.
const (
	NoBug Bug = iota

	// Capacity and tokens.

	// GrowBeforeShrink counts only the new lease of an assignment in flight.
	GrowBeforeShrink
	// FirstFlight does the same, but only for the first lease of a session, while the region still
	// uses its standing share.
	FirstFlight
	// CreditAboveGrowth sends more tokens than the burst grows.
	CreditAboveGrowth
	// RefundAtExpiry returns tokens to the pool when a session ends.
	RefundAtExpiry
	// ApplyTwice adds the credit again when an assignment is delivered again.
	ApplyTwice
	// NoStandingDeducted leaves the share of a region without a lease in the pool.
	NoStandingDeducted
	// MissingIsFull starts a new incarnation with a full standing share.
	MissingIsFull
	// ClockJumpsAtElection adds a tick to the ledger clock when there is a new leader.
	ClockJumpsAtElection

	// Sessions.

	// ExpiryFromReceive counts a session from the arrival of the answer, not from its request.
	ExpiryFromReceive
	// NoLeadershipCheck lets a deposed leader renew a session.
	NoLeadershipCheck
	// NewLeaderKeepsTimers lets a new leader end sessions at once. The log does not contain
	// renewals, so it must give each session its full time.
	NewLeaderKeepsTimers
	// LateApply applies an assignment after the session's deadline.
	LateApply
	// SyncReplacesLiveSession ends a live session for a new one.
	SyncReplacesLiveSession
	// RenewWhileSilent renews a silent session before the mark is cleared.
	RenewWhileSilent

	// Sleeping shares.

	// EndKeeps still counts a share as asleep after the session of its region has ended.
	EndKeeps
	// ClockRunsOn refills the pool while a share may have woken without the ledger knowing.
	ClockRunsOn
	// ClockCatchesUp refills the pool for that time later, when all shares are known to sleep
	// again.
	ClockCatchesUp
	// OpenWhileOverdrawn opens a session, which wakes the region's share, while others still use
	// that share.
	OpenWhileOverdrawn
	// HeardRequest treats a region that sends a request as if it had stored its last answer.
	HeardRequest
	// NewTermTrusts lets a new leader assume that all regions have just stored an answer.
	NewTermTrusts
	// TrustWhileOverdrawn promises that all shares sleep while others use a share that has woken.
	TrustWhileOverdrawn
	// NoTrust lets a region assume that the shares of others sleep as long as its own.
	NoTrust
	// TrustFromReceive counts the time for which shares of others sleep from the arrival of the
	// answer, not from its request.
	TrustFromReceive
	// LateStore renews a session after the shares of others may have woken.
	LateStore
	// Forever lets a region use a lease until its own share wakes.
	Forever
	// WakeEarly wakes a share as soon as the lease has expired.
	WakeEarly
	// WakeFull wakes a share with a full bucket.
	WakeFull
	// Older does the same when a new session wakes the share.
	Older
	// BlankOwns lets a store that has lost its data use its share at once.
	BlankOwns
	bugs
)

var bugNames = [bugs]string{
	"none", "growBeforeShrink", "firstFlight", "creditAboveGrowth", "refundAtExpiry", "applyTwice", "noStandingDeducted",
	"missingIsFull", "clockJumpsAtElection", "expiryFromReceive", "noLeadershipCheck", "newLeaderKeepsTimers", "lateApply",
	"syncReplacesLiveSession", "renewWhileSilent", "endKeeps", "clockRunsOn", "clockCatchesUp", "openWhileOverdrawn", "heardRequest",
	"newTermTrusts", "trustWhileOverdrawn", "noTrust", "trustFromReceive", "lateStore", "forever", "wakeEarly", "wakeFull",
	"older", "blankOwns",
}

// Bugs returns every bug.
func Bugs() []Bug {
	var all []Bug
	for b := NoBug + 1; b < bugs; b++ {
		all = append(all, b)
	}
	return all
}

func (b Bug) String() string {
	if b < bugs {
		return bugNames[b]
	}
	return fmt.Sprintf("bug %d", uint8(b))
}
