package traffic

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A user may make 10 requests an hour. She makes 10 in eu, and a minute later 10 in us, five seconds apart.
func TestEachEnforcementIsPlayed(t *testing.T) {
	dir := write(t, map[string]string{
		"eu.log": lines("ann", 0, 0, 0, 1, 1, 1, 2, 2, 2, 2),
		"us.log": lines("ann", 60, 65, 70, 75, 80, 85, 90, 95, 100, 105),
	})
	const rule = "descriptors:\n- {key: user, rate_limit: {unit: hour, requests_per_unit: 10"
	for _, tt := range []struct {
		reason, text string
		denied       int
	}{
		{"strict", rule + "}}", 10},
		{"us hears of eu after its first request", rule + ", quota: {enforcement: local_first}}}", 9},
		{"the same beside the domain", "enforcement: local_first\n" + rule + "}}", 9},
		{"each region counts by itself", rule + ", quota: {enforcement: per_region}}}", 0},
	} {
		r, err := Play(t.Context(), Options{
			Rules:  []quota.Source{{Name: "shop.yaml", Text: "domain: shop\n" + tt.text}},
			Inputs: []Input{{"eu", dir + "/eu.log"}, {"us", dir + "/us.log"}},
		})
		if err != nil {
			t.Fatalf("%s: %v", tt.reason, err)
		}
		if r.Denied != tt.denied {
			t.Errorf("%s: have %d denied, want %d", tt.reason, r.Denied, tt.denied)
		}
		if apart := r.Compared[2]; apart.Name != EachByItself || apart.Denied != 0 {
			t.Errorf("%s: have %+v, want no denials by regions that count by themselves", tt.reason, apart)
		}
	}
}
