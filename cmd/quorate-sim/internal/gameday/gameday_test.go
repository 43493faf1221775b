package gameday

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// The report counts every denial as wrong, which is valid only if no customer exceeds their limit.
func TestEveryCustomerStaysBelowTheLimit(t *testing.T) {
	periods := map[string]time.Duration{
		"second": time.Second, "minute": time.Minute, "hour": time.Hour, "month": maxDuration,
	}
	for _, k := range kinds {
		recent := map[int][]time.Duration{}
		for n := range int(maxDuration / k.interval) {
			now := time.Duration(n) * k.interval
			customer := k.customer(n)
			recent[customer] = append(recent[customer], now)
			for now-recent[customer][0] > periods[k.unit] {
				recent[customer] = recent[customer][1:]
			}
			if len(recent[customer]) > k.limit {
				t.Fatalf("%s: %d requests in a %s", k.name, len(recent[customer]), k.unit)
			}
		}
	}
}

func TestOneDenialInAThousandShows(t *testing.T) {
	traffic := newTraffic("", "")
	at := cell{home: lost}
	for range 999 {
		traffic.count(at, http.StatusOK, "")
	}
	traffic.count(at, http.StatusTooManyRequests, "region_unreachable")
	traffic.count(at, 0, "")
	var out strings.Builder
	if err := newReport(traffic.counts, 1, time.Second).Write(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"1 / -", "999 admitted, 1 without an answer, 1 wrong denials (1 region_unreachable)"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in\n%s", want, out.String())
		}
	}
}
