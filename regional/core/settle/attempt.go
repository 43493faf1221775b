package settle

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Marks is the part of a region's store that knows what was settled. It is safe for concurrent use.
type Marks interface {
	// Mark stores value under name unless name has one, in one atomic step, and returns the value that name has now.
	// After an error it is unknown whether it was stored.
	Mark(ctx context.Context, name, value string) (first string, err error)
}

// mark is an idempotency record. Agents of different releases share marks, so their form never changes.
type mark struct {
	// Name is a digest of the settlement's id, or of the mark before.
	Name string `json:"name"`
	// Value is a digest of the request, followed by a nonce. The digest distinguishes a retry from a reuse of the id with
	// other numbers. The nonce lets an attempt recognize its own write after a timeout.
	Value string `json:"value"`
}

// The lengths of the parts of a mark, in characters.
const nameLength, contentsLength, randomLength = 16, 6, 8

// attempt is one arrival of a settlement. Attempts with the same id race to write their mark, and only the winner is
// applied.
type attempt struct {
	// marks has one for the arrival, and one for each agent that has adopted the attempt since.
	marks []mark
	req   enforce.Request
	// adopted is its id at the coordinators, 0 if it exists only at this agent.
	adopted uint64
	// copied is true if it has arrived at this agent, and adopted is the id of its copy: see copy.go.
	copied bool
	// sentLastMark is true if it has won all marks but the last, and the store may have that one too.
	sentLastMark bool
	bytes        int          // about how much memory it takes
	began        quota.Micros // on Config.Now
	// chargedHere is true if the estimate may be in this agent's memory, so that its rate limits may be refunded early.
	chargedHere bool
	notBefore   quota.Micros // see awaitsCharge; 0 before it has its mark
	// offsets are what it has given to Config.CreditRefund.
	offsets []refundOffset
}

// newAttempt returns an attempt with one more mark, for some id.
func (s *Settler) newAttempt(earlier []mark, id string, req enforce.Request) *attempt {
	text := contents(req)
	random := base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, s.cfg.Rand()))
	own := mark{Name: digest(id)[:nameLength], Value: digest(text)[:contentsLength] + random[:randomLength]}
	a := &attempt{marks: append(earlier, own), req: req, bytes: 256 + 4*len(text), began: s.cfg.Now()}
	for _, account := range req.Accounts {
		a.bytes += 64 + len(account.Key)
	}
	return a
}

// newAdoption returns the attempt with which this agent competes for a settlement that the coordinators keep.
func (s *Settler) newAdoption(marks []mark, req enforce.Request) *attempt {
	last := marks[len(marks)-1]
	return s.newAttempt(marks, "adopted "+last.Name+last.Value, req)
}

// arrivedHere reports whether the attempt has come from a client, and not from the coordinators.
func (a *attempt) arrivedHere() bool { return a.adopted == 0 || a.copied }

// claim writes the attempt's marks. The outcome is settled if it has won them all, and the caller must then apply it.
// After an error it is safe to call again.
func (a *attempt) claim(ctx context.Context, store Marks) (outcome string, err error) {
	for i, m := range a.marks {
		if i == len(a.marks)-1 {
			a.sentLastMark = true
		}
		first, err := store.Mark(ctx, m.Name, m.Value)
		switch {
		case err != nil:
			return deferred, err
		case first == m.Value:
		case strings.HasPrefix(first, m.Value[:contentsLength]):
			return repeated, nil
		default:
			return different, nil
		}
	}
	return settled, nil
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// contents returns a canonical text of a settlement, independent of the order of its descriptors and entries.
func contents(req enforce.Request) string {
	var lines []string
	for _, d := range req.Descriptors {
		line := fmt.Appendf(nil, "%d %t %s", *d.Hits, d.Refund, d.Override)
		for _, e := range slices.SortedFunc(slices.Values(d.Entries), func(a, b rules.Entry) int {
			return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value))
		}) {
			line = fmt.Appendf(line, " %q=%q", e.Key, e.Value)
		}
		lines = append(lines, string(line))
	}
	slices.Sort(lines)
	return req.Domain + "\n" + strings.Join(lines, "\n")
}
