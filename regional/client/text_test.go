package client

import (
	"testing"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

func TestValuesAreSentAsAnAgentWouldCountThem(t *testing.T) {
	for _, value := range []string{"Müller 100% \uFFFD", "M\xfcller", "\xed\xa0\x80\xc3"} {
		given := []Descriptor{{"org": value}}
		sent := new(Client).question(Request{Descriptors: given})["descriptors"].([]Descriptor)
		if have, want := sent[0]["org"], normal.Text(value); have != want || given[0]["org"] != value {
			t.Errorf("%q: have %q, want %q; the caller has %q", value, have, want, given[0]["org"])
		}
	}
}
