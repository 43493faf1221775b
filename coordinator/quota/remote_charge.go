package quota

import "time"

// PaymentLife is how long after a RemoteCharge was made its payment can admit the request.
const PaymentLife = time.Second

// TallyBurstTime is how much of its rate a tally approves at once: see ChargeApproved.
const TallyBurstTime = 2 * Second

// MaxChargedKey is the length in bytes of the longest key in a RemoteCharge, so that all open charges fit into one
// message. The leader ignores longer ones, or one region could break the streams of the others.
const MaxChargedKey = 1024

// RemoteCharges is the part of a sync message by which one bucket of a strict limit pays for a request in another
// region. It is never sent twice. docs/internals/design.md explains remote charges.
type RemoteCharges struct {
	Charges []RemoteCharge
	Results []ChargeResult
}

// Len returns the number of charges and results.
func (m RemoteCharges) Len() int { return len(m.Charges) + len(m.Results) }

// Join appends the charges and results of a later message, and returns m.
func (m RemoteCharges) Join(later RemoteCharges) RemoteCharges {
	m.Charges = append(m.Charges, later.Charges...)
	m.Results = append(m.Results, later.Results...)
	return m
}

// ChargeID names a remote charge. A result counts only for the charge whose ID is equal in every field.
type ChargeID struct {
	// Process is the sender's: a random number of an agent process, or the term of a leader.
	Process uint64
	// Number is unique within the process.
	Number uint64
	// Session is that of the region which sends or receives the charge. It is 0 during an outage of the region's
	// store, or of a part of it, because the session then ends after some seconds.
	Session SessionID
	Key     Key
	Cost    Tokens
}

// RemoteCharge asks that one other bucket pays the whole cost of a request. An agent sends it to the leader, which pays
// from the pool, or sends a charge of its own to another region.
type RemoteCharge struct {
	ID ChargeID
	// Limit is the key's global limit by the sender's rules. A receiver that has another one does not pay. But
	// the leader decides a charge without a session by the newest limit, which an agent without its store learns late.
	Limit Capacity
	// Within is how long the receiver may take.
	Within time.Duration
	// Bucket is that of the sending region.
	Bucket BucketState
	// Purpose is set only in a charge without a session.
	Purpose ChargePurpose
	// StoreFailed says that the sender's store, or a part of it, has just failed. Only then is anything stranded there, so
	// that the leader may approve the charge from the sender's own tally.
	StoreFailed bool
}

// ChargePurpose says what a RemoteCharge pays for.
type ChargePurpose uint8

const (
	// ForRequest pays for a request that waits.
	ForRequest ChargePurpose = iota
	// ForCredit repays a hit that an agent has admitted unpaid. The agent's own region may pay that, too.
	ForCredit
	// ForOldCredit is ForCredit after so long that an unused limit has refilled the hit. The leader may waive it.
	ForOldCredit
)

// ChargeResult answers a RemoteCharge.
type ChargeResult struct {
	ID      ChargeID
	Outcome ChargeOutcome
	// Bucket is that of the answering region. It is zero for ChargeDeclined, and from the leader.
	Bucket BucketState
}

// BucketState is what an agent has just seen of its region's bucket.
type BucketState struct {
	Level, Burst Tokens
	// Reserve is the level below which the region pays for no other.
	Reserve Tokens
	Epoch   Epoch
	// At is the store's clock.
	At Micros
}

// ChargeOutcome says what became of a RemoteCharge.
type ChargeOutcome uint8

const (
	// ChargeDeclined means that the receiver cannot decide the charge. The request may wait for a lease instead.
	ChargeDeclined ChargeOutcome = iota
	// ChargePaid means that one bucket was charged the whole cost, or that another region is told to charge its own.
	ChargePaid
	// ChargeDenied means that there were too few tokens.
	ChargeDenied
	// ChargeWaived ends an old unpaid hit without a payment, because nobody uses its key.
	ChargeWaived
	// ChargeApproved admits a charge without a session that no bucket could pay. The leader has counted it against what
	// is stranded in the sender's store. It needs ServingVersion.
	ChargeApproved
	// ChargeDebited answers no charge of its receiver. The leader has approved another region's from the tally of the
	// receiver's, whose store must be charged as after ChargeApproved. It needs DefaultsVersion.
	ChargeDebited
)

// Advice tells a region what to do with the requests for a key that its bucket denies. It never affects the bound.
type Advice uint8

const (
	// NoAdvice lets a request try a remote charge, and then wait for a lease.
	NoAdvice Advice = iota
	// AdviseCharge means that the key's leases do not move, so only a remote charge can help.
	AdviseCharge
	// AdviseLease means that the leader declines remote charges.
	AdviseLease
	// AdviseDeny means that the key is far over its limit, and the region over its part.
	AdviseDeny
	// AdviseTally means that tokens of the key are stranded in another region, whose store is down. No lease can bring
	// them, but a charge without a session can be approved from that region's tally.
	AdviseTally
)
