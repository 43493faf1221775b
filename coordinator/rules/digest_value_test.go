package rules

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const namedSecret = "sk-7f3a"

func rulesWithDigest(value string) []quota.Source {
	return []quota.Source{{Name: "a.yaml", Text: `domain: api
descriptors:
- {key: api_key, descriptors: [{key: path, rate_limit: {unit: hour, requests_per_unit: 5}}]}
- {key: api_key, value: "` + value + `", descriptors: [{key: path, rate_limit: {unit: hour, requests_per_unit: 50}}]}
`}}
}

func TestADigestAsAValueMatchesItsSecretAndNotItself(t *testing.T) {
	digest := "=" + Digest(namedSecret)
	for _, value := range []string{digest, fmt.Sprintf("=%X", sha256.Sum256([]byte(namedSecret)))} {
		set, _, err := Input{Defaults: &Defaults{}}.Parse(rulesWithDigest(value))
		if err != nil {
			t.Fatal(err)
		}
		if set.Needs() != quota.CommandsVersion {
			t.Errorf("the rules need version %d", set.Needs())
		}
		for sent, want := range map[string]uint32{namedSecret: 50, "sk-other": 5, digest: 5, value: 5, digest[1:]: 5} {
			entries := set.Resolve("api", []Entry{{"api_key", sent}, {"path", "/a"}}, nil)
			rule := set.Match("api", entries)
			key := rule.Key("api", entries, 0)
			_, atLeader := set.LimitOf(key)
			if have := rule.Limits[0].RequestsPerUnit; have != want || atLeader != &rule.Limits[0] {
				t.Errorf("%s: have %d, and %v at the leader; want %d", sent, have, atLeader, want)
			}
			if isOwn := key == quota.Key("api|api_key="+digest+"|path=/a"); isOwn != (sent == namedSecret) {
				t.Errorf("%s is counted as %s", sent, key)
			}
			concealed, digests := set.Conceal("api", entries, Override{})
			if m := set.MatchConcealed("api", concealed, digests, Override{}); m.Rule != rule ||
				m.KeyRule.Key("api", concealed, 0) != key {
				t.Errorf("%s: a stored request matches %+v", sent, m)
			}
		}
		for _, typed := range []string{namedSecret, digest} {
			reading := set.Readings("api", []Entry{{"path", "/a"}, {"api_key", typed}})[0]
			run := set.DryRunOf("api", reading, Override{})
			if have := set.MatchDryRun(run).Rule.ID; have != "api/api_key="+digest+"|path" {
				t.Errorf("an operator's %s matches %s", typed, have)
			}
		}
	}
}

func TestASecretAsAValueIsRefusedWithItsDigest(t *testing.T) {
	_, _, err := Input{Defaults: &Defaults{}}.Parse(rulesWithDigest(namedSecret))
	if err == nil || strings.Contains(err.Error(), namedSecret) ||
		!strings.Contains(err.Error(), `value: "=`+Digest(namedSecret)+`"`) {
		t.Errorf("have %v", err)
	}
}
