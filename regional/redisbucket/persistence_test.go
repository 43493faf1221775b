package redisbucket

import (
	"testing"
	"time"

	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestTheReportFollowsAppendonly(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = 20 * time.Millisecond })
	for _, setting := range []string{"no", "yes", "no"} {
		succeed(t, second(r.Do("CONFIG", "SET", "appendonly", setting)))
		eventually(t, "the report of appendonly "+setting, func() bool {
			state(t, s)
			return s.Report().NoPersistence == (setting == "no")
		})
	}

	hidden := openAt(t, hostedtest.Service{Hides: []string{"aof_enabled"}}.Run(t, r.Addr()), nil)
	state(t, hidden)
	if hidden.Report().NoPersistence {
		t.Error("a server that hides the setting is reported")
	}
}

func TestTheReportNamesASingleServerWithoutAReplicaOrAppendonly(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t, "--repl-diskless-sync-delay", "0")
	for name, url := range map[string]string{
		"hidden replicas":   hostedtest.Service{Hides: []string{"connected_slaves"}}.Run(t, r.Addr()),
		"hidden appendonly": hostedtest.Service{Hides: []string{"aof_enabled"}}.Run(t, r.Addr()),
		"no INFO":           hostedtest.Service{Refuses: []string{"info"}}.Run(t, r.Addr()),
		"a sharding proxy":  hostedtest.Service{Shards: true}.Run(t, r.Addr()),
		"a cluster":         redistest.RunCluster(t, 1, false).URL(),
	} {
		silent := openAt(t, url, nil)
		state(t, silent)
		if silent.Report().SoleCopy {
			t.Errorf("%s: the server is reported", name)
		}
	}

	s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = 20 * time.Millisecond })
	await := func(what string, want bool) {
		t.Helper()
		eventually(t, "the report of "+what, func() bool {
			state(t, s)
			return s.Report().SoleCopy == want
		})
	}
	await("a bare server", true)
	succeed(t, second(r.Do("CONFIG", "SET", "appendonly", "yes")))
	await("appendonly", false)
	succeed(t, second(r.Do("CONFIG", "SET", "appendonly", "no")))
	await("the end of appendonly", true)
	replica := redistest.Run(t)
	succeed(t, replica.ReplicaOf(r))
	await("a replica", false)
	succeed(t, replica.Kill())
	await("a lost replica", true)
}
