package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestPartsThatClash(t *testing.T) {
	part := func(name, descriptors string) quota.Source {
		return quota.Source{Name: name, Text: "{domain: edge, merge: true, descriptors: [" + descriptors + "]}"}
	}
	type files = []quota.Source
	const pay, search = "{key: path, value: /pay}", "{key: path, value: /search}"
	for _, tt := range []struct {
		reason, name string
		given        files
		want         string // in the warnings and the error
	}{
		{"an update", "", files{part("a", pay+","+search)}, "[] <nil>"},
		{"a new part", "", files{part("b", search)}, "[] <nil>"},
		{"a descriptor moves", "", files{part("a", search), part("b", pay)}, "[] <nil>"},
		{"the same name", "", files{part("a", search)}, "[] nothing was changed"},
		{"the same name, on purpose", "a", files{part("a", search)}, "(path=/pay)] <nil>"},
		{"merge is forgotten", "", files{{Name: "a", Text: "domain: edge"}}, "nothing was changed"},
		{"another name", "", files{part("b", pay)}, "already has path=/pay"},
	} {
		have := fmt.Sprint(ruleTarget{name: tt.name}.checkParts(files{part("a", pay)}, tt.given))
		if !strings.Contains(have, tt.want) {
			t.Errorf("%s: have %s, want %s", tt.reason, have, tt.want)
		}
	}
}
