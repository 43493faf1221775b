package usage

import (
	"hash/fnv"
	"iter"
	"math/bits"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file defines the protocol between an agent's reporter and the leader. A Request reports usage in batches, and
// asks for larger allowances. The Response acknowledges the batches, and brings new allowances and hints. Each batch
// names its predecessor, so the books can tell a retry or a store that has lost data from new usage.

// Shards is the number of shards. Stored data depends on it.
const Shards = 64

const millisecond = quota.Second / 1000

// ShardOf returns the shard of a key. All limits of one descriptor have the same, which is also their partition in a
// Redis Cluster.
func ShardOf(k quota.Key) int {
	h := uint32(2166136261) // FNV-1a
	for i := 0; i < len(k) && k[i] != '#'; i++ {
		h = (h ^ uint32(k[i])) * 16777619
	}
	return int(h % Shards)
}

// Set is a set of shards.
type Set uint64

// All has every shard.
const All = ^Set(0)

// Only returns the set of one shard.
func Only(shard int) Set { return 1 << shard }

// Has reports whether the set has a shard.
func (s Set) Has(shard int) bool { return s&Only(shard) != 0 }

// Len returns how many shards the set has.
func (s Set) Len() int { return bits.OnesCount64(uint64(s)) }

// Each returns the shards in ascending order.
func (s Set) Each() iter.Seq[int] {
	return func(yield func(int) bool) {
		for ; s != 0 && yield(bits.TrailingZeros64(uint64(s))); s &= s - 1 {
		}
	}
}

// Batch is what a line has spent since its last batch. Ids are never 0.
type Batch struct {
	Shard int
	// ID stays the same when the batch is sent again, so it is booked once.
	ID uint64
	// Prev is the last booked batch that the line knows of, 0 in an empty store.
	Prev uint64
	// PrevNumber is the Answer.LastNumber that came with Prev, or 0. It says which side is behind (numbering.go).
	PrevNumber uint64
	// First is set on the first batch after a break (full resync), or after the store has lost writes. It asks for all
	// hints again.
	First bool
	// Entries has one entry per key for its charges, one per key and request time for the refunds not netted against
	// those, and one per key and time of expiry for its holds. After a change of plan, the charges have one entry per
	// plan: see OtherPlans. An amount beyond quota.MaxTokens continues in further entries.
	Entries []Entry
	// Mark is that of the line's last answer.
	Mark Mark
	// WriteIDs are those of the writes in Entries, sorted by series.
	WriteIDs []WriteIDSet
}

// Want asks the leader for a larger allowance of a key, on behalf of requests that did not fit.
type Want struct {
	Key quota.Key
	// Least is the minimum cost among those requests, and Total their sum. Both are 0 to ask only for a hint. During a
	// recovery, Least includes what is set aside of a strict budget for other agents.
	Least, Total quota.Tokens
	// Chosen and Plan are as in Entry.
	Chosen quota.Tokens
	Plan   rules.PlanID
	// Made is the time of the newest request, whose plan is Chosen.
	Made quota.Micros
	// Denied is what a denied request needed, for the customer.refused event. It is 0 if no event could result.
	Denied quota.Tokens
}

// TakePlanOf gives a want the plan of another, if that has the newer request.
func (w *Want) TakePlanOf(other Want) {
	if other.Made > w.Made {
		w.Chosen = other.Chosen
		w.Plan = other.Plan
		w.Made = other.Made
	}
}

// Request is an agent's half of a round.
type Request struct {
	Batches []Batch // at most one for each line
	Wants   []Want  // of keys in the shards of Batches
	// Read asks for the tables of the shards whose store is unavailable to the agent. Nothing is booked.
	Read Set
	// Lookups asks for the hints of local-first keys, in the same way.
	Lookups []quota.Key
	// Doubts are in-doubt charges, which a store may have made before it lost its data. Net is the minimum amount of each.
	Doubts []Entry
	// Wall is the Unix time that the agent follows, and dates its entries by.
	Wall quota.Micros
	// SentAfter is a lower bound of the books' time when the request was made, or 0. It follows from Response.Now, and
	// tells a slow agent clock from a delayed request.
	SentAfter quota.Micros
	// RecoversFor is how much longer the region's other agents may take to flush what they have admitted from memory,
	// after an outage of the store. It is at most recoveryTakes.
	RecoversFor quota.Micros
	// Leaving says that the agent stops.
	Leaving bool
	// Handed is the in-memory usage of an agent that shuts down while its store is unavailable. These batches have no
	// Prev. They are booked together, and deduplicated by the id of the first.
	Handed []Batch
	// Deferred are queued settlements that the agent gives to the books to keep. Settled has the ids of those from
	// Response.Deferred that it has completed.
	Deferred []Deferred
	Settled  []uint64
	// Copies are those of writes whose write IDs the books have not confirmed in time.
	Copies []WriteCopy
	// Released has a write ID for each series of which the agent holds copies. It has none up to that number, so the books
	// can close the gaps that denied requests have left among the numbers. It also asks for Response.Seen.
	Released []WriteID
}

// RecoveryTakes is how long the recovery from an outage of the store lasts. Other agents flush with their next round,
// which begins within bookWithin, and takes a round trip to the leader.
const RecoveryTakes = 2 * quota.Second

// DriftDivisor bounds the drift of a monotonic clock: it gains at most 1%.
const DriftDivisor = 100

// None in an Allowance removes the default or the per-key allowance.
const None quota.Tokens = -1

// Allowance is how much a region may spend beyond what is booked. Name is a class for a default, and a key for a
// per-key allowance.
type Allowance struct {
	Name   string
	Tokens quota.Tokens
}

// Table holds the allowances of a line, or changes to them, sorted by name. Exceptions are per-key allowances, which
// override the default of the key's class. A class without a default has 0.
type Table struct{ Defaults, Exceptions []Allowance }

// Hint is a key's booked usage in all regions. It includes all booked batches of the line that receives it.
type Hint struct {
	Key  quota.Key
	Used quota.Tokens
	// Lasts is how long until nothing is used. Next is how long until Used falls for the first time, and 0 if it falls
	// evenly.
	Lasts, Next quota.Micros
	// Terms are valid until the next hint. With them, Used less Terms.AbovePlan is the part of Terms.Total that is spent.
	Terms Terms
	// Held is how much more would be left without the holds of running calls, which Used and Terms.Balance count as
	// spent. It is valid for Lasts, and 0 before cluster version 16.
	Held quota.Tokens
}

// Answer answers the batch To of a line.
type Answer struct {
	Shard int
	To    uint64
	// Last is the last booked batch. If it equals To, Table has the changes since the batch's Prev. Otherwise the answer
	// is a break (full resync), and Table is complete.
	Last uint64
	// LastNumber is the number of Last, or 0.
	LastNumber uint64
	Table      Table
	Hints      []Hint
	// Replaces says that Table is whole although the batch is booked. The line loses its table and its hints as in a
	// break, but keeps its open entries.
	Replaces bool
	// Mark replaces that of the line.
	Mark Mark
	// Standing is only for Response.Tables. It has the standing allowance of each key whose per-key allowance has grown
	// beyond that, sorted by key.
	Standing []Allowance
}

// Response is the leader's half of a round. It need not answer every batch.
type Response struct {
	Answers []Answer
	// Tables answer Request.Read. They are whole, and have no To.
	Tables []Answer
	// Lookups answer Request.Lookups. They have only Last, Hints, and a Mark with the classes that these are valid for.
	Lookups []Answer
	// Unbooked says for each of Request.Doubts whether it is certain that no batch has had it.
	Unbooked []bool
	// Refused lists the keys whose wants cannot be met, even by recalling the allowances of all reachable regions.
	Refused []quota.Key
	// Withheld lists those of Refused that would fit, if unreachable regions did not hold allowances.
	Withheld []quota.Key
	// Again are the lines whose next batch should come at once. This includes each answered line with parked copies.
	Again Set
	// Taken says that Request.Handed is booked.
	Taken bool
	// Kept says that the books have Request.Deferred.
	Kept bool
	// Deferred are settlements that other agents of the region have left. They come again until they are Settled.
	Deferred []Deferred
	// Seen has the write IDs whose copies the books no longer need, for the series of Request.Released.
	Seen []WriteIDSet
	// Now is the time of the books. It is 0 until the regions have confirmed it.
	Now quota.Micros
}

// KeyBytes is about what a message needs for a key and its numbers.
func KeyBytes[S ~string](k S) int { return len(k) + 24 }

func (b *Batch) Bytes() int {
	n := EntriesBytes(b.Entries)
	for _, s := range b.WriteIDs {
		n += s.bytes()
	}
	return n
}

func EntriesBytes(entries []Entry) (n int) {
	for _, e := range entries {
		n += e.Form().bytes(e.Key)
	}
	return n
}

func (a *Answer) Bytes() (n int) {
	for _, all := range [][]Allowance{a.Table.Defaults, a.Table.Exceptions, a.Standing} {
		for _, e := range all {
			n += KeyBytes(e.Name)
		}
	}
	for _, h := range a.Hints {
		n += KeyBytes(h.Key)
		if h.Terms != (Terms{}) {
			n += KeyBytes("")
		}
	}
	return n
}

// IsOutside reports whether any amount is below minimum or above quota.MaxTokens.
func IsOutside(minimum quota.Tokens, amounts ...quota.Tokens) bool {
	return slices.Min(amounts) < minimum || slices.Max(amounts) > quota.MaxTokens
}

// Add returns a + b, saturating at ±quota.MaxTokens. That is for comparisons with a limit, and never for an amount
// that is billed.
func Add(a, b quota.Tokens) quota.Tokens { return max(-quota.MaxTokens, min(a+b, quota.MaxTokens)) }

// Mark is a sync marker from the leader, which lists the local-first budgets for which a line has received all hints.
// Only for these does a missing hint mean that a key has no usage. Without it, an emptied Redis would give every
// customer a full budget again. It lists classes because a renamed budget has new keys, whose hints can arrive after
// the rules.
type Mark struct {
	// At is the time of the books up to which the line has all hints, 0 if it has never had them all.
	At quota.Micros
	// Classes has the ClassID of each budget. The list never changes.
	Classes []uint32
}

// ClassID returns the number that stands for a class in a Mark. Stored data depends on it.
func ClassID(class string) uint32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(class)) // it never fails
	return h.Sum32()
}

