package shed

import (
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

func TestKindOf(t *testing.T) {
	plain := []enforce.Descriptor{{}}
	hits := func(n uint64) []enforce.Descriptor { return []enforce.Descriptor{{}, {Hits: &n}} }
	for reason, tt := range map[string]struct {
		request enforce.Request
		want    Kind
	}{
		"a check":                 {enforce.Request{Hits: 1, Descriptors: plain, FromEnvoy: true}, Check},
		"a client's one hit":      {enforce.Request{Descriptors: hits(1)}, Check},
		"a probe":                 {enforce.Request{Descriptors: hits(0), FromEnvoy: true}, Check},
		"an estimate":             {enforce.Request{Descriptors: hits(9), Reserves: true}, Check},
		"the cost of the request": {enforce.Request{Hits: 9, Descriptors: plain}, Cost},
		"Envoy's smallest cost":   {enforce.Request{Descriptors: hits(1), FromEnvoy: true}, Cost},
		"a refund":                {enforce.Request{Hits: 9, Descriptors: []enforce.Descriptor{{Refund: true}}}, Settlement},
		"a settlement":            {enforce.Request{Descriptors: hits(9), Settle: true}, Settlement},
	} {
		if have := KindOf(&tt.request); have != tt.want {
			t.Errorf("%s: want %v, have %v", reason, tt.want, have)
		}
	}
}
