package redisbucket

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

func scanAllRecords(t *testing.T, s *Store) (map[quota.Key]bool, error) {
	t.Helper()
	found := map[quota.Key]bool{}
	for nextPage := s.ScanRecords(); ; {
		keys, isDone, err := nextPage(t.Context())
		for _, k := range keys {
			found[k] = true
		}
		if isDone || err != nil {
			return found, err
		}
	}
}

func TestAScanFindsAllRecords(t *testing.T) { testScanRecords(t, shared.URL()) }

func testScanRecords(t *testing.T, url string) {
	t.Helper()
	share := full(per(1, day, 10))
	s := openAt(t, url, func(*Config) {})
	neighbour := openAt(t, url, func(c *Config) { c.Prefix = s.cfg.Prefix + "2:" })
	take(t, neighbour, of(connected(t, neighbour), ask("neighbour", 1, share)))
	st := connected(t, s)
	resync(t, s, "web:hint")
	want := map[quota.Key]bool{"a{b}": true, "b:b:": true}
	for i := range 3 * recordPage {
		want[quota.Key(fmt.Sprint("api|user=", i))] = true
	}
	for keys := range slices.Chunk(slices.Collect(maps.Keys(want)), 50) {
		var asks []bucket.Ask
		for _, k := range keys {
			asks = append(asks, ask(k, 1, share))
		}
		take(t, s, of(st, asks...))
	}
	if have, err := scanAllRecords(t, s); err != nil || !maps.Equal(have, want) {
		t.Errorf("have %d of %d keys, and %v", len(have), len(want), err)
	}
}

func TestAScanWithoutThePermissionSaysSo(t *testing.T) {
	if _, err := scanAllRecords(t, newLoggingRegion(t).store); !errors.Is(err, errNoScan) {
		t.Errorf("have %v", err)
	}
}
