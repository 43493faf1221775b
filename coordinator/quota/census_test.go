package quota

import (
	"hash/fnv"
	"strconv"
	"testing"
)

func TestAKeyFilterHasItsKeysAndFewOthers(t *testing.T) {
	const n = 50_000
	var all []Fingerprint
	fingerprint := func(i int) Fingerprint { return FingerprintOf(Key("api|user=" + strconv.Itoa(i))) }
	for i := range n {
		all = append(all, fingerprint(i), fingerprint(i/2))
	}
	f := NewKeyFilter(all)
	falsePositives := 0
	for i := range n {
		if !f.Has(fingerprint(i)) {
			t.Fatalf("key %d is missing", i)
		}
		if f.Has(fingerprint(n + i)) {
			falsePositives++
		}
	}
	if falsePositives > 5 || !f.IsValid() {
		t.Errorf("%d false positives; valid: %t", falsePositives, f.IsValid())
	}
}

func TestMalformedKeyFilters(t *testing.T) {
	for _, f := range []KeyFilter{"abc", "bbbbaaaa", "aaaaaaaa"} {
		if f.IsValid() {
			t.Errorf("%q is valid", f)
		}
	}
}

func TestAFingerprintIsFNV1a(t *testing.T) {
	const k = "api|user=ann"
	want := fnv.New32a()
	_, _ = want.Write([]byte(k)) // it never fails
	if have := FingerprintOf(k); uint32(have) != want.Sum32() {
		t.Errorf("have %x, want %x", have, want.Sum32())
	}
}
