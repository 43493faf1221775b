package world

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

var recordOld = flag.String("record-old", "", "record the logs with these names, like v03-v07-company-12")

// busy are the features that give the ledger most to do.
var busy = []*draw.Feature{draw.Edits, draw.TemporaryLimits, draw.RateResets, draw.RemovedRegions}

// TestRecordOldLogs records logs that begin at any cluster version. A name has the first and the last version, the
// kind of the run, and a number from which the seed is searched.
func TestRecordOldLogs(t *testing.T) {
	if *recordOld == "" {
		t.Skip("it records Raft logs, with -record-old NAME,NAME")
	}
	for name := range strings.SplitSeq(*recordOld, ",") {
		var first, last quota.ClusterVersion
		var kind string
		var number uint64
		words := strings.ReplaceAll(name, "-", " ")
		if _, err := fmt.Sscanf(words, "v%d v%d %s %d", &first, &last, &kind, &number); err != nil {
			t.Fatal(err)
		}
		p, seed := drawAtVersion(first, kind, number)
		p.Features = slices.DeleteFunc(p.Features, func(f string) bool { return f == draw.OlderVersion.Name })
		if slices.Contains(p.Features, draw.Edits.Name) && p.Faults.Edits == 0 {
			p.Faults.Edits = p.Duration / 12
		}
		if kind == "records" && first == quota.CustomerVersion {
			user := regexp.MustCompile(`key: user,.*quota: \{`)
			p.Rules[0].Text = user.ReplaceAllString(p.Rules[0].Text, "${0}notify_at: [50, 80, 100], ")
		}
		w, err := newWorld(p, seed)
		if err != nil {
			t.Fatal(err)
		}
		var upgrade func()
		upgrade = func() {
			if w.truth.Version() < last {
				w.propose(ledger.Upgrade{Version: last}, func() {})
			}
			w.loop.After(2*quota.Second, upgrade)
		}
		w.loop.At(w.between(w.faultsEnd()/3, w.faultsEnd()), upgrade)
		if kind == "records" {
			w.amendOften(first)
		}
		writeRecording(t, name, recordRun(t, w))
	}
}

func drawAtVersion(version quota.ClusterVersion, kind string, number uint64) (Plan, uint64) {
	fixed := draw.Switches{
		draw.OlderVersion: version < quota.NewestVersion, draw.Long: kind == "long",
		draw.Calm: false, draw.OnlyStoresFail: false, draw.ManyRegions: false, draw.ManyAgents: false,
	}
	if version < quota.TeamsVersion {
		fixed[draw.FinalMeter] = false // the first rules would be refused
	}
	for _, f := range busy {
		if number%2 == 0 {
			fixed[f] = true
		}
	}
	for seed := number * 100000; ; seed++ {
		p := draw.Plan(seed, fixed)
		isAtVersion := p.ClusterVersion == version || version == quota.NewestVersion
		hasBudgets := kind == "budgets" || kind == "records"
		if isAtVersion && p.Company == (kind == "company") && p.Explore == hasBudgets {
			return p, seed
		}
	}
}

// amendOften changes records as no simulated operator of an old version does. The checkers do not follow that.
func (w *World) amendOften(first quota.ClusterVersion) {
	w.often(quota.Second/2, func() {
		l := w.leaders[len(w.leaders)-1]
		if l.memory == nil {
			return
		}
		k := draw.OneOf(w.rand, w.keys...).account
		amount := quota.Whole(1 + w.rand.Uint64N(60))
		id := fmt.Sprint("order-", w.rand.IntN(30))
		l.amend(draw.OneOf(w.rand,
			budget.Change{Key: k, ID: id, TopUp: amount}, budget.Change{Key: k, ID: id, TopUp: -amount},
			budget.Change{Key: k, Limit: &amount}, budget.Change{Key: k, Chosen: amount},
			budget.Change{Key: k, Remove: true}, budget.Change{Key: k, Brought: budget.Brought{Used: amount}}))
	})
	if first == quota.CustomerVersion {
		w.loop.At(w.faultsEnd()/4, func() {
			now := w.truth.Books().Now()
			marks := budget.Posting{Now: now, Absences: budget.Restoration(now-quota.Second, now)}
			w.propose(ledger.Post{Posting: marks}, func() {})
		})
	}
}
