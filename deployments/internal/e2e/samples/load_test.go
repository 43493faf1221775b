package samples

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestRulesLoad(t *testing.T) {
	files, err := filepath.Glob("rules/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var sources []quota.Source // of one rule set: quoratectl takes the directory
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, quota.Source{Name: file, Text: string(text)})
	}
	set, _, err := rules.ParseNew(sources)
	if err != nil {
		t.Fatal(err)
	}
	var have []string
	for _, r := range set.Rules() {
		have = append(have, r.ID)
	}
	want := []string{
		"api/account", "api/anonymous|remote_address", "api/generic_key=all", "api/remote_address", "api/user",
		"budgets/organisation", "budgets/team", "budgets/user", "logins/login", "logins/remote_address", "models/team",
		"partners/partner", "site/anonymous|remote_address", "site/remote_address", "site/remote_address=*@192.0.2.0/27",
		"site/remote_address=*@198.51.100.7/32", "site/remote_address=*@2001:db8:4801::/48", "site/user",
	}
	if !slices.Equal(slices.Sorted(slices.Values(have)), want) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestNoSampleGetsAWarning(t *testing.T) {
	files, err := filepath.Glob("rules/*.yaml")
	harness.Must(t, err)
	for _, file := range append(files, "clients/partner/rules/partner.yaml", "../coordinator/rules/testdata/sample.yaml") {
		set, _, err := rules.ParseNew([]quota.Source{{Name: file, Text: harness.Read(t, file)}})
		harness.Must(t, err)
		for _, warning := range lint.Doubts(set) {
			t.Error(warning)
		}
	}
}

// The sample settings are read by the binaries that they are for.
func TestSettingsLoad(t *testing.T) {
	for _, tt := range []struct{ binary, file, want string }{
		{"quorate-coordinator", "coordinator.yaml", "n1=coordinator-1:7601"},
		{"quorate-agent", "agent.yaml", "coordinator-3:7600"},
		{"quorate-agent", "agent-cluster.yaml", "redis+cluster://redis-1:6379"},
	} {
		cmd := exec.Command(harness.Binary(t, tt.binary), "config", "show", "--origin", "--config", tt.file)
		out, err := cmd.CombinedOutput()
		if err != nil || !strings.Contains(string(out), tt.want) || !strings.Contains(string(out), tt.file) {
			t.Errorf("%s config show of %s: %v, want %q from the file in\n%s", tt.binary, tt.file, err, tt.want, out)
		}
	}
}

// The sample with passwords and certificates in files is read once there are such
// files.
func TestSentinelSettingsLoad(t *testing.T) {
	dir := t.TempDir()
	text, err := os.ReadFile("agent-sentinel.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"redis-password", "sentinel-password"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("s3cret\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(dir, "agent.yaml")
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(string(text), "/etc/quorate", dir)), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(harness.Binary(t, "quorate-agent"), "config", "show", "--origin", "--config", file)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "sentinel-3:26379/region") || strings.Contains(string(out), "s3cret") {
		t.Errorf("%v\n%s", err, out)
	}
}

// The rights of the sample are those that the agent asks for, and Redis takes them.
func TestRedisUsersLoad(t *testing.T) {
	text, err := os.ReadFile("redis-users.acl")
	if err != nil {
		t.Fatal(err)
	}
	want := "user default on >ADMIN_PASSWORD allchannels allkeys +@all\nuser " + strings.TrimPrefix(redisbucket.ACL("quorate", "quorate:", true), "ACL SETUSER ")
	if have := strings.TrimSpace(string(text)); have != want {
		t.Fatalf("have %q, want %q", have, want)
	}
	file := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	r := redistest.Run(t, "--aclfile", file) // needs the user default until it runs
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Do("ACL", "LOAD"); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Do("INFO"); err == nil {
		t.Error("everybody can do everything without a password")
	}
	s, err := redisbucket.New(redisbucket.Config{
		URL: strings.Replace(r.URL(), "//", "//quorate@", 1), Access: redisbucket.Access{Password: "PASSWORD"},
		Timeout: time.Minute,
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.State(t.Context()); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
