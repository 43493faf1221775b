//go:build budgets

package budgets

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// TestABackupFromBeforeAnUpgradeRestores takes a backup at cluster version 16, and restores it while Redis and the
// agents have unreported usage of the newest version. The invoices must have exactly all usage but that which the lost
// cluster had booked after the backup, also through a second upgrade.
func TestABackupFromBeforeAnUpgradeRestores(t *testing.T) {
	t.Parallel()
	held := []string{"--cluster-version", "16"}
	s := startSite(t, meteredRules, redistest.Run(t).URL(), []string{harness.PatientRedis}, held)
	upgrade := func() { s.do(t, "cluster", "upgrade", "--yes") }
	backedUp := s.serveDuring(func() {})
	s.awaitReports()
	backup := filepath.Join(t.TempDir(), "backup.json")
	s.do(t, "cluster", "backup", backup)
	lostFrom := time.Now()

	upgrade()
	s.serveDuring(func() {})
	s.awaitReports()
	s.awaitReports() // the region has had the confirmations too
	lostUntil := time.Now()
	node := s.Coordinators[0]
	node.Kill(t)
	must(t, os.RemoveAll(filepath.Join(s.Dir, "data")))
	unreported := s.serveDuring(func() {})
	node.Start(t, "--restore", backup)
	s.awaitReports()

	restored := s.serveDuring(func() {
		s.removeAgent("us-2")
		s.addAgent("us-3")
		s.awaitReports()
		upgrade()
	})
	s.audit(slices.Concat(backedUp, unreported, restored), incident{})
	s.wantWarning("a backup was restored", lostFrom, lostUntil)
}

// serveDuring has traffic before, during and after an event, and returns its calls.
func (s *site) serveDuring(event func()) []clientCall {
	load := s.startTraffic()
	time.Sleep(2 * time.Second)
	event()
	time.Sleep(time.Second)
	return load.stop()
}
