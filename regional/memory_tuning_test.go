package regional

import "testing"

func TestOnlyALargeHeapMakesTheCollectorRunSooner(t *testing.T) {
	for _, tt := range []struct {
		reason string
		liveMB uint64
		want   int
	}{
		{"little memory", 10, collectPercent},
		{"a flood, or many custom limits", 64, 100},
		{"it must not run all the time", 1000, leastPercent},
	} {
		if have := percentFor(tt.liveMB << 20); have != tt.want {
			t.Errorf("%s: want %d %%, have %d", tt.reason, tt.want, have)
		}
	}
}
