package coordinator

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/rulefiles"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// logBuffer is a log that may be read while it is written.
type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *logBuffer) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.b.String(), text)
}

// write replaces a file in one step. On a busy machine, it could otherwise stay empty for a while.
func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.WriteFile(path+".tmp", []byte(text), 0o600), os.Rename(path+".tmp", path)); err != nil {
		t.Fatal(err)
	}
}

// rulesIn is a directory of rules that is read often.
func rulesIn(dir string) RuleSource { return rulefiles.Dir{Path: dir, Poll: 200 * time.Millisecond} }

// polled is a directory of rules for virtual time, which the wait for the kernel's events would stop.
type polled struct{ RuleSource }

func (polled) Watch(ctx context.Context, _ *slog.Logger) <-chan struct{} {
	changed := make(chan struct{}, 1)
	go func() {
		defer close(changed)
		for ctx.Err() == nil {
			time.Sleep(200 * time.Millisecond)
			select {
			case changed <- struct{}{}:
			default:
			}
		}
	}()
	return changed
}

func domain(name string) string {
	return "domain: " + name + "\ndescriptors:\n  - key: user\n    rate_limit: {unit: second, requests_per_unit: 100}\n"
}

// mount builds the tree of a Kubernetes volume: files are links through ..data,
// which is swapped as a whole.
func mount(t *testing.T, dir, version string, files map[string]string) {
	t.Helper()
	if err := os.Mkdir(filepath.Join(dir, version), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		write(t, filepath.Join(dir, version, name), text)
		link := filepath.Join(dir, name)
		if _, err := os.Lstat(link); errors.Is(err, os.ErrNotExist) {
			if err := os.Symlink(filepath.Join("..data", name), link); err != nil {
				t.Fatal(err)
			}
		}
	}
	fresh := filepath.Join(dir, "..data_tmp")
	if err := os.Symlink(version, fresh); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(fresh, filepath.Join(dir, "..data")); err != nil {
		t.Fatal(err)
	}
}

// inForce waits until the domains in force are these.
func inForce(t *testing.T, n *Node, want string) {
	t.Helper()
	eventually(t, "domains "+want+" are in force", func() bool {
		var have []string
		n.fsm.View(func(l *ledger.Ledger) { have = l.Current().Rules().Domains() })
		return strings.Join(have, ",") == want
	})
}

// K43: a swap and a removal are in force within seconds.
func TestK43SwapsAndRemovalsAreSeen(t *testing.T) {
	dir := t.TempDir()
	mount(t, dir, "..v1", map[string]string{"a.yaml": domain("a"), "b.yaml": domain("b")})
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesIn(dir) })
	n := c.members[0].node
	inForce(t, n, "a,b")
	mount(t, dir, "..v2", map[string]string{"a.yaml": domain("a2"), "b.yaml": domain("b")})
	inForce(t, n, "a2,b")
	if err := os.Remove(filepath.Join(dir, "b.yaml")); err != nil {
		t.Fatal(err)
	}
	inForce(t, n, "a2")
	write(t, filepath.Join(dir, "c.yaml"), domain("c"))
	inForce(t, n, "a2,c")
}

