package redisbucket

import (
	"strconv"
	"testing"

	"github.com/quorate/quorate/regional/internal/once"
)

func TestAShardKeepsItsLatestMarksInBoundedMemory(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	mark := func(name, value string) string {
		first, err := s.Mark(t.Context(), name, value)
		if err != nil {
			t.Fatal(err)
		}
		return first
	}
	var names []string
	for i := 0; len(names) <= 3*once.PerShard; i++ {
		name := strconv.Itoa(i)
		if once.ShardOf(name) != 9 {
			continue
		}
		if names = append(names, name); mark(name, "first") != "first" || mark(names[max(0, len(names)-1-once.PerShard)], "again") != "first" {
			t.Fatalf("mark %d or the one %d before it is not there", len(names), once.PerShard)
		}
	}
	for _, key := range s.markKeys(9) {
		for command, most := range map[string]int{"HLEN": once.PerShard + 1, "TTL": int(once.Life.Seconds())} {
			reply, err := shared.Do(command, key)
			if n, _ := strconv.Atoi(reply); err != nil || n <= 0 || n > most {
				t.Errorf("%s %s: have %s, %v, want at most %d", command, key, reply, err, most)
			}
		}
	}
	if have := mark(names[0], "anew"); have != "anew" {
		t.Errorf("the oldest mark is still %q", have)
	}
}
