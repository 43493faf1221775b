package enforce

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// An agent of 0.7.0 would ignore the digests, and charge the placeholders.
func TestNothingIsConcealedAtVersion10(t *testing.T) {
	req := Request{Domain: "api", Settle: true, Descriptors: []Descriptor{d("token=secret", 3)}}
	if have := newWorldAt(t, quota.FleetVersion, secretRules).e.Conceal(req); !reflect.DeepEqual(have, req) {
		t.Errorf("have %+v", have)
	}
}
