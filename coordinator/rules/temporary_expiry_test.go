package rules

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhatFollowsATemporaryLimit(t *testing.T) {
	const end = 1_800_000_000
	plain := quota.Expiry{At: end}
	custom := quota.Expiry{At: end, HasCustomRate: true, CustomRequests: 40}
	for _, c := range []struct {
		reason, limit string
		temporary     quota.KeyLimit
		want, share   int64
	}{
		{"a pause", "hour, quota: {enforcement: local_first}", quota.KeyLimit{Expiry: plain}, 100, 100},
		{"a custom rate", "hour, quota: {enforcement: per_region}", quota.KeyLimit{Expiry: custom}, 40, 40},
		{"no end", "hour, quota: {enforcement: local_first}", quota.KeyLimit{}, 0, 0},
		{"a budget", "day", quota.KeyLimit{Requests: 20, Expiry: plain}, 20, 9},
		{"lowered and strict", "hour", quota.KeyLimit{Requests: 20, Expiry: plain}, 20, 9},
		{"raised and strict", "hour", quota.KeyLimit{Requests: 1000, Expiry: plain}, 1000, 45},
		{"raised above a custom rate", "hour", quota.KeyLimit{Requests: 1000, Expiry: custom}, 1000, 18},
		{"the rule was lowered", "hour", quota.KeyLimit{Requests: 1000, Basis: 500, Expiry: plain}, 1000, 45},
		{"a share never grows", "hour", quota.KeyLimit{Requests: 1000, Basis: 20, Expiry: plain}, 1000, 9},
	} {
		documents := mustAccept(t, apiDocument("{key: user, rate_limit: {requests_per_unit: 100, unit: "+c.limit+"}}"))
		c.temporary.Key = "api|user=ann"
		c.temporary.Per = documents.Rules()[0].Limits[0].Rate.Per
		set := documents.With([]quota.KeyLimit{c.temporary, {Key: "api|user=ann", Reset: 7}})
		_, l := set.At(end * quota.Second).LimitOf("api|user=ann")
		share := l.StandingShare("eu", quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}).Burst
		if int64(l.RequestsPerUnit) != c.want || share != quota.Whole(uint64(c.share)) || !l.IsReset() {
			t.Errorf("%s: have %v and the share %v, want %d, %d and the reset", c.reason, l, share, c.want, c.share)
		}
		_, l = set.At(end*quota.Second - 1).LimitOf("api|user=ann")
		if int64(l.RequestsPerUnit) != c.temporary.Requests {
			t.Errorf("%s: have %v after the clock has gone back", c.reason, l)
		}
	}
}
