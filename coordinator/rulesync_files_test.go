package coordinator

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rulefiles"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestADirectoryMergesDomainsAndNamesWhatItSkipsOnce(t *testing.T) {
	t.Parallel()
	dir, log := t.TempDir(), &logBuffer{}
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	write(t, filepath.Join(dir, "b.json"), `{"domain": "a", "descriptors": [{"key": "team", "rate_limit": {"unlimited": true}}]}`)
	write(t, filepath.Join(dir, "schema.json"), `{"type": "object"}`)
	n := newCluster(t, 1, func(cfg *Config) {
		cfg.Rules = rulefiles.Dir{Path: dir, Poll: 200 * time.Millisecond, MergeDomains: true}
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	}).leader().node
	inForce(t, n, "a")
	if have := n.documents(); !strings.Contains(have, "merge: true") || !strings.Contains(have, `"team"`) {
		t.Errorf("have\n%s\nwant both parts", have)
	}
	if have := log.count("schema.json: skipped"); have != 1 {
		t.Errorf("the file was named %d times, want once", have)
	}
}

// withLongDomain restores a backup whose domain is longer than new rules can have it.
func withLongDomain(name string) func(*Config) {
	return func(cfg *Config) {
		cfg.Restore = &backup.Backup{
			Format: backup.Format, Cluster: "lost", Config: 1, Version: quota.NewestVersion, Regions: cfg.Regions,
			Rules: []backup.Document{{Name: "long.yaml", Text: domain(name)}},
		}
	}
}

func TestStoredRulesPastABoundDoNotBlockOtherEdits(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 2000)
	m := newCluster(t, 1, withLongDomain(long)).leader()
	inForce(t, m.node, long)
	apply := func(name string) error {
		_, err := admin(t, m).ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{
			Sources: protoconv.FromSources([]quota.Source{
				{Name: "long.yaml", Text: domain(long)}, {Name: "new.yaml", Text: domain(name)},
			}),
		})
		return err
	}
	if err := apply(long + "y"); status.Code(err) != codes.InvalidArgument ||
		!strings.Contains(err.Error(), "but the maximum is 1024") {
		t.Errorf("another long domain: have %v", err)
	}
	if err := apply("short"); err != nil {
		t.Errorf("a short domain: %v", err)
	}
}

func TestADirectoryWithStoredRulesPastABoundGoesOn(t *testing.T) {
	t.Parallel()
	dir, long := t.TempDir(), strings.Repeat("x", 2000)
	write(t, filepath.Join(dir, "long.yaml"), domain(long))
	n := newCluster(t, 1, withLongDomain(long), func(cfg *Config) { cfg.Rules = rulesIn(dir) }).leader().node
	eventually(t, "the directory counts as in force", n.rules.matched.Load)
	write(t, filepath.Join(dir, "new.yaml"), domain("short"))
	inForce(t, n, "short,"+long)
}

func TestTheAdminPortChecksTheHost(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 1, func(cfg *Config) { cfg.AdminHosts = []string{"c1.example.com"} }).leader().node
	port := n.adminServer(http.NotFoundHandler()).Handler
	for url, want := range map[string]int{
		"http://c1.example.com/metrics": http.StatusOK, "http://c2.example.com/livez": http.StatusOK,
		"http://c2.example.com/metrics": http.StatusForbidden, "http://c2.example.com/debug/pprof/cmdline": http.StatusForbidden,
	} {
		w := httptest.NewRecorder()
		if port.ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil)); w.Code != want {
			t.Errorf("%s: have %d, want %d", url, w.Code, want)
		}
	}
}
