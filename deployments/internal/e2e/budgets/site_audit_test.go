//go:build budgets

package budgets

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	// bookedWithin is how long usage may be only in Redis.
	bookedWithin = 3 * time.Second
	// noticedWithin is how long an agent may go on using the connections to a former primary.
	noticedWithin = 500 * time.Millisecond
	// redisTimeout is the default of redis_timeout.
	redisTimeout = 25 * time.Millisecond
	// Invoices that are right must stay the same for finalAfter, which is longer than an agent waits before it sends
	// anything again. Wrong ones get until hopelessAfter.
	finalAfter, hopelessAfter = 6 * time.Second, 20 * time.Second
)

// incident is a failure of Redis as seen from outside. The zero value excuses nothing.
type incident struct {
	effect effect
	// From began on, a replica lags or Redis is failing. At failed that is complete, and at ended the region reports
	// again.
	began, failed, ended time.Time
	stopped              map[*agent]bool
}

// mayLose returns by how much a call may lower an account to which it adds an amount:
//
//	Redis has lost nothing   calls that were in doubt when their agent stopped
//	it has lost data         calls in doubt, and plain checks from bookedWithin before the incident until its end
func (in incident) mayLose(c clientCall, amount int) int {
	if c.answered.Before(in.began.Add(-bookedWithin)) || c.sent.After(in.ended) {
		return 0
	}
	if in.leavesInDoubt(c) {
		return max(amount, -amount)
	}
	if in.effect == losesData && c.accepted && c.kind == plainCheck {
		return amount
	}
	return 0
}

// leavesInDoubt reports whether a call may have gone to Redis, and its agent can never learn the outcome. A deferred
// settlement has sent no amount.
func (in incident) leavesInDoubt(c clientCall) bool {
	if c.answer.isFromRedis() || c.answer.Outcome == "deferred" {
		return false
	}
	hadConnection := c.sent.Before(in.failed.Add(noticedWithin))
	switch in.effect {
	case hangs:
		return in.stopped[c.agent] && c.answered.Sub(c.sent) >= redisTimeout
	case shutsDown:
		return in.stopped[c.agent] && hadConnection
	case losesData:
		return hadConnection
	default:
		return false
	}
}

// statement is the clients' count for one account.
type statement struct {
	owed, mayLose, mayRepeat int
	calls                    strings.Builder
}

func (st *statement) allows(billed int) bool {
	return st.owed-st.mayLose <= billed && billed <= st.owed+st.mayRepeat
}

// statements are listed by the names that site.invoices uses.
type statements map[string]*statement

func (all statements) of(account string) *statement {
	if all[account] == nil {
		all[account] = new(statement)
	}
	return all[account]
}

func (st *statement) add(c clientCall, amount int, in incident) {
	if c.accepted {
		st.owed += amount
	}
	st.mayLose += in.mayLose(c, amount)
	fmt.Fprintf(&st.calls, "\n  %s %s %s of %d in %v: accepted %t %s %s", clockOf(c.sent), c.agent.name, c.kind,
		amount, c.answered.Sub(c.sent).Round(time.Millisecond), c.accepted, c.answer.Reason, c.answer.Outcome)
}

func (s *site) statementsOf(calls []clientCall, in incident) statements {
	all := statements{}
	for _, c := range calls {
		all.of(c.customer).add(c, c.cost, in)
		if s.hasMeters && !strings.HasPrefix(c.customer, "unmetered") {
			all.of(c.customer+meterSuffix).add(c, c.cost, in)
		}
	}
	return all
}

func clockOf(t time.Time) string { return t.UTC().Format("15:04:05.000") }

// audit compares the final invoices with the clients' count.
func (s *site) audit(calls []clientCall, in incident) {
	s.t.Helper()
	for _, w := range workloads {
		prefix := w.key + "=" + w.name
		isServed := func(c clientCall) bool { return c.accepted && strings.HasPrefix(c.customer, prefix) }
		if !slices.ContainsFunc(calls, isServed) {
			s.t.Errorf("no request of %s was admitted", prefix)
		}
	}
	s.compare(s.statementsOf(calls, in))
	if s.t.Failed() && !in.began.IsZero() {
		s.t.Logf("Redis failed from %s to %s; reports by %s", clockOf(in.began), clockOf(in.failed), clockOf(in.ended))
	}
}

// compare checks the final invoices against some statements.
func (s *site) compare(statements statements) {
	s.t.Helper()
	billed, wrong := s.finalInvoices(statements)
	var owed, over, under, exact int
	for customer, st := range statements {
		owed += st.owed
		over += max(0, billed[customer]-st.owed)
		under += max(0, st.owed-billed[customer])
		if st.mayLose+st.mayRepeat == 0 {
			exact++
		}
	}
	s.t.Logf("%s: %d owed, %d overbilled, %d unbilled; of %d invoices, %d must be exact and %d are wrong",
		s.t.Name(), owed, over, under, len(statements), exact, len(wrong))
	for _, customer := range wrong[:min(len(wrong), 5)] {
		st := statements[customer]
		s.t.Errorf("%s is billed %d, owes %d, and at most %d may be lost:%s",
			customer, billed[customer], st.owed, st.mayLose, &st.calls)
	}
}

// finalInvoices waits until the invoices no longer change. It also returns the customers whose invoice is wrong.
func (s *site) finalInvoices(statements statements) (billed map[string]int, wrong []string) {
	s.t.Helper()
	changed := time.Now()
	harness.Await(s.t, "the invoices are final", func() error {
		time.Sleep(finalAfter / 3)
		latest, err := s.invoices()
		if err != nil {
			return err
		}
		if !maps.Equal(latest, billed) {
			billed = latest
			changed = time.Now()
		}
		isRight := func(customer string) bool { return statements[customer].allows(billed[customer]) }
		wrong = slices.DeleteFunc(slices.Sorted(maps.Keys(statements)), isRight)
		if age := time.Since(changed); age < finalAfter || len(wrong) > 0 && age < hopelessAfter {
			return fmt.Errorf("they have changed %v ago", age)
		}
		return nil
	})
	return billed, wrong
}
