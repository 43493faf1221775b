package redisbucket

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func said(t *testing.T, node *redistest.Server, words ...string) string {
	t.Helper()
	reply, err := node.Do(words...)
	if err != nil {
		t.Fatalf("%s: %v", words, err)
	}
	return reply
}

// migrateAtomically moves a range of slots as Redis does since 8.4, or Valkey since 9. It skips the test on others.
func migrateAtomically(t *testing.T, first, last int, from, to *redistest.Server) {
	t.Helper()
	slots := []string{strconv.Itoa(first), strconv.Itoa(last)}
	switch help := said(t, to, "CLUSTER", "HELP"); {
	case strings.Contains(help, "MIGRATESLOTS"):
		said(t, from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slots[0], slots[1], "NODE", said(t, to, "CLUSTER", "MYID"))
	case strings.Contains(help, "MIGRATION"):
		said(t, to, "CLUSTER", "MIGRATION", "IMPORT", slots[0], slots[1])
	default:
		t.Skip("this server cannot migrate slots atomically: make test-redis8 and make test-valkey have such servers")
	}
	eventually(t, "the old node sends clients to the new one", func() bool {
		_, err := from.Do("EXISTS", "{"+tagIn(first, last)+"}")
		return err != nil && strings.Contains(err.Error(), "MOVED")
	})
}

// tagIn returns the tag of a partition in a range of slots.
func tagIn(first, last int) string {
	for _, tag := range tags {
		if slot := slotOf(tag); first <= slot && slot <= last {
			return tag
		}
	}
	return ""
}

func TestAnAtomicSlotMigrationLosesNothing(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 3, false)
	// No check may come between the source's new replication id and the move, or the partitions would learn that id.
	s := openAt(t, c.URL(), func(cfg *Config) { cfg.CheckEvery = time.Hour })
	st := connected(t, s)
	share, keys := full(per(0, day, 10)), apart(partitions)
	for _, k := range keys {
		take(t, s, of(st, ask(k, 7, share)))
	}
	migrateAtomically(t, 11000, 14000, c.Nodes[2], c.Nodes[0])
	migrateAtomically(t, 6000, 7000, c.Nodes[1], c.Nodes[2])

	for _, k := range keys {
		if v := take(t, s, of(st, ask(k, 0, share))).Verdicts[0]; v.Level != quota.Whole(3) {
			t.Errorf("%s: have %v, want 3 tokens", k, v.Level)
		}
	}
	if now := state(t, s); now.Incarnation != st.Incarnation || s.Replaced() != "" {
		t.Errorf("have %+v, want what was there before: %+v", now, st)
	}
}

// This is what a partition sees of such a migration, on a server of any version.
func TestAPartitionMovesFromAPrimaryWithANewReplicationID(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 3, false)
	s := openAt(t, c.URL(), func(cfg *Config) { cfg.CheckEvery = time.Hour })
	st, moved, _ := movedPartition(t, c, s, func(from *redistest.Server) {
		said(t, from, "HSET", stateKeyOf(s, apart(1)[0]), "repl", "an earlier id")
	})
	if v := take(t, s, of(st, ask(moved, 1, full(per(0, day, 10))))).Verdicts[0]; v.Level != quota.Whole(8) {
		t.Errorf("have %+v, want 8 tokens", v)
	}
}
