package redisbucket

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestANewConnectionToAKnownServerLoadsNoScripts(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	state(t, s)
	for _, command := range []string{"config resetstat", "client kill type normal"} {
		if _, err := r.Do(strings.Fields(command)...); err != nil {
			t.Fatal(err)
		}
	}
	state(t, s)
	stats := s.client.Load().Info(t.Context(), "commandstats").Val()
	if !strings.Contains(stats, "evalsha") || strings.Contains(stats, "script|load") {
		t.Errorf("have %s", stats)
	}
}
