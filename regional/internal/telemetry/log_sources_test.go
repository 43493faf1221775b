package telemetry

import (
	"fmt"
	"testing"
	"time"
)

func TestMistakenSourcesAreLoggedSparingly(t *testing.T) {
	var l sourceLog
	lines := func(at time.Duration, keys int) (n int) {
		for i := range keys {
			if l.isDue(time.Unix(0, 0).Add(at), sourceMistake{key: fmt.Sprint(i)}) {
				n++
			}
		}
		return n
	}
	for _, c := range []struct {
		at         time.Duration
		keys, want int
	}{{0, 2, 2}, {time.Minute, 3, 1}, {59 * time.Minute, 1000, 29}, {time.Hour, 2, 2}} {
		if have := lines(c.at, c.keys); have != c.want {
			t.Errorf("%d keys after %v: have %d lines, want %d", c.keys, c.at, have, c.want)
		}
	}
}
