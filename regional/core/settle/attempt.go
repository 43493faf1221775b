package settle

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// mark identifies an attempt in the store. Agents of different releases share marks, so their form never changes.
type mark struct {
	// Name is a digest of the settlement's id, or of the mark before.
	Name string `json:"name"`
	// Value is a digest of the request, followed by a nonce. The digest distinguishes a retry from a reuse of the id with
	// other numbers. The nonce lets an attempt recognize its own write after a timeout.
	Value string `json:"value"`
}

// The lengths of the parts of a mark, in characters.
const nameLength, contentsLength, randomLength = 16, 6, 8

// in returns the mark as it is written to a partition.
func (m mark) in(partition int) enforce.Mark {
	return enforce.Mark{Name: m.Name, Value: m.Value, Partition: partition}
}

// outcomeOf says what it means to an attempt with this mark that the store has another value. A stored value
// can be longer than that of its attempt, because agents of 0.14.0 append a "+".
func (m mark) outcomeOf(found string) string {
	switch {
	case strings.HasPrefix(found, m.Value):
		return own
	case strings.HasPrefix(found, m.Value[:contentsLength]):
		return repeated
	}
	return different
}

// ReservationID returns the id under which a reservation is settled. An anchored one names its accounts, so a Redis
// Cluster needs no shared mark for it.
func ReservationID(nonce string, isAnchored bool) string {
	if isAnchored {
		return anchoredPrefix + nonce
	}
	return "reservation " + nonce
}

const anchoredPrefix = "anchored reservation "

// MarkName returns the name of the marks of a settlement with some id.
func MarkName(id string) string { return digest(id)[:nameLength] }

// attempt is one arrival of a settlement. Attempts with the same id race to write their mark, and only the winner is
// applied.
type attempt struct {
	mark mark
	// earlier are the marks of a settlement that the coordinators have stored for an agent of 0.13.0 or older. The
	// store may have them without the amounts, so they are claimed first.
	earlier []mark
	req     enforce.Request
	// isAnchored is as in ReservationID.
	isAnchored bool
	// intent is the value of its shared mark in a Redis Cluster, empty until it has needed one.
	intent string
	// unanswered is its last take if that may have charged budgets, and otherwise nil.
	unanswered *unansweredTake
	// hasSentTake is true once the store may have refunded its rate limits.
	hasSentTake bool

	// adopted is its id at the coordinators, 0 if it exists only at this agent.
	adopted uint64
	// copied is true if it has arrived at this agent, and adopted is the id of its copy: see copy.go.
	copied bool
	bytes  int          // about how much memory it takes
	began  quota.Micros // on Config.Now
	// chargedHere is true if the estimate may be in this agent's memory, so that its rate limits may be refunded early.
	chargedHere bool
	notBefore   quota.Micros // see awaitsCharge; 0 until the store has recovered
	// offsets are what it has given to Config.CreditRefund.
	offsets []refundOffset
}

// newAttempt returns an attempt with a new mark, for some id.
func (s *Settler) newAttempt(id string, req enforce.Request) *attempt {
	text := contents(req)
	random := base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, s.cfg.Rand()))
	a := &attempt{req: req, bytes: 256 + 4*len(text), began: s.cfg.Now()}
	a.mark = mark{Name: MarkName(id), Value: digest(text)[:contentsLength] + random[:randomLength]}
	a.isAnchored = strings.HasPrefix(id, anchoredPrefix)
	for _, account := range req.Accounts {
		a.bytes += 64 + len(account.Key)
	}
	return a
}

// newAdoption returns the attempt for a settlement that the coordinators keep. It continues the original one. If that
// is from 0.13.0, its adopters compete for a further mark instead.
func (s *Settler) newAdoption(h *handed, req enforce.Request) *attempt {
	last := h.Marks[len(h.Marks)-1]
	a := s.newAttempt("adopted "+last.Name+last.Value, req)
	if !h.IsOneStep {
		a.earlier = h.Marks
		return a
	}
	a.mark = last
	a.isAnchored = h.IsAnchored
	a.intent = h.Intent
	return a
}

// arrivedHere reports whether the attempt has come from a client, and not from the coordinators.
func (a *attempt) arrivedHere() bool { return a.adopted == 0 || a.copied }

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// contents returns a canonical text of a settlement, independent of the order of its descriptors and entries.
func contents(req enforce.Request) string {
	var lines []string
	for _, d := range req.Descriptors {
		line := fmt.Appendf(make([]byte, 0, 128), "%d %t %s", *d.Hits, d.Refund, d.Override)
		for _, e := range slices.SortedFunc(slices.Values(d.Entries), func(a, b rules.Entry) int {
			return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value))
		}) {
			line = strconv.AppendQuote(append(line, ' '), e.Key)
			line = strconv.AppendQuote(append(line, '='), e.Value)
		}
		lines = append(lines, string(line))
	}
	slices.Sort(lines)
	return req.Domain + "\n" + strings.Join(lines, "\n")
}
