// Package billing implements the customer API for billing systems and operators: records, usage and events. It
// validates a request, resolves its account, and turns it into an amendment of the books or a page of results.
//
//	rpc ─► Service ─► Leader ─► budget.Books
//
// All decisions about money are made by the books, when they apply the log. This package reads them only to build
// responses and to keep no-op changes out of the log. Mapping errors to status codes is left to rpc.
package billing

import (
	"context"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Leader is the node interface that a Service uses. Its methods are called concurrently, and fail on a follower.
type Leader interface {
	// Read calls read with the current state, and then verifies leadership.
	Read(ctx context.Context, read func(View)) error
	// Peek is like Read, but does not verify leadership. Use it when a subsequent commit does that.
	Peek(read func(View)) error
	// Now returns the confirmed time, by which the books end periods.
	Now(ctx context.Context) (quota.Micros, error)
	// Amend commits record changes. It returns the same errors as budget.Books.Check.
	Amend(ctx context.Context, m *budget.Amendment) error
	// EditLimits waits for earlier edits, calls edit with the latest configuration, and commits the result. It may call
	// edit more than once.
	EditLimits(ctx context.Context, edit func(*ledger.Config) ledger.SetLimits) error
	// Flush collects and commits the regions' usage for the given shards. It gives up on a region after FlushWithin.
	Flush(ctx context.Context, lines usage.Set) error
	// Announce waits until the connected regions have stored the committed changes of the given shards. It gives up
	// after AnnounceWithin, or earlier if the caller's deadline is near.
	Announce(ctx context.Context, lines usage.Set)
	// Who returns the caller's display name.
	Who(ctx context.Context) string
	// Origin returns the record of a change that the caller makes now.
	Origin(ctx context.Context, reason string) (ledger.Origin, error)
	// Log writes an audit log line for a change that the caller made or attempted.
	Log(ctx context.Context, what, result string, err error)
}

// NotProven follows the name of a caller who has no certificate.
const NotProven = " (not proven)"

// FlushWithin and AnnounceWithin are how long Leader.Flush and Leader.Announce wait for the regions.
const (
	FlushWithin    = 1500 * time.Millisecond
	AnnounceWithin = 2 * time.Second
)

// View is the leader's state. It is valid only during the callback that receives it.
type View struct {
	Ledger  *ledger.Ledger
	Budgets *budget.Planner
	// Now is the leader's time since its term began.
	Now quota.Micros
}

// Service implements the customer RPCs.
type Service struct {
	leader Leader
	// renewals maps the keys of each customer who is being renewed to a channel that is closed afterwards.
	renewals sync.Map
}

// New returns a Service backed by leader.
func New(leader Leader) *Service { return &Service{leader: leader} }

func unixTime() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }

// OneLine sanitizes text for a terminal or a log, by replacing unprintable characters and invalid UTF-8.
func OneLine(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(text, "�")))
}

// Because appends the reason, if any, to the description of a change.
func Because(what, reason string) string {
	reason = OneLine(reason)
	if reason != "" {
		what += ", because: " + reason
	}
	return what
}
