package bucket

import "github.com/quorate/quorate/coordinator/quota"

const (
	// MaxPeriod is the longest period of a rate: 2^49 microseconds, about 17.8
	// years. Up to it the scripts' exact division stays within doubles.
	MaxPeriod quota.Micros = 1 << 49
	// Forever stands for a wait that never ends. It still fits a time.Duration.
	Forever quota.Micros = 1<<53 - 1
	// Debt is the lowest level a bucket can have.
	Debt = -quota.MaxTokens
)

// Mode is what a region does with a key while it cannot reach the coordinator: the rule's
// on_disconnect.
type Mode uint8

const (
	// ModeStanding falls back to the standing share.
	ModeStanding Mode = iota
	// ModeHold keeps the last lease, unless the standing share is larger. A sliding window always
	// keeps it. The regions may then admit more than the limit.
	ModeHold
	// ModeDeny denies everything.
	ModeDeny
	// ModeAllow admits everything and charges nothing.
	ModeAllow
	// ModeShareOnly is ModeStanding, except that a fixed window admits no more than the standing share in all. The rest
	// of its lease is withheld until the region has a session again.
	ModeShareOnly
)

// Standing is the standing share of one key, and the level of its bucket if it has no record.
type Standing struct {
	quota.Capacity
	// Base and From give the level of a missing record: min(Burst, Base + rate*(now-From)), and
	// Base before From. If Since is later than From, it takes the place of From.
	Base quota.Tokens
	From quota.Micros
	// Since is the time, on the store's clock, from which Capacity is known to be the share. The
	// share may have been smaller before. So a record that was written earlier has at most Base at
	// Since, and refills at the present rate from then on.
	Since quota.Micros
	// Earlier is the lowest rate that the share had from Start to Since. In that time an older record refills by it.
	Earlier quota.Rate
	Start   quota.Micros
	// Lasts is how long a record of a fixed window is needed, counted from now. If it is 0, the
	// record is needed until the bucket is full.
	Lasts quota.Micros
	// Linger is how long the record of a token bucket is kept after the bucket is full. It is set if the record may be
	// read with a larger share, for which a missing record would stand for more tokens than the region has.
	Linger quota.Micros
	// Sliding says that the bucket is a sliding window. Its length is the period of Capacity. Only
	// Base of its slots were free at Since. The others are free one window later. From is not used.
	Sliding bool
	// Configured is the share of a sliding window in the configuration, if Burst is less because a raise has expired.
	// Base is then a part of Configured, because the record may be read with that share again.
	Configured quota.Tokens
	// Whole says that the share is the whole limit, and that there are no leases. A fixed window then has all that the
	// region has not spent, also after the limit was raised. For a token bucket, see limit_change.go.
	Whole bool
	// Config is the version of the configuration that this share is from. It is set to apply an
	// assignment: only the configuration in force knows what the share was before. It is also set if the
	// region has not adopted that configuration.
	Config uint64
}

// Began returns the later of From and Since.
func (st Standing) Began() quota.Micros { return max(st.From, st.Since) }

// Ask is what a take asks of one bucket.
type Ask struct {
	Key      quota.Key
	Cost     quota.Tokens // 0 only looks; below 0 gives back
	Standing Standing
	Mode     Mode
	// Debt is how far below zero the level may fall. The level must be above zero before.
	Debt quota.Tokens
	// Settle says that Cost is already spent. It is charged whatever the level is, down to -Debt.
	Settle bool
	// Prefetch is how many tokens to prefetch, in addition to Cost. The store may give fewer. It
	// gives none if it admits none of the requests of the call.
	Prefetch quota.Tokens
}

// Charge is what was admitted for a key while the store was away.
type Charge struct {
	Key quota.Key
	// Tokens can be below 0 only with a Ceiling, which then bounds what the bucket gets back.
	Tokens   quota.Tokens
	Standing Standing
	// Ceiling lowers a token bucket further, if it is not zero.
	Ceiling Ceiling
	// Age is how long ago the tokens were admitted, at least. A sliding window frees their slots that much sooner.
	Age quota.Micros
}

// Ceiling is the most that a bucket had at some time, on the store's clock. It has refilled since.
type Ceiling struct {
	Level quota.Tokens
	At    quota.Micros
}

// lower returns the level of a bucket at a time, or that of the ceiling if it is less.
func (c Ceiling) lower(level quota.Tokens, capacity quota.Capacity, at quota.Micros) quota.Tokens {
	if c.At == 0 {
		return level
	}
	most, _ := capacity.Refill(c.Level, at-c.At)
	return min(level, most)
}

// ApplyAsk is one assignment to apply, with the key's standing share.
type ApplyAsk struct {
	Assignment quota.Assignment
	Standing   Standing
}

// Region is the state of a region that decides whether leases are in force.
type Region struct {
	Incarnation string
	// Session is the session that the leases belong to, 0 for none. It is never below MinSession.
	Session, MinSession quota.SessionID
	// Deadline is when the leases end unless they are renewed, on the store's clock.
	Deadline quota.Micros
	// Trust is the time until which the sleeping shares of other regions certainly sleep. Leases
	// end before that: Deadline is never later.
	Trust quota.Micros
	// Wake is when the region's own shares wake that sleep because of a lease of Session. Woke is
	// the same for leases of earlier sessions.
	Wake, Woke quota.Micros
	// Began is when Session was renewed for the first time.
	Began quota.Micros
	// Config is the version of the adopted configuration, 0 for none.
	Config uint64
}

