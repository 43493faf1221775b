package quota

import (
	"crypto/sha256"
	"encoding/binary"
)

// Regions decide local-first rates alone, and report their use afterwards. A bucket is one number here: how long it
// needs to be full. So the leader needs no rules, and knows a key only by a fingerprint.

// MaxUseAge is how old use may be when the leader counts it. After a stall, older use would arrive in a heap, and count
// as if it were new. The leader's answers leave out the same time, so that nobody pays for the lateness of reports.
const MaxUseAge = 2 * Second

// UseReport is what an agent has admitted since its last report. It is never sent again.
type UseReport struct {
	// Term is that of the UseAnswer from which the agent has the secret and the clock.
	Term uint64
	// Since is when the oldest use was, on that clock.
	Since Micros
	Keys  []KeyUse
	// Watched are the keys whose buckets the agent has lowered for the use of other regions. It asks for their refunds.
	Watched []KeyWatch
}

// KeyWatch asks whether a key has had refunds.
type KeyWatch struct {
	Fingerprint uint64
	// FullAt is the earliest time at which the leader's bucket can be full without a refund, on the leader's clock.
	FullAt Micros
}

// KeyUse is what an agent has admitted of one key.
type KeyUse struct {
	// Fingerprint is a hash of the key and its limit, with the secret of the term.
	Fingerprint uint64
	// Used is the time in which the limit refills what was admitted, less refunds. It can be below 0.
	Used Micros
	// Full is how long the region's bucket needs to be full, as the agent saw it last.
	Full Micros
}

// UseAnswer comes with each answer to a sync, from EnforcementVersion on.
type UseAnswer struct {
	// Term, Now and Secret are for the next report. Now is the leader's clock.
	Term   uint64
	Now    Micros
	Secret UseSecret
	// Counted says that the leader has counted the report of the sync.
	Counted bool
	// Forgotten is how many buckets the leader has forgotten before they were full, to make room for the report.
	Forgotten int
	// Behind has the keys of the report of which other regions have used more than this one knows.
	Behind []KeyBehind
	// Refunded has the watched keys whose buckets are full earlier than the agent expects.
	Refunded []KeyRefund
}

// KeyRefund says when the leader's bucket of a watched key is full, without the use in the same report.
type KeyRefund struct {
	Index  int // in UseReport.Watched
	FullAt Micros
}

// UseSecret keeps clients from choosing a value that has the fingerprint of somebody else.
type UseSecret [16]byte

// Fingerprint returns the id of a key's global bucket: a keyed hash of the key (with its generation and reset count),
// the rate and the burst. A change of any of these starts a new bucket.
func (s UseSecret) Fingerprint(k Key, limit Capacity) uint64 {
	var buf [256]byte // most keys fit
	text := append(buf[:0], s[:]...)
	for _, n := range [...]int64{int64(limit.Rate.Tokens), int64(limit.Rate.Per), int64(limit.Burst)} {
		text = binary.AppendVarint(text, n)
	}
	sum := sha256.Sum256(append(text, k...))
	return binary.BigEndian.Uint64(sum[:])
}

// KeyBehind says how long the bucket of a key needs at least to be full, from when the report was sent.
type KeyBehind struct {
	Index int // in UseReport.Keys
	Full  Micros
}
