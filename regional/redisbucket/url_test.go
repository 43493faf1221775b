package redisbucket

import (
	"crypto/tls"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestOptionsOfAURL(t *testing.T) {
	const query = "?pool_size=3&dial_timeout=7s&read_timeout=40&conn_max_lifetime=10m&min_idle_conns=0&max_retries=-1"
	for _, url := range []string{
		shared.URL(), "redis+cluster://" + shared.Addr(), "redis+sentinel://" + shared.Addr() + "/name",
	} {
		var log journal
		s := openAt(t, url+query, func(c *Config) { c.DialTimeout = 0; log.attach(c) })
		var have [4]any
		if s.cluster != nil {
			o := s.cluster.client.Options()
			have = [4]any{o.PoolSize, o.DialTimeout, o.ReadTimeout, o.ConnMaxLifetime}
		} else {
			o := s.client.Load().Options()
			have = [4]any{o.PoolSize, o.DialTimeout, o.ReadTimeout, o.ConnMaxLifetime}
		}
		if want := [4]any{3, 7 * time.Second, 40 * time.Second, 10 * time.Minute}; have != want || log.String() != "" {
			t.Errorf("%s: want %v, have %v\n%s", url, want, have, &log)
		}
	}
}

// A user with the least rights gets the name of the connection, too.
func TestOptionsReachTheServer(t *testing.T) {
	r := redistest.Run(t)
	access := restricted(t, r)
	s := openAt(t, r.URL()+"?client_name=agent-7&protocol=3", func(c *Config) { c.Access = access })
	everything(t, s)
	testOddKeys(t, s)
	list, err := r.Do("CLIENT", "LIST")
	if err != nil || !strings.Contains(list, "name=agent-7") || !strings.Contains(list, "resp=3") {
		t.Errorf("have %s, %v", list, err)
	}
}

func TestAnOptionThatIsNotUsedIsNamed(t *testing.T) {
	for _, option := range []string{
		"max_retries=3", "min_retry_backoff=1s", "read_timeout=0", "pool_size=9", "min_idle_conns=-1",
		"max_active_conns=99999999999", "protocol=4", "pipeline_pool_size=2", "client_name=two+words",
	} {
		var log journal
		state(t, openAt(t, shared.URL()+"?"+option, func(c *Config) { c.PoolSize = 2; log.attach(c) }))
		if name, _, _ := strings.Cut(option, "="); !strings.Contains(log.String(), `from the Redis URL" option="`+name+": ") {
			t.Errorf("%s: have\n%s", option, &log)
		}
	}
}

func TestThePasswordOfSentinelsChanges(t *testing.T) {
	w, err := redistest.StartSentinels(0, 1)
	succeed(t, err)
	t.Cleanup(func() { succeed(t, w.Stop()) })
	succeed(t, second(w.Sentinels[0].Do("ACL", "SETUSER", "default", "resetpass", ">new")))
	var password atomic.Value
	password.Store("old")
	s := openAt(t, w.URL(), func(c *Config) { c.NextSentinelPassword = func() string { return password.Load().(string) } })
	if _, err := s.State(t.Context()); err == nil || !strings.Contains(err.Error(), "WRONGPASS") {
		t.Errorf("with the old password: have %v", err)
	}
	password.Store("new")
	everything(t, s)
}

func TestAccessMustFitTheURL(t *testing.T) {
	for _, tc := range []struct{ reason, url, want string }{
		{"TLS without TLS in the URL", "redis://h", "use the rediss scheme"},
		{"a password of sentinels without sentinels", "rediss://h", "redis+sentinel"},
		{"a user without a password", "rediss://h", "without a password"},
		{"all of it fits", "rediss+sentinel://h/n", ""},
	} {
		c := Config{URL: tc.url, Access: Access{
			Username: "u", Password: "p", SentinelUsername: "su", SentinelPassword: "sp",
			TLS: func() *tls.Config { return &tls.Config{} },
		}}
		if tc.want == "without a password" {
			c.Password = ""
		}
		err := c.Validate()
		if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: have %v, want %q", tc.reason, err, tc.want)
		}
	}
	err := (Config{URL: "redis://u@h"}).Validate()
	if err == nil || !strings.Contains(err.Error(), "without a password") {
		t.Errorf("a user in the URL without a password: have %v", err)
	}
}