// State is a Region as read at one moment, with the history that decides the levels of missing
// records.
type State struct {
	// Now is the store's clock, or its high-water mark if that is later.
	Now quota.Micros
	Region
	// Since is when the incarnation began.
	Since quota.Micros
	// First says that this is the first incarnation the region ever had.
	First bool
	// ConfigSince is when Config was adopted.
	ConfigSince quota.Micros
	// Prev is the version adopted before Config, 0 for none. It was adopted at PrevSince.
	Prev      uint64
	PrevSince quota.Micros
	// Owns is when the region gets its standing shares, without tokens, if this is not the first
	// incarnation. Other regions may be using them until then. An incarnation that keeps the counters (Store.Resume)
	// keeps this time too, which is Always if the region has never lost any.
	Owns quota.Micros
	// Cluster has claimed the store, which holds its rules. It is empty if none has.
	Cluster string
	// Lineage, Ancestors and Witnessed are as in quota.Incarnation.
	Lineage, Ancestors, Witnessed string
}

// Always is a time before all others, but not the zero value.
const Always quota.Micros = 1

// LostAt returns when the store has last lost its counters. ok is false if it never has.
func (s *State) LostAt() (at quota.Micros, ok bool) {
	switch {
	case s.First, s.Owns == Always:
		return 0, false
	case s.Lineage != "":
		return min(s.Owns, s.Since), true
	}
	return s.Since, true
}

// Adopted is an adopted configuration. Blob is encoded by the caller.
type Adopted struct {
	Version uint64 // 0 for none
	Since   quota.Micros
	Blob    []byte
}

// Record is a bucket as it is stored.
type Record struct {
	Level quota.Tokens
	// At is the time up to which Level includes the refill; it never goes back.
	At quota.Micros
	// Lease is the last lease applied in Session, zero if there is none or it was released. If it
	// is smaller than the standing share, the share sleeps. After the release of a fixed window, its
	// burst is what was spent until then, and its rate has the standing share of that time.
	Lease quota.Capacity
	// Leaving says that a release left this lease of a sliding window, because slots were in use. The
	// ledger may count only the standing share by then, so the region admits at most that.
	Leaving bool
	// Prefetched tokens may be used until PrefetchedUntil. They take up a part of the burst until
	// then.
	Prefetched      quota.Tokens
	PrefetchedUntil quota.Micros
	Epoch           quota.Epoch
	Session         quota.SessionID
	Released        bool
	// Spent is what the region has spent of a fixed window.
	Spent quota.Tokens
	// Surrendered is the answer to the assignment of Epoch. A repeated assignment gets it again. It is
	// 0 for sliding windows.
	Surrendered quota.Tokens
	Incarnation string
	// Limit is the limit that Level belongs to, and Peak what remains of a higher one. Only a token bucket that has the
	// whole limit sets them.
	Limit quota.Capacity
	Peak  Peak
}

// Holding says which capacity a bucket used at a take.
type Holding uint8

const (
	// OnLease: a lease is in force.
	OnLease Holding = iota + 1
	// OnStanding: no lease is in force, the standing share counts.
	OnStanding
	// OnNothing: no lease is in force and there is no standing share.
	OnNothing
	// OnHold: the session's deadline has passed and ModeHold keeps its lease.
	OnHold
	// Denied: the region is disconnected and ModeDeny denies.
	Denied
	// Allowed: the region is disconnected and ModeAllow admits.
	Allowed
)

// String names the holding for logs and explanations.
func (h Holding) String() string {
	switch h {
	case OnLease:
		return "lease"
	case OnStanding:
		return "standing"
	case OnNothing:
		return "nothing"
	case OnHold:
		return "hold"
	case Denied:
		return "denied"
	case Allowed:
		return "allowed"
	}
	return "unknown"
}

// Verdict is the answer of one bucket to its Ask.
type Verdict struct {
	// Admitted says that this bucket had enough tokens. The take is admitted if all its buckets
	// admit.
	Admitted bool
	Holding  Holding
	// Level is the present level, after the charge if the take was admitted.
	Level quota.Tokens
	// Unspent is the part of the elapsed time that has not become tokens yet.
	Unspent quota.Micros
	// Capacity is the capacity in force.
	Capacity quota.Capacity
	// Epoch is the epoch of the lease in force, 0 without one.
	Epoch quota.Epoch
	// Retry is the time until the bucket admits the cost: 0 if it does now, Forever if it never
	// will with this capacity.
	Retry quota.Micros
	// Never says that the cost is larger than the burst in force plus the Debt.
	Never bool
	// Uncharged is the part of the cost that Settle could not charge, because the Debt has no room
	// for it.
	Uncharged quota.Tokens
	// Full is the time until the bucket is full, Forever when it never is.
	Full quota.Micros
	// Fresh is Balance.Fresh.
	Fresh quota.Micros
	// Prefetched has the tokens that this take has prefetched. Level still includes them.
	Prefetched Prefetched
}
