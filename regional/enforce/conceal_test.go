package enforce

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const secretRules = `domain: api
descriptors:
  - key: token
    hash_value: true
    rate_limits:
      - {name: rate, unit: minute, requests_per_unit: 10}
      - {name: plan, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, counter: plan}}
      - {name: meter, unit: month, quota: {meter: true}}
    descriptors: [{key: path, rate_limit: {unit: hour, requests_per_unit: 7, quota: {algorithm: fixed_window}}}]
  - {key: token, value: "pro_*", hash_value: true, rate_limit: {unit: minute, requests_per_unit: 20}}
  - {key: token, value: pro_secret_own, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 30}}
  - {key: token, value: "trial_*", share_threshold: true, rate_limit: {unit: minute, requests_per_unit: 40}}
  - key: path
    rate_limit: {unit: minute, requests_per_unit: 50}
    descriptors: [{key: mail, hash_value: true, ignore_case: true, rate_limit: {unit: day, requests_per_unit: 60}}]
`

// questionsOf describes everything that a request would ask of the store.
func (w *world) questionsOf(req Request) (all []string) {
	var p plan
	makePlan(w.e, w.e.snap.Load(), w.now, &req, &p)
	for _, q := range p.questions {
		all = append(all, fmt.Sprint(q.ask.Key, q.ask.Cost, q.limit))
	}
	return all
}

func TestAConcealedSettlementHasNoSecretAndChargesTheSameKeys(t *testing.T) {
	raised := quota.KeyLimit{
		Key: quota.Key("api|token==" + rules.Digest("secret_raised") + "#rate"), Requests: 99, Per: 60 * quota.Second,
	}
	w := newWorldOf(t, quota.NewestVersion, secretRules, raised)
	entry := rapid.SampledFrom([]string{
		"token=secret", "token=secret_raised", "token=pro_secret", "token=pro_secret_own", "token=", "mail=Secret",
		"token=secret" + strings.Repeat("x", 2000), "path=/a", "path==" + rules.Digest("a"), "unknown=a", "token=trial_a",
	})
	rapid.Check(t, func(rt *rapid.T) {
		req := Request{Domain: "api", Settle: true, AnyOrder: rapid.Bool().Draw(rt, "any order")}
		for _, entries := range rapid.SliceOfN(rapid.SliceOfN(entry, 1, 2), 1, 20).Draw(rt, "descriptors") {
			desc := d(strings.Join(entries, "|"), 3)
			desc.Override, _ = rules.ParseOverride(rapid.SampledFrom([]string{"", "5/minute", "5/month"}).Draw(rt, "override"))
			req.Descriptors = append(req.Descriptors, desc)
		}
		concealed := w.e.Conceal(w.e.Conceal(req)) // an adopter can hand it over again
		if text := fmt.Sprint(concealed); strings.Contains(strings.ToLower(text), "secret") {
			rt.Errorf("a secret is left in %s", text)
		}
		if have, want := w.questionsOf(concealed), w.questionsOf(req); !slices.Equal(have, want) {
			rt.Errorf("have %q\nwant %q", have, want)
		}
	})
}

func TestConcealingAcrossAnEditOfTheRules(t *testing.T) {
	w := newWorld(t, secretRules)
	req := Request{Domain: "api", Settle: true, Descriptors: []Descriptor{d("token=pro_secret", 3)}}
	concealed := w.e.Conceal(req)
	w.adopt(`{domain: api, descriptors: [{key: token, rate_limit: {unit: minute, requests_per_unit: 10}}]}`)
	if have := w.questionsOf(concealed); len(have) > 0 {
		t.Errorf("the rule no longer hashes, and the placeholder is charged: %q", have)
	}
	for _, doc := range []string{"domain: api", "domain: other"} {
		w.adopt(doc)
		if text := fmt.Sprint(w.e.Conceal(req)); strings.Contains(text, "secret") {
			t.Errorf("the rule is removed, and its secret is left in %s", text)
		}
	}
}
