package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/traffic"
)

// The limit is 6 requests per day, which both dialects count from midnight to midnight.
func TestTrafficHasTheDefaultsOfACluster(t *testing.T) {
	t.Chdir(t.TempDir())
	const rules = "domain: maps\ndescriptors:\n  - {key: user, rate_limit: {unit: day, requests_per_unit: 6}}\n"
	for reason, c := range map[string]struct {
		hours  []int // hours since midnight; the user sends 3 requests in each
		denied int
	}{
		"a used quota stays used":     {[]int{0, 1, 14}, 3},
		"midnight brings a new quota": {[]int{22, 23, 24, 25}, 0},
	} {
		log := "time,user\n"
		for _, hour := range c.hours {
			for minute := range 3 {
				log += fmt.Sprintf("%s,kim\n", time.Date(2026, time.May, 11, hour, 10+minute, 0, 0, time.UTC).Format(time.RFC3339))
			}
		}
		if err := errors.Join(os.WriteFile("maps.yaml", []byte(rules), 0o600), os.WriteFile("log.csv", []byte(log), 0o600)); err != nil {
			t.Fatal(err)
		}
		for _, dialect := range []string{"quorate", "envoyproxy"} {
			_, stdout, stderr := run(t.Context(), "traffic", "--rules", "maps.yaml", "--dialect", dialect, "eu=log.csv", "-o", "json")
			var r traffic.Report
			if err := json.Unmarshal([]byte(stdout), &r); err != nil || r.Denied != c.denied {
				t.Errorf("%s, %s: have %d denied, want %d: %v %s", reason, dialect, r.Denied, c.denied, err, stderr)
			}
		}
	}
}
