package redisbucket

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// allowAgents creates the agents' user of the sample, whose password is PASSWORD.
func allowAgents(t *testing.T, servers ...*redistest.Server) {
	t.Helper()
	text, err := os.ReadFile("../../deployments/redis-users.acl")
	if err != nil {
		t.Fatal(err)
	}
	_, rights, _ := strings.Cut(string(text), "user quorate ")
	rights, _, _ = strings.Cut(rights, "\n")
	for _, s := range servers {
		if _, err := s.Do(append([]string{"ACL", "SETUSER", "quorate"}, strings.Fields(rights)...)...); err != nil {
			t.Fatal(err)
		}
	}
}

// The rights of the sample are enough, on one server and in a cluster.
func TestTheCopyOfBlocksChangesOnlyFromWhatWasRead(t *testing.T) {
	t.Parallel()
	one, many := redistest.Run(t), redistest.RunCluster(t, 3, false)
	allowAgents(t, append([]*redistest.Server{one}, many.Nodes...)...)
	if _, err := one.Do("SET", "quorate:blocks", "of another type"); err != nil {
		t.Fatal(err)
	}
	for _, url := range []string{one.URL(), many.URL()} {
		s := openAt(t, url, func(c *Config) { c.Prefix, c.Username, c.Password = "quorate:", "quorate", "PASSWORD" })
		if have, err := s.ReadBlocks(t.Context(), "head"); err != nil || have[0] != "" {
			t.Fatalf("at first: have %q, %v", have, err)
		}
		for _, step := range []struct{ was, text, want string }{{"", "a", "a"}, {"", "b", "a"}, {"a", "c", "c"}} {
			if err := s.SwapBlocks(t.Context(), "head", step.was, map[string]string{"head": step.text, "7": step.text}); err != nil {
				t.Fatal(err)
			}
			if have, err := s.ReadBlocks(t.Context(), "head", "none", "7"); err != nil || !slices.Equal(have, []string{step.want, "", step.want}) {
				t.Errorf("%+v: have %q, %v", step, have, err)
			}
		}
	}
}
