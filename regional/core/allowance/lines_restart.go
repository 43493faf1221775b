package allowance

import "github.com/quorate/quorate/coordinator/quota/usage"

// A store that has restarted or failed over may be older than the books. Its allowances may then be spent, and its
// hints may lack usage that is booked. Only the leader can tell: it answers such a line's next batch with a break,
// which also drops the open entries. So after a restart every line seals a batch, and has less trust until the answer.

// trust says how far a line relies on its data.
type trust uint8

const (
	// trusted: the line has had an answer since the store last started.
	trusted trust = iota
	// presumedDurable: the store has restarted, and the operator vouches for its persistence. The line decides as usual,
	// but refuses what could not be recovered after a break: Add, and refunds without a write ID.
	presumedDurable
	// untrusted: the store may have lost writes. The line decides like an empty one, and refuses flushes too. It still
	// reports its entries and write IDs.
	untrusted
)

// Restart says that the store has restarted or failed over, and is presumed to have kept its data, as under
// redis_durable. Until its next answer, a line refuses Add, and refunds without a write ID.
func (ls *Lines) Restart() { ls.lowerTrust(presumedDurable) }

// Distrust says that the store may have lost writes. Until its next answer, a line has neither allowances nor hints.
// It is for quorate's own use.
func (ls *Lines) Distrust() { ls.lowerTrust(untrusted) }

func (ls *Lines) lowerTrust(to trust) {
	for i := range ls.Lines {
		ls.Lines[i].trust = max(ls.Lines[i].trust, to)
	}
}

// usageOnly returns a line that shares the entries of l, and has no table, hints or mark. It is only for reading.
func (l *line) usageOnly() *line { return &line{Open: l.Open, Sealed: l.Sealed} }

// isUnready returns Verdict.Unready for a check.
func (l *line) isUnready(a *usage.Check) bool {
	risksRefund := l.trust != trusted && a.Cost < 0 && a.WriteID.IsZero()
	return l.Last == 0 || risksRefund
}
