package company

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestARestoredAuditKnowsTheCounterThatWasNames(t *testing.T) {
	var a audit
	a.begin(ruleSet{counter: "calls-8", was: "calls"})
	if owner := a.owners["firm|customer=meg##counter+calls"]; owner != "meg" {
		t.Errorf("charges to the former counter belong to %q, want meg", owner)
	}
}

// bareLog is a cluster that is only a ledger, and a report that has only violations.
type bareLog struct {
	Cluster
	Clock
	ledger *ledger.Ledger
	broken []string
}

func (b *bareLog) Ledger() *ledger.Ledger { return b.ledger }
func (b *bareLog) Now() quota.Micros      { return 0 }

func (b *bareLog) Violate(promise, format string, args ...any) {
	b.broken = append(b.broken, promise+": "+fmt.Sprintf(format, args...))
}

func (*bareLog) ReportKnown(tolerance.Finding, string, ...any) {}
func (*bareLog) Count(string)                                  {}
func (*bareLog) NotePlan(quota.Key, quota.Tokens)              {}
func (*bareLog) Trace(string, ...any)                          {}
func (*bareLog) IsTracing() bool                               { return false }
func (*bareLog) IsTraced(quota.Key) bool                       { return false }

// An upgrade closes the periods that have ended. Their events are kept for seven days, which may pass before the next
// entry.
func TestTheAuditReadsTheEventsOfAnUpgrade(t *testing.T) {
	const day = 24 * 3600 * quota.Second
	log := &bareLog{ledger: ledger.New()}
	log.ledger.Apply(1, ledger.Batch{Term: 1, Ops: []ledger.Op{
		ledger.Found{Cluster: "test", Version: quota.TeamsVersion, Shares: quota.Shares{{Region: "eu", Weight: 1}}},
		ledger.SetRules{Sources: WithFirstRules(nil, nil, 1)},
	}})
	c := New(Config{Seed: 1, Clock: log, Cluster: log, Reporter: log})
	apply := func(op ledger.Op) {
		b := ledger.Batch{Term: 1, Ops: []ledger.Op{op}}
		res := log.ledger.Apply(log.ledger.Index()+1, b)
		if err := res.Err(0); err != nil {
			t.Fatal(err)
		}
		c.Applied(b, res, false)
	}
	amendAt := func(wall quota.Micros, who string) {
		change := budget.Change{Key: c.rules.account(who), Limit: new(9 * quota.Token)}
		m := &budget.Amendment{At: wall, Changes: []budget.Change{change}}
		planner := budget.NewPlanner()
		planner.ObserveClock(0, "eu", wall)
		apply(ledger.Post{Posting: planner.Amend(0, wall, c.books(), m)})
	}

	start := quota.Micros(time.Date(2026, time.July, 31, 12, 0, 0, 0, time.UTC).UnixMicro())
	amendAt(start, "ann")
	amendAt(start, "bob") // this entry names the window
	end := c.books().Usage(c.rules.account("ann")).Period().End
	amendAt(end-1, "bob")
	amendAt(end, "bob")
	before := c.books().Events().Last()
	apply(ledger.Upgrade{Version: quota.StrictVersion})
	emitted := c.books().Events().Last()
	amendAt(end+8*day, "bob")
	if emitted == before || c.books().Events().Gone < emitted {
		t.Fatalf("the upgrade has no event that has expired: %+v", c.books().Events())
	}
	c.audit.auditor.Finish()
	if len(log.broken) > 0 {
		t.Errorf("have %q", log.broken)
	}
}