// Deferred is a queued settlement: the actual cost of a reservation, which could not be applied because the region's
// store was unavailable. An agent can send it to the books, so that it outlives the agent, and another one applies it
// later (deferred.go).
type Deferred struct {
	// ID is never 0.
	ID uint64
	// Body is encoded by package settle. Here it is opaque and immutable.
	Body []byte
}

const (
	// deferredBytes bounds the settlements of a message.
	deferredBytes = 1 << 20
	// DeferredLine is the shard whose round is requested just to carry settlements. Any shard would do.
	DeferredLine = 0
)

func (d Deferred) Bytes() int { return KeyBytes("") + len(d.Body) }

func (d Deferred) Invalid() bool { return d.ID == 0 || len(d.Body) == 0 }

// FirstDeferred returns the prefix of all that goes into one message. Its last element may cross deferredBytes.
func FirstDeferred(all []Deferred) []Deferred {
	n := 0
	for bytes := 0; n < len(all) && bytes < deferredBytes; n++ {
		bytes += all[n].Bytes()
	}
	return all[:n:n]
}

// Empty reports whether the request has nothing for the leader, and need not be sent.
func (r *Request) Empty() bool {
	return len(r.Batches)+len(r.Handed)+len(r.Deferred)+len(r.Lookups)+len(r.Copies)+len(r.Doubts) == 0 && r.Read == 0
}

// TransitTime returns how long a request may have been on its way. It is 0 if no leader has told the agent the time: a
// slow clock would then pass for a slow message, and the books would drop copies that they need.
func (r *Request) TransitTime(postedAt quota.Micros) quota.Micros {
	if r.SentAfter == 0 {
		return 0
	}
	sentAt := max(r.Wall, r.SentAfter)
	return max(0, min(postedAt-sentAt, ClockSlack))
}
