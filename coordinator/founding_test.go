package coordinator

import (
	"archive/zip"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/quota"
)

// formerData gives nodes the data directories that 271c4cd has written. Package former describes them.
func formerData(t *testing.T, samples map[string]string) func(*Config) {
	return func(cfg *Config) {
		if samples[cfg.Node] == "" {
			return
		}
		all, err := zip.OpenReader("internal/raftnode/internal/former/testdata/271c4cd.zip")
		if err != nil {
			t.Fatal(err)
		}
		defer all.Close()
		files, err := fs.Sub(all, samples[cfg.Node])
		if err == nil {
			err = os.CopyFS(cfg.DataDir, files)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestAClusterOf271c4cdGoesOnWithItsRulesAndRegions(t *testing.T) {
	t.Parallel()
	const one, three = "H5IZD2WFHJKEWQJHLLZNZE2W7Z", "SZRQXPZUTXI3PA2IFVP4MRJMZ6"
	for _, tt := range []struct {
		reason, cluster string
		size            int
		samples         map[string]string
		ap              int64
	}{
		{"one node with only a log", one, 1, map[string]string{"n1": "one/n1"}, 3},
		{"one node with a snapshot", three, 1, map[string]string{"n1": "three/n2"}, 4},
		{"three, of which one is behind", three, 3, map[string]string{"n1": "three/n1", "n2": "three/n2", "n3": "three/n3"}, 4},
		{"three, of which one is behind and one is empty", three, 3, map[string]string{"n1": "three/n1", "n3": "three/n3"}, 4},
	} {
		bubbletest.Subtest(t, tt.reason, func(t *testing.T) {
			c := newCluster(t, tt.size, formerData(t, tt.samples))
			for _, m := range c.members { // any of them could be the first leader
				if text, err := m.node.raft.Imported(); err != nil || !strings.Contains(string(text), "plans.yaml") {
					t.Errorf("%s would begin with %s, %v", m.cfg.Node, text, err)
				}
			}
			agents := []*agent{newAgent(t, c, "ap", "a1"), newAgent(t, c, "eu", "e1"), newAgent(t, c, "us", "u1")}
			eventually(t, "the data is migrated", func() bool {
				served := false
				for _, a := range agents {
					served = a.answered() || served
				}
				return served
			})
			want := quota.Shares{{Region: "ap", Weight: tt.ap}, {Region: "eu", Weight: 2}, {Region: "idle"}, {Region: "us", Weight: 1}}
			c.leader().node.fsm.View(func(l *ledger.Ledger) {
				have := l.Current()
				if l.Cluster() != tt.cluster || l.Version() != quota.NewestVersion ||
					len(have.Sources) != 2 || !slices.Equal(have.Shares, want) {
					t.Errorf("have cluster %s of version %d with %v and %v", l.Cluster(), l.Version(), have.Shares, have.Sources)
				}
			})

			// Later edits stay: nothing is imported again.
			c.rules(document)
			for _, m := range c.members {
				c.kill(m)
			}
			c.start(c.members...)
			if have := storedRules(c.leader()); len(have) != 1 || have[0].Text != document {
				t.Errorf("after a restart: have %v", have)
			}
		})
	}
}

func TestDataOf271c4cdNeedsNoRecovery(t *testing.T) {
	m := &member{cfg: Config{Node: "n1", DataDir: t.TempDir(), RaftAddr: ":1", GRPCAddr: ":2", InitialCluster: "n1=127.0.0.1:1"}}
	formerData(t, map[string]string{"n1": "one/n1"})(&m.cfg)
	if _, err := idle(t, m).RecoverWithout(t.Context(), nil, true); !errors.Is(err, raftnode.ErrRecover) ||
		!strings.Contains(err.Error(), "needs no recovery") {
		t.Errorf("have %v", err)
	}
}
