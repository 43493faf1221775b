package decider

import (
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAValueFromASourceCountsAsTheRuleSpellsIt(t *testing.T) {
	w := newWorld(t, `
domain: api
descriptors:
  - {key: path, value: /help/, rate_limit: {unit: minute, requests_per_unit: 2, quota: {standing_share: 1}}}
  - {key: ip, range: 192.0.2.0/24, rate_limit: {unit: minute, requests_per_unit: 1, quota: {standing_share: 1}}}
`)
	sourced := d("path=/help")
	sourced.Sources = []rules.Source{{Key: "path", Form: normal.Path}}
	w.want("from a source", false, w.decide(1, sourced))
	w.want("from Envoy, into the same bucket", false, w.decide(1, d("path=/help/")))
	w.want("which is empty now", true, w.decide(1, sourced))
	w.want("also for a literal value without the slash", true, w.decide(1, d("path=/help")))
	w.want("in a range", false, w.decide(1, d("ip=192.0.2.1")))
	w.want("each has a bucket", false, w.decide(1, d("ip=192.0.2.2")))
	w.want("of its own", true, w.decide(1, d("ip=192.0.2.1")))
	if settlement, err := enforce.Settlement(enforce.Request{Descriptors: []enforce.Descriptor{sourced}}, 1,
		2); err != nil || len(settlement.Descriptors[0].Sources) != 1 {
		t.Errorf("a settlement must find the same rule: have %+v, %v", settlement, err)
	}
}

func TestSpellingsOfAPathShareARateLimit(t *testing.T) {
	w := newWorld(t, `
domain: api
enforcement: per_region
descriptors:
  - {key: path, value: /auth/*, rate_limit: {unit: hour, requests_per_unit: 3}}
`)
	w.want("two in one request", false, w.decide(1, d("path=/auth/Token"), d("path=/auth/token")))
	w.want("the third", false, w.decide(1, d("path=/auth/TOKEN")))
	w.want("the fourth", true, w.decide(1, d("path=/auth/toKen")))
	for i, path := range []string{"path=/auth/Code", "path=/auth/CODE"} {
		overridden := d(path)
		overridden.Override, _ = rules.ParseOverride("1/hour")
		w.want("an override of "+path, i > 0, w.decide(1, overridden))
	}
}
