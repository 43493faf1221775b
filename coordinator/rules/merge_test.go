package rules

import (
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestMerge(t *testing.T) {
	const (
		api   = "# the API\ndomain: api\n"
		api2  = "domain: api # again\n"
		shop  = "domain: shop\n"
		both  = "# two teams\n---\n# the API\ndomain: api\n--- # the shop\ndomain: shop\ndescriptors:\n  - {key: a, value: \"---\"}\n"
		ended = "domain: api\n...\n# the shop\ndomain: shop\n"
	)
	type files = []quota.Source
	for _, tc := range []struct {
		reason               string
		current, given, want files
	}{
		{"the first rules", nil, files{{Name: "a.yaml", Text: api}}, files{{Name: "a.yaml", Text: api}}},
		{
			"another domain stays", files{{Name: "shop.yaml", Text: shop}}, files{{Name: "a.yaml", Text: api}},
			files{{Name: "a.yaml", Text: api}, {Name: "shop.yaml", Text: shop}},
		},
		{
			"a domain moves to a file of another name", files{{Name: "old.yaml", Text: api}}, files{{Name: "new.yaml", Text: api2}},
			files{{Name: "new.yaml", Text: api2}},
		},
		{
			"one of several documents of a file", files{{Name: "all.yaml", Text: both}}, files{{Name: "api.yaml", Text: api2}},
			files{{Name: "all.yaml", Text: strings.Replace(both, "---\n# the API\ndomain: api\n", "", 1)}, {Name: "api.yaml", Text: api2}},
		},
		{
			"a document that ends with dots", files{{Name: "all.yaml", Text: ended}}, files{{Name: "api.yaml", Text: api2}},
			files{{Name: "all.yaml", Text: "# the shop\ndomain: shop\n"}, {Name: "api.yaml", Text: api2}},
		},
		{
			"a file from which nothing is left but a comment", files{{Name: "all.yaml", Text: both}},
			files{{Name: "a.yaml", Text: api}, {Name: "b.yaml", Text: shop}}, files{{Name: "a.yaml", Text: api}, {Name: "b.yaml", Text: shop}},
		},
		{
			"two teams call their files the same", files{{Name: "rules.yaml", Text: shop}}, files{{Name: "rules.yaml", Text: api}},
			files{{Name: "rules-2.yaml", Text: api}, {Name: "rules.yaml", Text: shop}},
		},
		{
			"in Windows' line ends", files{{Name: "a", Text: "domain: api\r\n---\r\ndomain: shop\r\n"}}, files{{Name: "b", Text: api}},
			files{{Name: "a", Text: "---\r\ndomain: shop\r\n"}, {Name: "b", Text: api}},
		},
	} {
		have, err := Merge(tc.current, tc.given)
		if err != nil || !reflect.DeepEqual(have, tc.want) {
			t.Errorf("%s: have %q, %v\nwant %q", tc.reason, have, err, tc.want)
		}
		if again, err := Merge(have, tc.given); err != nil || !reflect.DeepEqual(again, have) {
			t.Errorf("%s: merged again: have %q, %v\nwant %q", tc.reason, again, err, have)
		}
		if _, err := Parse(have); err != nil {
			t.Errorf("%s: the result is not valid: %v", tc.reason, err)
		}
	}
}

func TestMergeRefusesWhatItCannotDivide(t *testing.T) {
	current := []quota.Source{{Name: "all.yaml", Text: "domain: &name api\n---\ndomain: shop\ndescriptors: [{key: *name}]\n"}}
	_, err := Merge(current, []quota.Source{{Name: "a.yaml", Text: "domain: api"}})
	if err == nil || !strings.Contains(err.Error(), "all.yaml: a document cannot be read without the rest") {
		t.Errorf("have %v", err)
	}
}
