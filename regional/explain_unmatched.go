package regional

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// explainUnmatched completes x and reports true if a strict domain denies the entries.
func (a *Agent) explainUnmatched(ctx context.Context, x *Explanation, set *rules.Set, entries []rules.Entry) bool {
	if !set.IsStrict(x.Domain) {
		return false
	}
	req := enforce.Request{Domain: x.Domain, AnyOrder: true, Descriptors: []enforce.Descriptor{{Entries: entries}}}
	looked, err := a.enforcer.Look(ctx, time.Since(a.start), req)
	if err != nil || looked.Statuses[0].Reason != enforce.Unmatched {
		return false
	}
	s := looked.Statuses[0]
	x.Rule = s.Rule.ID
	x.Over = true
	x.Never = true
	x.Reason = s.Reason
	x.Scope = s.Reason.Scope()
	x.RetryUS = s.Retry.Microseconds()
	return true
}
