package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestExposedValuesOfAHashedKeyGetAWarning(t *testing.T) {
	const unhashed, written = "but not here", "rules are stored in plain text"
	for others, want := range map[string][]string{
		`{key: user, value: bob}`:                              nil,
		`{key: token, value: "pro_*", hash_value: true}`:       nil,
		`{key: token, value: "pro_*", share_threshold: true}`:  nil,
		`{key: token, value: "pro_*"}`:                         {unhashed},
		`{key: path, descriptors: [{key: token}]}`:             {unhashed},
		`{key: token, value: sk-1, hash_value: true}`:          {written},
		`{key: token, value: sk-1}, {key: token, value: sk-2}`: {unhashed, written},
	} {
		doc := "{domain: api, descriptors: [{key: token, hash_value: true}, " + others + "]}"
		set, err := Parse([]quota.Source{{Name: "api.yaml", Text: doc}})
		if err != nil {
			t.Fatal(err)
		}
		says := func(p Problem, text string) bool {
			return strings.Contains(p.Message, text) && !strings.Contains(p.Message, "sk-")
		}
		if have := set.Doubts(); !slices.EqualFunc(have, want, says) {
			t.Errorf("%s: have %v, want %q", others, have, want)
		}
	}
}
