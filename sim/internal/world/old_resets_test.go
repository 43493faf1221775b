package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// A region spends from its standing share, and a limit of 0 takes the share away. Then the key is reset.
func TestARemovedResetIsAFindingOnlyInAnOlderCluster(t *testing.T) {
	for version, want := range map[quota.ClusterVersion]string{
		quota.EnforcementVersion: tolerance.RemovedReset.Name,
		quota.FailoverVersion:    "",
	} {
		p := nearby("unit: hour, requests_per_unit: 100", 2, 1)
		p.Start = 0
		p.Duration = 60 * quota.Second
		p.ClusterVersion = version
		w := begun(t, p)
		ann := w.keys[0]
		for _, step := range []func(){
			func() { w.request(w.regions[0], 0, 1, "") },
			func() { w.setLimit(ann, 0, 0, false) },
			w.resetRate,
			func() { w.setLimit(ann, 0, 0, true) },
			w.removeReset,
		} {
			step()
			w.pass(5 * quota.Second)
		}
		have := ""
		for _, v := range w.audit.known {
			have += v.Promise
		}
		if have != want || broken(w) != "" {
			t.Errorf("version %d: have the finding %q and %v, want only %q", version, have, w.audit.violations, want)
		}
		if w.audit.resets.explain("Bound", ann.key, w.loop.Now()+3700*quota.Second) {
			t.Errorf("version %d: the finding outlasts the refill", version)
		}
	}
}
