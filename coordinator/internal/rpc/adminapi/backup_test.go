package adminapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// lastBackup returns what the metric says.
func lastBackup(t *testing.T, reg prometheus.Gatherer) time.Time {
	t.Helper()
	all, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range all {
		if f.GetName() == "quorate_backup_timestamp_seconds" {
			return time.Unix(int64(f.GetMetric()[0].GetGauge().GetValue()), 0)
		}
	}
	t.Fatal("there is no such metric")
	return time.Time{}
}

// A region that was removed is in no backup, not even while its session lasts. But the numbers of sessions go
// on after it.
func TestABackupIsEnoughForANewCluster(t *testing.T) {
	reg := prometheus.NewRegistry()
	n, _, conn := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.Registerer = reg })
	for _, r := range []string{"us", "eu", "ap"} {
		n.Apply(ledger.AddRegion{Region: r, Weight: 2})
		n.Apply(ledger.OpenSession{Region: r, Incarnation: r + "-1"})
	}
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	if _, err := c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: shopKey("", "token=secret"), Limit: "7/5minutes", ForS: 60, Reason: "big sale"}); err != nil {
		t.Fatal(err)
	}
	n.Apply(ledger.DrainRegion{Region: "eu"})
	n.Apply(ledger.RemoveRegion{Region: "ap", Force: true})
	if at := lastBackup(t, reg); at.Unix() != 0 {
		t.Errorf("before the first backup, the metric is %v", at)
	}
	answer, err := c.Backup(t.Context(), &quoratev1.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if at := lastBackup(t, reg); time.Since(at) > time.Minute {
		t.Errorf("after the backup, the metric is %v", at)
	}
	b, err := backup.Read(answer.GetJson())
	if err != nil {
		t.Fatal(err)
	}
	if len(b.Regions) != 2 || b.Regions["us"] != 2 || b.Session != 3 || b.Version != quota.NewestVersion ||
		b.Config != n.Ledger.Current().Version {
		t.Errorf("have %+v", b)
	}
	if weight, ok := b.Regions["eu"]; !ok || weight != 0 {
		t.Errorf("the drained region: have %v, %v", weight, ok)
	}
	if s := b.Sources(); len(s) != 1 || s[0].Text != shopRules {
		t.Errorf("have the rules %v", s)
	}
	if l := b.KeyLimits(); len(l) != 1 || l[0].Requests != 7 || l[0].Until == 0 || l[0].Origin.Message != "big sale" {
		t.Errorf("have the limits %+v", l)
	}
}

func TestABackupKeepsTheStandingSharesOfATemporaryLimit(t *testing.T) {
	n, _, conn := rpctest.Serve(t, func(*grpcserver.Config) {})
	n.Apply(ledger.AddRegion{Region: "us", Weight: 1})
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: shopRules}}})
	c := quoratev1.NewAdminClient(conn)
	raise := &quoratev1.SetLimitRequest{Key: shopKey("", "token=secret"), Limit: "700/5minutes", ForS: 60, Reason: "sale"}
	if _, err := c.SetLimit(t.Context(), raise); err != nil {
		t.Fatal(err)
	}
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: strings.ReplaceAll(shopRules, "100", "5")}}})
	answer, err := c.Backup(t.Context(), &quoratev1.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	b, err := backup.Read(answer.GetJson())
	if err != nil {
		t.Fatal(err)
	}
	if l := b.KeyLimits(); len(l) != 1 || l[0].Basis != 100 {
		t.Errorf("have the limits %+v, want one with a basis of 100", l)
	}
}
