package gameday

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// Otherwise a denial would not be wrong.
func TestEveryCustomerStaysBelowTheLimit(t *testing.T) {
	periods := map[string]time.Duration{"second": time.Second, "minute": time.Minute, "hour": time.Hour, "month": longest}
	for _, k := range kinds {
		recent := map[int][]time.Duration{}
		for n := range int(longest / k.every) {
			now := time.Duration(n) * k.every
			who := k.customer(n)
			recent[who] = append(recent[who], now)
			for now-recent[who][0] > periods[k.unit] {
				recent[who] = recent[who][1:]
			}
			if len(recent[who]) > k.limit {
				t.Fatalf("%s: %d requests in a %s", k.name, len(recent[who]), k.unit)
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
