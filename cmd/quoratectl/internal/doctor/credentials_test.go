package doctor

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestACredentialThatStaysInPlainTextIsNamed(t *testing.T) {
	examine := func(descriptor string) []check {
		source := quota.Source{Name: "a.yaml", Text: "{domain: shop, descriptors: [" + descriptor + "]}"}
		return checkCredentials(&quoratev1.GetRulesResponse{Sources: protoconv.FromSources([]quota.Source{source})})
	}
	decided := []string{"{key: user}", "{key: token, hash_value: true}", "{key: token, hash_value: false}"}
	for _, descriptor := range decided {
		if have := examine(descriptor); have != nil {
			t.Errorf("%s: have %+v", descriptor, have)
		}
	}
	have := examine("{key: token}")
	if len(have) != 1 || !have[0].OK || have[0].Details[0] != "a.yaml:1: `token` in the domain `shop`" {
		t.Errorf("have %+v", have)
	}
}