// K38: a cluster that starts with a mistake in its rules has none. It says so to
// whoever asks: health checks, the metrics, and the log with the place.
func TestK38FirstStartWithAMistakeIsNotReady(t *testing.T) {
	dir, log := t.TempDir(), &logBuffer{}
	bad := domain("a") + "    detaled_metric: true\n"
	write(t, filepath.Join(dir, "a.yaml"), bad)
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.Rules, cfg.Logger = rulesIn(dir), slog.New(slog.NewTextHandler(log, nil))
	})
	m := c.leader()
	defer http.DefaultClient.CloseIdleConnections()
	get := func(path string) (int, string) {
		resp, err := http.Get("http://" + m.cfg.AdminAddr + path)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, string(body)
	}
	const place = "a.yaml:5:5: unknown key `detaled_metric`"
	eventually(t, "the mistake is reported", func() bool { return log.count(place) == 1 })
	if code, body := get("/readyz"); code != http.StatusServiceUnavailable ||
		!strings.Contains(body, "no rules are in effect: "+place) {
		t.Errorf("readyz: have %d %s", code, body)
	}
	if code, _ := get("/livez"); code != http.StatusOK {
		t.Errorf("livez: have %d, want %d: a restart mends no document", code, http.StatusOK)
	}
	_, metrics := get("/metrics")
	for _, want := range []string{
		"quorate_rules_failures_total 1\n", "ratelimit_service_config_load_error 1\n",
		"quorate_rules_in_force 0\n", "quorate_rules_version 0\n", "quorate_ready 0\n",
	} {
		if !strings.Contains(metrics, want) {
			t.Errorf("no %q in the metrics", want)
		}
	}
	eu := newAgent(t, c, "eu", "eu-1")
	eu.waitsForRules(place)
	m.node.fsm.View(func(l *ledger.Ledger) {
		if n := len(l.Current().Sources); n != 0 {
			t.Errorf("%d documents are in force", n)
		}
	})

	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	eu.must()
	eventually(t, "the node is ready", func() bool { code, _ := get("/readyz"); return code == http.StatusOK })
	inForce(t, m.node, "a")
	eventually(t, "the metrics say so", func() bool {
		_, metrics := get("/metrics")
		return strings.Contains(metrics, "quorate_rules_in_force 1\n")
	})
	write(t, filepath.Join(dir, "a.yaml"), bad) // the old rules are enough to be ready, here and after a restart
	eventually(t, "the mistake is reported again", func() bool { return log.count(place) == 2 })
	c.stop(m)
	c.start(m)
	eventually(t, "the node is ready with the old rules", func() bool { code, _ := get("/readyz"); return code == http.StatusOK })
	eu.must()
	if _, metrics := get("/metrics"); !strings.Contains(metrics, "quorate_rules_in_force 0\n") {
		t.Error("the metrics do not say that the directory is not in force")
	}
}

// K41: a bad document changes nothing, and is reported once with its place.
func TestK41BadDocumentKeepsTheOldSet(t *testing.T) {
	dir, log := t.TempDir(), &logBuffer{}
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	write(t, filepath.Join(dir, "b.yaml"), domain("b"))
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.Rules, cfg.Logger = rulesIn(dir), slog.New(slog.NewTextHandler(log, nil))
	})
	n := c.members[0].node
	inForce(t, n, "a,b")
	write(t, filepath.Join(dir, "b.yaml"), "domain: b\nbroken: true\n")
	eventually(t, "the problem is reported", func() bool { return log.count("b.yaml:2:") == 1 && n.rules.failed.Load() })
	write(t, filepath.Join(dir, "a.yaml"), domain("a")+"\n# a harmless edit\n")
	write(t, filepath.Join(dir, "readme.md"), "no document")
	inForce(t, n, "a,b")
	write(t, filepath.Join(dir, "b.yaml"), domain("b3"))
	inForce(t, n, "a,b3")
	eventually(t, "all is well again", func() bool { return !n.rules.failed.Load() })
	if n := log.count("b.yaml:2:"); n != 1 {
		t.Errorf("the problem was reported %d times, want once", n)
	}
}

func TestEmptyDirectoryKeepsTheRules(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesIn(dir) })
	n := c.members[0].node
	inForce(t, n, "a")
	if err := os.Remove(filepath.Join(dir, "a.yaml")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the empty directory is a problem", n.rules.failed.Load)
	inForce(t, n, "a")
}

// A change that no leader could take is not lost: the next leader finds it in its own directory.
func TestNextLeaderAppliesAChange(t *testing.T) { bubbletest.Run(t, testNextLeaderAppliesAChange) }

func testNextLeaderAppliesAChange(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 3, func(cfg *Config) { cfg.Rules = polled{rulesIn(dir)} })
	old := c.leader()
	inForce(t, old.node, "a")
	c.kill(old)
	write(t, filepath.Join(dir, "a.yaml"), domain("a2"))
	inForce(t, c.leader().node, "a2")
}

// The directories of the nodes differ. Only a change of the leader's files changes the rules.
func TestChangeOfTheLeaderChangesNoRules(t *testing.T) {
	bubbletest.Run(t, testChangeOfTheLeaderChangesNoRules)
}

