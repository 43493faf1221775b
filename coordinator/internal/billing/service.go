// Package billing answers what billing systems and operators ask about customers: their records, their use and their
// events. It checks a request, finds the account that it names, and turns it into an amendment of the books or a page
// of an answer.
//
//	rpc ─► Service ─► Leader ─► budget.Books
//
// The books decide all that concerns money, when they apply the log. This package reads them only to word answers and
// to spare the log changes that change nothing. It knows no status codes.
package billing

import (
	"context"
	"strings"
	"time"
	"unicode"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Leader is what a Service needs from its node. All methods are called concurrently, and fail at a node that does not
// lead.
type Leader interface {
	// Read calls read with the state, and then checks that this node still leads.
	Read(ctx context.Context, read func(View)) error
	// Peek is Read without the check, for a change whose commit is one.
	Peek(read func(View)) error
	// Amend commits changes of records. It has the errors of budget.Books.Check.
	Amend(ctx context.Context, m *budget.Amendment) error
	// EditLimits commits the edit that a function makes of the newest configuration, when it is that edit's turn. It may
	// call the function again.
	EditLimits(ctx context.Context, edit func(*ledger.Config) ledger.SetLimits) error
	// Flush books what the regions have spent of some lines until now. It gives up on a region after FlushWithin.
	Flush(ctx context.Context, lines budget.Set) error
	// Who returns the name of the caller, for people.
	Who(ctx context.Context) string
	// Log writes the line of a change that the caller has made or tried.
	Log(ctx context.Context, what, result string, err error)
}

// FlushWithin is how long Leader.Flush waits for the regions.
const FlushWithin = 1500 * time.Millisecond

// View is the leader's state. It must not be used after the function that got it has returned.
type View struct {
	Ledger  *ledger.Ledger
	Budgets *budget.Planner
	// Now is the leader's time since its term began.
	Now quota.Micros
}

// Service has a method for each call about customers.
type Service struct{ leader Leader }

// New returns the service of a node.
func New(leader Leader) *Service { return &Service{leader} }

func unixTime() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }

// OneLine replaces what a terminal or a log would not print as it is.
func OneLine(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(text, "�")))
}

// Because adds a reason to a change, if there is one.
func Because(what, reason string) string {
	if reason = OneLine(reason); reason != "" {
		what += ", because: " + reason
	}
	return what
}
