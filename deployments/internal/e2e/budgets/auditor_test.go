//go:build budgets

package budgets

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// contract is what the company knows of a customer from its own sales, and from the answers to their requests.
type contract struct {
	*customer // its limit is the plan and the balance together
	// plan is the limit of a period, and balance what top-ups had left when it began, or have added since.
	plan, balance int
	// day is the day of the month on which periods begin, 0 for a prepaid customer.
	day int
	// closed is the period that has ended, if one has.
	closed *bill
	// late is the part of used that the closed period has covered. It lowers what is left only if the region has
	// reported it in one entry with newer usage, which depends on when it sealed its last batch before the partition.
	late int
}

// bill is the amounts of one period.
type bill struct{ limit, charged, paid int }

func (c *contract) name() string {
	_, name, _ := strings.Cut(c.entry, "=")
	return name
}

func (c *contract) sell(plan, topUp int) {
	c.plan, c.balance = plan, c.balance+topUp
	c.limit = c.plan + c.balance
}

// bill returns the present period. The plan pays first.
func (c *contract) bill() bill { return bill{c.plan, c.used, min(c.balance, max(0, c.used-c.plan))} }

// renew ends the period.
func (c *contract) renew() {
	c.closed, c.used = new(c.bill()), 0
	c.sell(c.plan, -c.closed.paid)
}

// row is a line of the export.
type row struct {
	bill
	start, end, awayAtStart, awayAtEnd string
}

// export returns the rows of all periods: by the customer's name, with " closed" after it for a period that has ended.
func (co *company) export() (map[string]row, error) {
	stdout, _, err := co.ctl("usage", "--domain", co.domain, "--period", "all", "-o", "csv")
	if err != nil {
		return nil, err
	}
	lines, err := csv.NewReader(bytes.NewReader(stdout)).ReadAll()
	if err != nil || len(lines) == 0 {
		return nil, errors.Join(fmt.Errorf("the export is no CSV: %s", stdout), err)
	}
	rows := map[string]row{}
	for _, line := range lines[1:] {
		cell := func(column string) string { return line[slices.Index(lines[0], column)] }
		number := func(column string) int {
			n, problem := strconv.Atoi(cell(column))
			err = errors.Join(err, problem)
			return n
		}
		name := cell("customer") + cell("wallet")
		if cell("closed") == "true" {
			name += " closed"
		}
		if _, twice := rows[name]; twice {
			return nil, fmt.Errorf("the export has %s twice: %s", name, stdout)
		}
		rows[name] = row{
			bill{number("limit"), number("charged"), number("from_balance")},
			cell("period_start"), cell("period_end"), cell("away_at_start"), cell("away_at_end"),
		}
	}
	return rows, err
}

// audit waits until the export has the amounts of the contracts, and nothing else.
func (co *company) audit(t *testing.T) (rows map[string]row) {
	t.Helper()
	want := map[string]bill{}
	for name, c := range co.contracts {
		if want[name] = c.bill(); c.closed != nil {
			want[name+" closed"] = *c.closed
		}
	}
	must(t, harness.Retry(func() (err error) {
		rows, err = co.export()
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if have, ok := rows[name]; !ok || have.bill != want[name] {
				err = errors.Join(err, fmt.Errorf("%s: the auditor has %+v, and the export %+v", name, want[name], have))
			}
		}
		if err == nil && len(rows) != len(want) {
			return fmt.Errorf("the export has too many rows: %+v", rows)
		}
		return err
	}))
	return rows
}

// periodEnd returns the first time after another one at which a customer's period ends.
func (co *company) periodEnd(c *contract, after time.Time) time.Time {
	year, month, _ := co.end.Date()
	hour, minute, second := co.end.Clock()
	for ; ; month++ {
		last := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
		if end := time.Date(year, month, min(c.day, last), hour, minute, second, 0, co.end.Location()); end.After(after) {
			return end
		}
	}
}

// isTold waits until all agents tell some customers their own limit, what is left, and when their period ends.
func (co *company) isTold(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		for _, a := range co.agents {
			must(t, harness.Retry(func() error { return co.tells(a, co.contracts[name]) }))
		}
	}
}

func (co *company) tells(a *agent, c *contract) error {
	const slack = 3 * time.Second // for rounding, and the way of a hint
	asked := time.Now()
	ans, err := a.check(co.query(c.customer), 0)
	if err != nil {
		return err
	}
	isRight := ans.remaining == c.left() || ans.remaining == c.left()+c.late
	limit := max(c.plan, ans.remaining) // a balance can raise it
	if c.day == 0 {
		limit = c.left() // the balance
	}
	if ans.limit != limit || !isRight {
		return fmt.Errorf("%s tells %s that %d of %d remain, with %s; want %d of %d", a.name, c.name(), ans.remaining, ans.limit, ans.Reason, c.left(), limit)
	}
	if c.day == 0 {
		return nil
	}
	end, reset := co.periodEnd(c, asked), time.Duration(ans.reset)*time.Second
	if reset < time.Until(end)-slack || reset > end.Sub(asked)+slack {
		return fmt.Errorf("%s tells %s that the period ends in %s; want %s", a.name, c.name(), reset, end.Sub(asked))
	}
	return nil
}

// eventsAre checks that the cursor and the webhook have these events and no others, each under one id.
func (co *company) eventsAre(t *testing.T, want []string) {
	t.Helper()
	co.readEvents(t)
	var have []string
	for _, n := range co.notices {
		if n.Type != "customer.refused" { // who is denied, and when, depends on the batches
			have = append(have, n.String())
		}
	}
	slices.Sort(have)
	if slices.Sort(want); !slices.Equal(have, want) {
		t.Fatalf("the cursor has the events\n%s\nwant\n%s", strings.Join(have, "\n"), strings.Join(want, "\n"))
	}
	must(t, harness.Retry(func() error {
		sent, accepted := co.receiver.seen()
		for _, n := range co.notices {
			if have := accepted[n.ID]; have.String() != n.String() || have.Charged != n.Charged {
				return fmt.Errorf("%s is %#v by the cursor, and %#v by the webhook", n.ID, n, have)
			}
		}
		if len(sent) != len(co.notices) {
			return fmt.Errorf("%d events were sent under %d ids: %v", len(co.notices), len(sent), sent)
		}
		return nil
	}))
}

// readEvents reads the events after the cursor.
func (co *company) readEvents(t *testing.T) {
	t.Helper()
	var page struct {
		Events []notice `json:"events"`
		Next   string   `json:"next_cursor"`
	}
	must(t, co.read(&page, "events", "--domain", co.domain, "--after", co.cursor))
	co.notices, co.cursor = append(co.notices, page.Events...), page.Next
}
