package agentloop

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
)

// Link is a Loop's stream to one coordinator at a time: gRPC in an agent, and a simulated network in the simulator.
// Only Open and Send may block.
type Link interface {
	// Open opens a stream, unless there is one.
	Open(ctx context.Context) error
	// Send hands one message to the open stream.
	Send(quota.SyncRequest) error
	// Take returns the oldest message that waits. If there is none, err says why the stream has ended, and is nil if
	// it has not, or if there is no stream. lost says that pushes were dropped.
	Take() (m *Message, lost bool, err error)
	// Answered reports whether the answer to a sync is among the messages that wait.
	Answered() bool
	// Close ends the stream, if there is one, and drops its messages. why may be nil. moved says that why is no
	// failure: the coordinator has sent the agent to another one, or to a new stream.
	Close(why error) (moved bool)
	// String names the coordinator of the open stream.
	String() string
}

// Message is the answer to a sync, or a push that the coordinator has sent unasked, with its time of arrival.
type Message struct {
	quota.SyncResponse
	At lease.Clock
}

// Store is what a Loop needs of the region's store. Every call returns by the deadline of its
// context. The errors of package bucket mean that nothing was changed. After any other error the
// outcome is unknown.
type Store interface {
	State(ctx context.Context) (bucket.State, error)
	// Replaced returns the incarnation that this process itself saw end at its configured address
	// before the current one began, empty if it saw none.
	Replaced() string
	Renew(ctx context.Context, incarnation string, session quota.SessionID, deadline, trust quota.Micros) error
	MarkFirst(ctx context.Context, incarnation string) error
	Drop(ctx context.Context, session quota.SessionID) error
	// Apply applies assignments, each once, and returns an answer for each one that is applied. The
	// error joins the reasons why others are not.
	Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]quota.Applied, error)
	// ScanRecords begins to list the keys that have a record.
	ScanRecords() bucket.RecordScan
}

// Local is the deciding side of the agent, to which a Loop passes rules and the region's state. Region implements it.
type Local interface {
	// Adopt makes c the region's configuration, in the store and for decisions.
	// An error means that it was not adopted; the coordinator will offer it again.
	Adopt(ctx context.Context, incarnation string, c quota.Config) error
	// Config returns the version of the configuration that decisions use, 0 without one.
	Config() uint64
	// Standing returns the standing share of a key under the adopted configuration, and the level of
	// its bucket if that has no record in this incarnation. A key that no rule counts has no share.
	// now is a time on the store's clock that has passed in this incarnation.
	Standing(incarnation string, k quota.Key, now quota.Micros) bucket.Standing
	// Saw takes the region's state, as it was read or has been renewed since, and the number of its
	// agents that are alive (0: not known).
	Saw(s bucket.State, agents int)
	// StoreUnavailable reports in ok whether the store is unavailable. If so, it returns which standing shares are known
	// to be lent out, and the newest known version of the configuration. Asleep and Ahead receive the coordinator's
	// updates of these two. Ahead must not store the configuration: the region may not adopt it yet.
	StoreUnavailable() (known quota.Asleep, config uint64, ok bool)
	Asleep(quota.Asleep)
	Ahead(quota.Config) error
	// Elsewhere takes the tokens that keys have outside of the region.
	Elsewhere([]quota.Elsewhere)
	// Levels returns what the region has left of some keys, without those that no rule counts.
	Levels(context.Context, []quota.Key) ([]quota.Level, error)
	// Settled returns the adoption that decisions use. It returns nil if there is none, or if the store has yet to be
	// charged with what was admitted without it.
	Settled() *lease.Adoption
	// AddCensus makes decisions follow a census, and the earlier ones that it keeps.
	AddCensus(quota.Census)

	// HasRules reports whether the agent has rules, without which it has no usage to report.
	HasRules() bool
	// LastIncarnation returns the store's incarnation as it was last read, which can be before a sync sees it.
	LastIncarnation() string
	// LastLeaseLeft returns lease.Pending.LeaseLeft, which includes the renewals of other agents.
	LastLeaseLeft() quota.Micros
	// PollFailure returns why the store is known to be unavailable, or nil. A sync then leaves it to the polls, because
	// remote charges would wait behind its timeout.
	PollFailure() error

	// SawRoundTrip takes the time of a sync, and how long the leader has held it. SyncTime returns
	// quota.SyncRequest.RoundTrip and Transit.
	SawRoundTrip(took, held time.Duration)
	SyncTime() (roundTrip, transit time.Duration)
	// Remote returns the agent's remote charges, nil if it makes none.
	Remote() *decider.Remote

	// UsageDue returns how long the next sync may wait, or math.MaxInt64 without usage of local-first rate limits.
	// ReportUsage adds that usage to a sync, and ReceiveUsage takes that of other regions from its answer.
	UsageDue() quota.Micros
	ReportUsage(*quota.SyncRequest)
	ReceiveUsage(ctx context.Context, a *quota.UseAnswer, sent bucket.State) error
	// ReceiveUsageWithoutStore takes the answer to a sync that was sent so long ago, while the store was unavailable.
	ReceiveUsageWithoutStore(a *quota.UseAnswer, ago time.Duration)
}

// Demand counts what the region needs from the coordinator, as a demand.Tracker does.
type Demand interface {
	Changed() int
	// Pressing reports whether some demand should not wait for the next renewal.
	Pressing() bool
	Collect(now quota.Micros) []quota.Usage
	Return([]quota.Usage)
}

// Events tell what a Loop has done. They are called during Step, and must not call the Loop. All but Charged are
// required.
type Events struct {
	// Synced says that a sync is over. Without an error, the coordinator has its report.
	Synced func(took time.Duration, err error)
	// Problem says what has failed. The loop tries again by itself.
	Problem func(error)
	// Renewed says that the store has a new deadline for the session.
	Renewed func(quota.SessionID)
	// Applied counts the assignments of one call of the store by their outcome.
	Applied func(applied, refused, failed int)
	// Assigned says that the store has the newest assignment of a key, so requests that wait for it may go on.
	Assigned func(quota.Key)
	// Charged says that a remote charge has its result. The key is the one for which its request waits, or is about
	// to, and no other request ever does. Default Assigned.
	Charged func(quota.Key)
	// LookFailed reports why the coordinator's query for bucket levels could not be answered.
	LookFailed func(error)
}
