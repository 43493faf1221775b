package upgrade

import (
	"context"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A sample has the answers from before its migration. This file names all that the migration may change in them.
// The tests that compare everything ask before the leader has written the new defaults into the rules.

func (a answers) version() quota.ClusterVersion {
	return quota.ClusterVersion(a.Status.m.GetClusterVersion()).OrFirst()
}

func (a answers) hasBudgets() bool { return a.version() >= quota.BudgetVersion }

// withoutMigration removes the edit and the configuration that a migration adds.
func (a answers) withoutMigration(t *testing.T, sample answers) {
	t.Helper()
	if a.version() != quota.OldestVersion {
		t.Errorf("the cluster has version %d, want %d", a.version(), quota.OldestVersion)
	}
	if a.version() == sample.version() {
		return
	}
	change := fmt.Sprintf("cluster version %d → %d", sample.version(), a.version())
	i := slices.IndexFunc(a.Edits.m.GetEdits(), func(e *quoratev1.Edit) bool { return e.GetChange() == change })
	if i < 0 {
		t.Fatalf("the history lacks %q", change)
	}
	a.Edits.m.Edits = slices.Delete(a.Edits.m.GetEdits(), i, i+1)
	a.Rules.m.ConfigVersion--
}

func TestTheBooksOutlastTheNewestVersion(t *testing.T) {
	eachRelease(t, func(t *testing.T, archive fs.FS) {
		want := readAnswers(t, archive, "snapshot")
		if want.Books == nil {
			return
		}
		conn := startAt(t, want, coordinator.Config{DataDir: copyData(t, archive, "snapshot")})
		if want.version() >= quota.OldestVersion { // no migration has raised it
			connectRegions(t.Context(), t, conn, want)
			time.Sleep(5 * time.Second) // a new leader first waits for more agents
			resp, err := quoratev1.NewClusterClient(conn).Upgrade(t.Context(), &quoratev1.UpgradeRequest{})
			if !resp.GetChanged() {
				t.Fatalf("have %v, %v", resp, err)
			}
		}
		time.Sleep(5 * time.Second) // the edit waits for the regions to adopt the upgrade
		have := ask(t, quoratev1.NewAdminClient(conn), want.Customers)
		hadDefaults := want.version() >= quota.DefaultsVersion
		if isSame := slices.Equal(documents(have), documents(want)); isSame != hadDefaults {
			t.Errorf("the rules of version %d are now %v", want.version(), documents(have))
		}
		have.Books = askBooks(t, conn, want.Books.Payers)
		compare(t, have, want, records, use, edits, charges, closedPeriods, events, blocks)
		if hadDefaults {
			compare(t, have, want, invoices, statements, holds)
		}
	})
}

// charges is invoices without the dates, which the account of a former token bucket gains.
func charges(a answers) (lines []string) {
	for _, row := range a.Books.Usage.m.GetRows() {
		p := row.GetPeriod()
		lines = append(lines, fmt.Sprintf("%s is charged %v, of which %v from the balance, closed: %v",
			row.GetId(), math.Ceil(p.GetCharged()), p.GetFromBalance(), row.GetClosed()))
	}
	return lines
}

// withoutNewDates removes the dates that a period gets if it had none in the sample: that of a prepaid budget, and of a
// token bucket that becomes a fixed window.
func (b *books) withoutNewDates(t *testing.T, sample answers) {
	t.Helper()
	if sample.version() >= quota.DefaultsVersion {
		return
	}
	for _, row := range b.Usage.m.GetRows() {
		for _, old := range sample.Books.Usage.m.GetRows() {
			if old.GetId() == row.GetId() && old.GetPeriod().GetEnd() == nil {
				row.Period.Start = old.GetPeriod().GetStart()
				row.Period.End = nil
			}
		}
	}
}

// compareCarriedOver checks the coordinators' half of the usage that 0.1.0 counted on leases. The other half is what
// the regions' buckets lack. They report it from their Redis, which TestStopReplaceStartFromTheFirstRelease checks.
func compareCarriedOver(t *testing.T, have, want answers) {
	t.Helper()
	compare(t, have, want, limitsOfCustomers)
	for i, c := range want.Customers {
		old := c.Explained.m
		budget := have.Customers[i].Explained.m.GetBudget()
		if budget == nil {
			t.Errorf("%s=%s has no budget", c.Key, c.Value)
			continue
		}
		if old.GetAlgorithm() != "token_bucket" { // the regions know all usage of a window
			if budget.GetUsedMicrotokens() != 0 {
				t.Errorf("%s=%s would be counted twice: %v", c.Key, c.Value, budget)
			}
			continue
		}
		used := budget.GetUsedMicrotokens()
		for _, h := range old.GetAccount().GetHolders() {
			used += h.GetLease().GetBurstMicrotokens()
		}
		for _, d := range old.GetDemand() {
			used -= d.GetLevelMicrotokens()
		}
		if left := (budget.GetLimitMicrotokens() - used) / int64(quota.Token); left != c.Left {
			t.Errorf("%s=%s has %d left, want %d", c.Key, c.Value, left, c.Left)
		}
	}
}

// connectRegions sends one sync for each region of a sample, and keeps the streams open until ctx ends.
func connectRegions(ctx context.Context, t *testing.T, conn grpc.ClientConnInterface, sample answers) {
	t.Helper()
	for _, r := range sample.Regions.m.GetRegions() {
		stream, err := quoratev1.NewLeaseClient(conn).Sync(ctx)
		must(t, err)
		request := quota.SyncRequest{Seq: 1, Region: r.GetName(), Agent: "new", Incarnation: quota.Incarnation{ID: "redis"}}
		must(t, stream.Send(protoconv.FromRequest(request)))
	}
}
