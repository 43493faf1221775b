package doctor

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestALimitThatRequestsAreUnlikelyToMeetGetsAWarning(t *testing.T) {
	const text = `{domain: shop, descriptors: [{key: ip, rate_limit: {unit: minute, requests_per_unit: 9}}]}`
	inEffect := &quoratev1.GetRulesResponse{Sources: protoconv.FromSources([]quota.Source{{Name: "a", Text: text}})}
	limit := func(value string, reset uint64) *quoratev1.TemporaryLimit {
		key := rules.Identity{Domain: "shop", Parts: []rules.Part{{Key: "ip", Value: value}}}.Key()
		return &quoratev1.TemporaryLimit{
			Domain: "shop", Descriptor_: "ip=" + value, KeyLimit: &quoratev1.KeyLimit{Key: []byte(key), ResetNumber: reset},
		}
	}
	limits := []*quoratev1.TemporaryLimit{
		limit("203.0.113.7", 0), limit("2001:DB8::5", 0), limit("2001:db8::5", 0), limit("198.51.100.0/24", 7),
	}
	if have := checkUnlikelyLimits(inEffect, limits); have != nil {
		t.Errorf("have %+v for limits that work, and a reset", have)
	}
	have := checkUnlikelyLimits(inEffect, append(limits, limit("203.0.113.0/24", 0)))
	if len(have) != 1 || !have[0].OK || len(have[0].Details) != 1 ||
		!strings.HasPrefix(have[0].Details[0], "shop, ip=203.0.113.0/24: `203.0.113.0/24` stands for many") {
		t.Errorf("have %+v", have)
	}
}
