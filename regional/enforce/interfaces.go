package enforce

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
)

// Errors of the Store port.
var (
	// ErrStale: the region has another incarnation or another configuration
	// than the take named; nothing was charged. Read the region's state and ask again.
	ErrStale = errors.New("region state is newer than this agent's view of it")
	// ErrStoreDown: the store cannot be reached; whether anything was charged is unknown.
	ErrStoreDown = errors.New("regional store is not reachable")
	// ErrOutOfTime comes with ErrStoreDown if the store has stopped waiting because the caller's deadline is near.
	ErrOutOfTime = errors.New("the caller's deadline leaves no more time")
)

// Errors of Decide: the request is invalid, or the service is not ready. Everything else is a
// Decision.
var (
	ErrEmptyDomain   = errors.New("rate limit domain must not be empty")
	ErrNoDescriptors = errors.New("rate limit descriptor list must not be empty")
	// ErrTooManyDescriptors: the request has more than MaxDescriptors.
	ErrTooManyDescriptors = fmt.Errorf("rate limit descriptor list is too long: at most %d are allowed; "+
		"split the request", MaxDescriptors)
	// ErrNoConfig: no rules were adopted yet, neither from the coordinator nor
	// from the region's store.
	ErrNoConfig = errors.New("no rate limit configuration loaded yet")
	// ErrGiveBack: a client wants to give tokens back, and has not proven who it is.
	ErrGiveBack = errors.New("only clients with a certificate or this agent's token can settle costs and refund tokens: " +
		"send it as Authorization: Bearer TOKEN. quorate-dev's token is `test`; quorate-agent needs client_token_file")
	// ErrUntrustedCost: see Request.Trust.
	ErrUntrustedCost = errors.New("a cost above 1, CONSUME or an override for this budget needs the client token " +
		"or a client certificate; give the agent client_token_file, and send Authorization: Bearer TOKEN, " +
		"in Envoy as initial_metadata of its grpc_service")
	// ErrClearCredential: see Descriptor.Secrets.
	ErrClearCredential = errors.New("its rule would store a credential in plain text; " +
		"give that key `hash_value: true` in the rules, or `hash_value: false` if it is no secret")
)

// MaxDescriptors is how many descriptors one request may have. The store handles all of them in one
// step, and does nothing else meanwhile. Gateways send a few: Envoy sends one for each entry of
// rate_limits that fits.
const MaxDescriptors = 256

// OutageAfter is how long the store must leave a call unanswered before a caller's deadline can begin an outage.
const OutageAfter = 10 * time.Millisecond

// Store is the region's buckets.
//
// It is safe for concurrent use. A call returns by the deadline of its context
// and is executed at most once: an error other than ErrStale leaves the outcome
// unknown, and the caller counts it as spent.
type Store interface {
	// Take asks all buckets of t in one atomic step: all are charged or none.
	// The verdicts are in the order of the asks, also when it was not admitted.
	// The store must not keep t.Asks when it returns without an error.
	//
	// Only a store that is given with Config.Reporter gets t.Budgets. It decides them in the same step. If it has sent
	// them and returns an error, it says so in TakeResult.Strays. An answer that comes when ctx has ended is such an
	// error, too: the caller does not hear that the request was admitted.
	Take(ctx context.Context, t Take) (TakeResult, error)
	// Charge takes tokens that were admitted while the store was away. A level may go below zero.
	// The store refuses with ErrStale unless incarnation is its own, because the charges say what a
	// missing record of that incarnation has.
	Charge(ctx context.Context, incarnation string, charges []bucket.Charge) error
}

// Take is one atomic step over the buckets and the budgets of a request. If it has buckets, the store refuses it
// with ErrStale unless Incarnation and Config are its own.
type Take struct {
	Incarnation string
	Config      uint64
	Asks        []bucket.Ask
	Budgets     []usage.Check
	// Patient says that the request is denied, or a settlement may count twice, if the store does not answer. So it is worth
	// waiting longer for a slow store.
	Patient bool
	// SendBy is zero unless the request has a short deadline, and may go without a decision. A take that still queues at
	// that time would hardly be answered in time, so the store may fail it with ErrOutOfTime, and spare its server the
	// work.
	SendBy time.Time
	// Mark is zero unless the take belongs to a settlement that counts once. The store then charges nothing if it has a
	// mark of that name, and otherwise writes the mark in the same step as the charges. All keys must be in the mark's
	// partition. Even without buckets, the store refuses such a take unless Incarnation is its own.
	Mark Mark
}

// TakeResult is the answer to a Take.
type TakeResult struct {
	// Waited is how long the take has waited for the store at most. It is set after an error.
	Waited time.Duration
	// Unanswered is how long the store had left a call unanswered when the take gave up, whoever made that call. It is
	// set after an error, and at least OutageAfter if the store's last call has failed. For a take with SendBy it is 0
	// until the store has been slow for as long as a take without a deadline would wait.
	Unanswered time.Duration

	Now      quota.Micros // the store's clock, which every verdict refers to; 0 if Copied
	Admitted bool
	Verdicts []bucket.Verdict
	Budgets  []usage.Verdict
	// Marked is the value that the store has under the name of Take.Mark, if that is why the take is not admitted.
	Marked string
	// Strays are the calls that may have charged budgets although the take is not admitted, or has failed.
	Strays []allowance.Stray
	// Copied says that copies of the buckets have answered, and not the store. If they deny, the
	// verdicts of the buckets that were not asked are zero.
	Copied bool
}
