package headroom

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"weak"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestBusyKeysKeepNoOldRulesInMemory(t *testing.T) {
	l := ledger.New()
	apply := func(ops ...ledger.Op) {
		t.Helper()
		if err := errors.Join(l.Apply(l.Index()+1, ledger.Batch{Term: 1, Ops: ops}).Errs...); err != nil {
			t.Fatal(err)
		}
	}
	apply(ledger.Found{Cluster: "c", Shares: quota.Shares{{Region: "eu", Weight: 1}}, Version: quota.NewestVersion})
	apply(ledger.OpenSession{Region: "eu", Incarnation: "i"})
	var h Monitor
	var versions []weak.Pointer[rules.Rule]
	report := quota.SyncRequest{Region: "eu", Agent: "a"}
	for edit := range 20 {
		const document = "{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: %d}}]} # %d"
		apply(ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(document, 100+edit/10, edit)}}})
		v := l.Current().Version
		apply(ledger.Offer{Region: "eu", Version: v}, ledger.Adopted{Region: "eu", Version: v})
		versions = append(versions, weak.Make(l.Current().Rules().Rules()[0]))

		key := quota.Key(fmt.Sprint("api|user=u", edit))
		lease := quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.Second}, Burst: quota.Token}
		apply(ledger.Assign{Region: "eu", Session: l.Region("eu").Session.ID, Key: key, Lease: lease})
		report.Usage = append(report.Usage, quota.Usage{Key: key, Admitted: quota.Token})
		h.Report(quota.Micros(edit)*quota.Second, l, report, false)
	}
	runtime.GC()
	for i, rule := range versions[:len(versions)-1] {
		if rule.Value() != nil {
			t.Errorf("the rules of edit %d are still in memory", i)
		}
	}
	if len(h.buckets) != len(versions) || l.Len() != len(versions) {
		t.Errorf("%d keys are watched and %d have accounts, want %d", len(h.buckets), l.Len(), len(versions))
	}
}