func testChangeOfTheLeaderChangesNoRules(t *testing.T) {
	const differs = "the rules from this node's source differ from those in effect"
	dirs, logs := map[string]string{}, map[string]*logBuffer{}
	c := newCluster(t, 3, func(cfg *Config) {
		dir := t.TempDir()
		cfg.Rules = polled{rulesIn(dir)}
		dirs[cfg.Node], logs[cfg.Node] = filepath.Join(dir, "a.yaml"), &logBuffer{}
		cfg.Logger = slog.New(slog.NewTextHandler(logs[cfg.Node], nil))
		write(t, dirs[cfg.Node], domain("first-of-"+cfg.Node))
	})
	old := c.leader()
	first := "first-of-" + old.cfg.Node
	inForce(t, old.node, first)
	others := c.followers(old)
	for _, m := range others {
		eventually(t, m.cfg.Node+" says that its directory differs", func() bool { return logs[m.cfg.Node].count(differs) == 1 })
		if have := m.node.Status().RulesProblem; !strings.Contains(have, "differs from the rules in effect") {
			t.Errorf("%s has the problem %q", m.cfg.Node, have)
		}
	}
	next := others[0] // the only one that can lead next
	c.stop(others[1])
	write(t, dirs[next.cfg.Node], domain("edited"))
	eventually(t, "the follower says that the change is not in force", func() bool { return logs[next.cfg.Node].count(differs) == 2 })
	eventually(t, "the leader steps down", func() bool { return old.node.StepDown() == nil })
	if m := c.leader(old); m != next {
		t.Fatalf("%s leads, want %s", m.cfg.Node, next.cfg.Node)
	}
	inForce(t, next.node, first)
	write(t, dirs[next.cfg.Node], domain("last"))
	inForce(t, next.node, "last")
	if have := next.node.Status().RulesProblem; have != "" {
		t.Errorf("the leader has the problem %q", have)
	}
	next.node.fsm.View(func(l *ledger.Ledger) {
		var who []string
		for _, e := range l.History() {
			who = append(who, e.Origin.Who+": "+e.Origin.Change)
		}
		want := []string{"coordinator/" + old.cfg.Node + ": + " + first + "/user", "coordinator/" + next.cfg.Node + ": - " + first + "/user, + last/user"}
		if !slices.Equal(who, want) {
			t.Errorf("have the edits %q, want %q", who, want)
		}
	})
	eventually(t, "the old leader says that its directory differs", func() bool { return logs[old.cfg.Node].count(differs) == 1 })
	if n := logs[next.cfg.Node].count(differs); n != 2 {
		t.Errorf("the new leader has said %d times that its directory differs, want 2", n)
	}
}

// central is a source that is the same for all nodes.
type central struct{ rulefiles.Dir }

func (central) Central() (bool, time.Duration) { return true, 0 }

// Servers can change their rules while no coordinator runs. The next leader applies the change.
func TestCentralRulesAreAppliedAfterARestart(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = central{rulefiles.Dir{Path: dir, Poll: 200 * time.Millisecond}} })
	m := c.members[0]
	inForce(t, m.node, "a")
	c.stop(m)
	write(t, filepath.Join(dir, "a.yaml"), domain("a2"))
	c.start(m)
	inForce(t, m.node, "a2")
}

func TestApplyIsRefusedWhereADirectoryRules(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesIn(dir) })
	inForce(t, c.members[0].node, "a")
	sources := []*quoratev1.Source{{Name: "b.yaml", Text: domain("b")}}
	client := admin(t, c.leader())
	_, err := client.ApplyRules(context.Background(), &quoratev1.ApplyRulesRequest{Sources: sources})
	if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), dir) {
		t.Errorf("have %v, want FAILED_PRECONDITION that names %s", err, dir)
	}
	resp, err := client.PreviewRules(context.Background(), &quoratev1.PreviewRulesRequest{Sources: sources})
	if err != nil || !resp.GetChanged() {
		t.Errorf("preview: have %v, %v", resp, err)
	}
}

func TestTheWarningsOfADirectoryAreLoggedOnceForEachVersion(t *testing.T) {
	const doubtful = "dialect: envoyproxy\ndescriptors: [{key: user, shadow_mode: true}]\n"
	const warning = "have no effect on a descriptor without a limit"
	dir, log := t.TempDir(), &logBuffer{}
	write(t, filepath.Join(dir, "a.yaml"), "domain: a\n"+doubtful)
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.Rules, cfg.Logger = rulesIn(dir), slog.New(slog.NewTextHandler(log, nil))
	})
	n := c.members[0].node
	eventually(t, "doctor gets the warning", func() bool { return len(n.rules.Warnings(1)) == 1 })
	write(t, filepath.Join(dir, "b.yaml.txt"), domain("b")) // which is skipped, so the version stays
	eventually(t, "doctor gets the skipped file, too", func() bool { return len(n.rules.Warnings(1)) == 2 })
	write(t, filepath.Join(dir, "c.yaml"), domain("c"))
	eventually(t, "the next version has them", func() bool { return len(n.rules.Warnings(2)) == 2 })
	if have := log.count(warning); have != 2 {
		t.Errorf("two versions have logged it %d times", have)
	}
}
