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
	succeed(t, redistest.Run(t).ReplicaOf(r)) // which is no substitute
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

	for _, name := range []string{"Amazon ElastiCache", "Amazon MemoryDB"} {
		hosted := openAt(t, hostedtest.Service{OS: name}.Run(t, r.Addr()), nil)
		state(t, hosted)
		if hosted.Report().NoPersistence {
			t.Errorf("%s is reported, where nobody can turn the setting on", name)
		}
	}
}
