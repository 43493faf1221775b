package coordinator

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// droppedWarnings returns how often the export says that eu has dropped charges.
func (c *cluster) droppedWarnings() int {
	c.t.Helper()
	accounts := quoratev1.NewAccountsClient(dial(c.t, c.leader()))
	page, err := accounts.ListUsage(c.t.Context(), &quoratev1.ListUsageRequest{Domain: "api", BookedOnly: true})
	if err != nil {
		c.t.Fatal(err)
	}
	return strings.Count(strings.Join(page.GetWarnings(), " "), "eu has dropped charges")
}

func TestTheExportWarnsOfDroppedCharges(t *testing.T) {
	for _, tt := range []struct {
		reason string
		ago    time.Duration
		want   int
	}{
		{"in the period", time.Millisecond, 1},
		{"in an earlier period", 40 * 24 * time.Hour, 0},
	} {
		test := func(t *testing.T) {
			c := newCluster(t, 3)
			c.rules(monthly)
			c.book(c.spending(7))
			eu := newAgent(t, c, "eu", "eu-1")
			eu.req.Store.Dropped = tt.ago
			for range 5 {
				eu.must()
				time.Sleep(3 * time.Second)
			}
			c.agree()
			c.kill(c.leader())
			if have := c.droppedWarnings(); have != tt.want {
				t.Errorf("the next leader has %d warnings, want %d", have, tt.want)
			}
		}
		t.Run(tt.reason, func(t *testing.T) { bubbletest.Run(t, test) })
	}
}

func TestAShortSpanOfALossDoesNotHideTheAgentsReport(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := budgetCluster(t, 1)
		c.book(c.spending(7))
		node := c.leader().node
		now := node.wall()
		short := budget.Absence{Region: "eu", At: now - 3*quota.Second, Until: now + 3*quota.Second, Dropped: true}
		post := ledger.Post{Command: budget.Command{Now: now, Absences: []budget.Absence{short}}}
		if errs, err := node.Propose(t.Context(), post); err != nil || errs[0] != nil {
			t.Fatal(errs, err)
		}
		eu := newAgent(t, c, "eu", "eu-1")
		eu.req.Store.Dropped = time.Millisecond
		eu.must()
		time.Sleep(time.Second)
		node.fsm.View(func(l *ledger.Ledger) {
			if all := l.Books().Absences(); all[0].At > now-8*quota.Second {
				t.Errorf("have %+v at %d, want a loss from about 10 s before", all, now)
			}
		})
	})
}

func TestTheLeaderSeesTwoRedisServers(t *testing.T) {
	bubbletest.Run(t, testTheLeaderSeesTwoRedisServers)
}

func testTheLeaderSeesTwoRedisServers(t *testing.T) {
	c := budgetCluster(t, 1)
	c.book(c.spending(7))
	first, second := newAgent(t, c, "eu", "eu-1"), newAgent(t, c, "eu", "eu-2")
	first.req.Store.Server = "old"
	second.req.Store.Server = "old"
	after := func(seconds int) *quoratev1.Region {
		for range seconds {
			first.must()
			eventually(t, "an answer", func() bool { return second.sync() == nil })
			time.Sleep(time.Second)
		}
		all, err := quoratev1.NewAdminClient(dial(t, c.leader())).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		if err != nil {
			t.Fatal(err)
		}
		return all.GetRegions()[0]
	}
	if eu := after(3); len(eu.GetRedisServers()) > 0 {
		t.Errorf("at one server: have %v", eu)
	}
	second.req.Store.Server = "new"
	second.req.Incarnation.ID = "another"
	if eu := after(3); eu.GetRedisServers()["eu-2"] != "new" || c.droppedWarnings() != 0 {
		t.Errorf("during a failover: have %v and %d warnings", eu, c.droppedWarnings())
	}
	if eu := after(10); len(eu.GetRedisServers()) != 2 || c.droppedWarnings() != 1 {
		t.Errorf("when they do not meet: have %v and %d warnings", eu, c.droppedWarnings())
	}
	second.req.StoreAway = true
	second.req.Store.Foreign = "staging"
	if eu := after(1); len(eu.GetRedisServers()) > 0 || eu.GetForeignRedis()["eu-2"] != "staging" {
		t.Errorf("with a foreign claim: have %v", eu)
	}
}
