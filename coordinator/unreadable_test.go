package coordinator

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/quota"
)

// replaceInLog changes a word in the log of a node that does not run.
func replaceInLog(t *testing.T, m *member, from, to string) {
	t.Helper()
	path := filepath.Join(m.cfg.DataDir, raftnode.LogFile)
	data, err := os.ReadFile(path)
	if err != nil || !bytes.Contains(data, []byte(from)) {
		t.Fatalf("no %q in the log: %v", from, err)
	}
	if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte(from), []byte(to)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// idle returns a new node with the settings of m.
func idle(t *testing.T, m *member) *Node {
	t.Helper()
	m.cfg.Registerer = nil
	node, err := New(m.cfg)
	if err != nil {
		t.Fatal(err)
	}
	return node
}

// runUntilItStops returns the error with which a node stops by itself.
func runUntilItStops(t *testing.T, m *member) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patient)
	defer cancel()
	return idle(t, m).Run(ctx)
}

func storedRules(m *member) (sources []quota.Source) {
	m.node.fsm.View(func(l *ledger.Ledger) { sources = l.Current().Sources })
	return sources
}

// replaceInRules is replaceInLog for the entries that set rules, which get valid checksums.
func replaceInRules(t *testing.T, m *member, from, to string) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := raftboltdb.NewBoltStore(filepath.Join(m.cfg.DataDir, raftnode.LogFile))
	check(err)
	defer store.Close()
	var entry raft.Log
	for index := uint64(1); store.GetLog(index, &entry) == nil; index++ {
		if !bytes.Contains(entry.Data, []byte(from)) {
			continue
		}
		b, err := fsm.Decode(entry.Data)
		check(err)
		source := &b.Ops[0].(ledger.SetRules).Sources[0]
		source.Text = strings.ReplaceAll(source.Text, from, to)
		entry.Data, err = fsm.Encode(b)
		check(err)
		check(store.StoreLog(&entry))
	}
}

func TestANodeStopsAtStoredRulesThatItCannotRead(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.members[0]
	c.rules(document)
	c.kill(m)
	replaceInRules(t, m, "leaky_bucket", "leaky_buck3t")

	err := runUntilItStops(t, m)
	if !errors.Is(err, ledger.ErrRules) {
		t.Fatalf("have %v, want %v", err, ledger.ErrRules)
	}
	for _, want := range []string{"log entry ", "api.yaml:", "leaky_buck3t", "quoratectl cluster replace"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("have %q, want it to say %q", err, want)
		}
	}
	m.cfg.Timing.TTL = time.Second // Recover waits for it
	if _, err := idle(t, m).RecoverWithout(t.Context(), nil, false); err == nil ||
		!strings.Contains(err.Error(), "leaky_buck3t") {
		t.Errorf("recover: have %v, want it to name the mistake", err)
	}

	// Nothing is lost for a node that can read them.
	replaceInRules(t, m, "leaky_buck3t", "leaky_bucket")
	c.start(m)
	if have := storedRules(c.leader()); len(have) != 1 || have[0].Text != document {
		t.Errorf("have the rules %v", have)
	}
}

// A program can propose any rules. Those that the ledger has refused stay refused, and stop no node.
func TestRulesThatWereRefusedStopNoNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.members[0]
	c.rules(document)
	broken := []quota.Source{{Name: "a.yaml", Text: "domain: [a"}}
	origin := ledger.Origin{Who: "program"}
	errs, err := c.leader().node.Propose(t.Context(),
		ledger.SetRules{Sources: broken}, ledger.SetRules{Sources: broken, Origin: origin})
	if err != nil || !errors.Is(errs[0], ledger.ErrRules) || !errors.Is(errs[1], ledger.ErrRules) {
		t.Fatalf("have %v, %v", errs, err)
	}
	c.kill(m)
	c.start(m)
	if have := storedRules(c.leader()); len(have) != 1 || have[0].Text != document {
		t.Errorf("have the rules %v", have)
	}
}

// The rules with the flipped bit are valid, so only the checksum tells.
func TestANodeStopsAtADamagedEntryAndSaysWhatToDo(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.members[0]
	c.rules("domain: shop\ndescriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 170003}}]\n")
	c.kill(m)
	replaceInLog(t, m, "170003", "970003")

	err := runUntilItStops(t, m)
	if !errors.Is(err, fsm.ErrChecksum) {
		t.Fatalf("have %v, want %v", err, fsm.ErrChecksum)
	}
	for _, want := range []string{"log entry ", m.cfg.DataDir, "quoratectl cluster replace " + m.cfg.Node, "--restore"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("have %q, want it to say %q", err, want)
		}
	}
	m.cfg.Timing.TTL = time.Second // Recover waits for it
	if _, err := idle(t, m).RecoverWithout(t.Context(), nil, false); err == nil ||
		!strings.Contains(err.Error(), "checksum") {
		t.Errorf("recover: have %v, want it to name the checksum", err)
	}

	replaceInLog(t, m, "970003", "170003")
	c.start(m)
	if have := storedRules(c.leader()); len(have) != 1 || !strings.Contains(have[0].Text, "170003") {
		t.Errorf("have the rules %v", have)
	}
}
