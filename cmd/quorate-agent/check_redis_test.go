package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestCheckRedis(t *testing.T) {
	r := redistest.Run(t)
	stopped := redistest.Run(t)
	evicting := redistest.Run(t, "--maxmemory", "64mb", "--maxmemory-policy", "allkeys-lfu")
	for _, words := range []string{"ACL SETUSER few on >pw ~* +@all -zadd", "HSET taken:state region us", "CONFIG SET maxmemory-policy volatile-lru"} {
		if _, err := r.Do(strings.Fields(words)...); err != nil {
			t.Fatal(err)
		}
	}
	if err := stopped.Kill(); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		reason, args string
		code         int
		want         string
	}{
		{"it works", "--redis " + r.URL(), cli.OK, ", one server."},
		{"without maxmemory, a policy is only a warning", "--redis " + r.URL(), cli.OK, "set maxmemory-policy noeviction"},
		{"it evicts", "--redis " + evicting.URL(), cli.No, "it has maxmemory-policy allkeys-lfu"},
		{"that is allowed", "--redis-allow-eviction --redis " + evicting.URL(), cli.OK, ", one server."},
		{"a right is missing", "--redis redis://few:pw@" + r.Addr(), cli.No, "ACL SETUSER few +zadd"},
		{"a wrong password", "--redis redis://few:other@" + r.Addr(), cli.No, "authentication failed"},
		{"another region is there", "--region eu --redis-prefix taken: --redis " + r.URL(), cli.No, "us"},
		{"no such database", "--redis " + r.URL() + "/99", cli.No, "DB index is out of range"},
		{"no cluster", "--redis redis+cluster://" + r.Addr(), cli.No, "remove +cluster"},
		{"nobody is there", "--redis " + stopped.URL(), cli.Unavailable, "Check the address"},
		{"no server is named", "", cli.Usage, "specify the server"},
		{"no URL", "--redis " + r.Addr(), cli.Usage, "add redis:// before it"},
	} {
		code, stdout, stderr := run(t.Context(), strings.Fields("check-redis "+tc.args)...)
		if code != tc.code || !strings.Contains(stdout+stderr, tc.want) {
			t.Errorf("%s: want %d and %q, have %d:\n%s%s", tc.reason, tc.code, tc.want, code, stdout, stderr)
		}
	}
	if keys, err := r.Do("KEYS", "*"); err != nil || keys != "taken:state" {
		t.Errorf("keys are left behind: %q, %v", keys, err)
	}
}

func TestCheckRedisFindsAClusterThatIsDownUnreachable(t *testing.T) {
	c := redistest.RunCluster(t, 3, false)
	if _, err := c.Nodes[0].Do("CLUSTER", "DELSLOTS", "0"); err != nil {
		t.Fatal(err)
	}
	code, stdout, stderr := run(t.Context(), "check-redis", "--redis", c.URL())
	if code != cli.Unavailable || !strings.Contains(stderr, "redis-cli --cluster check") {
		t.Errorf("have %d:\n%s%s", code, stdout, stderr)
	}
}

func TestPasswordFilesAreReadForEachConnection(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	load := func() redisOptions {
		o := defaults()
		s := settings.New(&o)
		attachRedis(new(cobra.Command), s, &o)
		if err := s.Load(); err != nil {
			t.Fatal(err)
		}
		return o.Redis
	}
	write("first\n")
	t.Setenv("QUORATE_REDIS_PASSWORD_FILE", file)
	t.Setenv("QUORATE_REDIS_SENTINEL_PASSWORD_FILE", file)
	a, err := load().access(tlsfiles.New(nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ reason, text, want string }{
		{"unchanged", "first\n", "first"},
		{"a new token", "second\r\n", "second"},
		{"in the middle of a write", "", "second"},
	} {
		write(step.text)
		_, have := a.NextCredentials()
		if sentinel := a.NextSentinelPassword(); have != step.want || sentinel != step.want {
			t.Errorf("%s: want %q, have %q and %q", step.reason, step.want, have, sentinel)
		}
	}

	config := filepath.Join(t.TempDir(), "agent.yaml")
	write("third")
	if err := os.WriteFile(config, []byte("redis_password_file: "+file+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("QUORATE_CONFIG", config)
	t.Setenv("QUORATE_REDIS_PASSWORD_FILE", "")
	t.Setenv("QUORATE_REDIS_PASSWORD", "fixed")
	if a, err := load().access(tlsfiles.New(nil)); err != nil || a.NextCredentials != nil || a.Password != "fixed" {
		t.Errorf("the environment does not win over the file: %q, %v", a.Password, err)
	}
}
