package redisbucket

import (
	"errors"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestMaxClientsIsNamed(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	last := redis.NewClient(&redis.Options{Addr: r.Addr(), ReadTimeout: patient})
	defer last.Close() //nolint:errcheck // the test is over
	setMaxClients := func(n string) {
		if err := last.ConfigSet(t.Context(), "maxclients", n).Err(); err != nil {
			t.Fatal(err)
		}
	}
	setMaxClients("1")
	for _, url := range []string{r.URL(), "redis://ann:secret@" + r.Addr() + "/2", "redis+cluster://" + r.Addr()} {
		if _, err := Check(t.Context(), Config{URL: url, Timeout: patient}); !errors.Is(err, errMaxClients) {
			t.Errorf("check of %s: have %v", url, err)
		}
	}
	s := openAt(t, r.URL(), nil)
	if _, err := s.State(t.Context()); !errors.Is(err, errMaxClients) || !errors.Is(s.Problem(), errMaxClients) {
		t.Errorf("have %v, and the problem %v", err, s.Problem())
	}
	setMaxClients("100")
	state(t, s)
	if err := s.Problem(); err != nil {
		t.Errorf("with room again: have %v", err)
	}
}
