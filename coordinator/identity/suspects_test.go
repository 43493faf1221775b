package identity_test

import (
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

func TestNoWayToNameACertificateFailsSilently(t *testing.T) {
	c := identitytest.Pair(t, identitytest.New(t).Issue("support/pay/second", time.Hour)).Leaf
	serial := fmt.Sprintf("%040X", c.SerialNumber)
	colons := func(v any) string { return strings.ReplaceAll(fmt.Sprintf("% X", v), " ", ":") }
	for want, lines := range map[string][]string{
		"revoked": {"support/pay/second", serial, colons(c.SerialNumber.Bytes())},
		"suspect": {
			"Serial: " + c.SerialNumber.String(), serial[:16], serial + serial,
			colons(sha256.Sum256(c.Raw)), colons(sha1.Sum(c.Raw)), fmt.Sprintf("%x", sha1.Sum(c.Raw)),
			"support/pay/Second", "support/second", "support/pay", "support/pay/second.crt",
			"spiffe://tset/quorate/support/pay/second", "spiffe://test/support/pay/second",
			"support/pay/firstsupport/pay/second", "support/pay/first" + serial,
			"# leaverssupport/pay/second", `serial=1F # verified: "a"support/pay/second`, "reader/a # gone" + serial,
		},
		"minor": {"support/pay/secnod", "support/pay/secon", "operator/pay/second", "support/shop/second"},
		"silent": {
			"support/pay/first # like support/pay/second", "support/pay/second2", "serial=4F1C9A", "# was " + serial,
			"support/second # verified", "operator/techsupport/ann # verified", "operator/support/ann",
		},
	} {
		for _, line := range lines {
			r := new(identity.Revocations)
			if err := load(r, line+"\n"); err != nil {
				t.Fatal(err)
			}
			r.Suspects() // its result must not outlive a new caller
			have := "silent"
			switch suspects := r.Suspects(c); {
			case len(suspects) > 0 && suspects[0].Minor:
				have = "minor"
			case len(suspects) > 0:
				have = "suspect"
			case r.Check(c) != nil:
				have = "revoked"
			}
			if have != want {
				t.Errorf("%s: have %s %v, want %s", line, have, r.Suspects(c), want)
			}
		}
	}
}

func TestAppendingToAnUnterminatedLineRestoresNoAccess(t *testing.T) {
	r := new(identity.Revocations)
	load(r, "operator/shop/ann")
	if have := r.Suspects(); len(have) != 1 || !strings.Contains(have[0].Reason, "no line break") {
		t.Errorf("have %v", have)
	}
	for _, text := range []string{"operator/shop/annreader/bob\n", "operator/shop/annreader/bob\nreader/eve\n"} {
		if err := load(r, text); err == nil || r.Check(certificateOfAnn()) == nil {
			t.Errorf("%q: have %v and the entries %v", text, err, r.Entries())
		}
	}
}
