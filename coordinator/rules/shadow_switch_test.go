package rules

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func FuzzShadowSwitch(f *testing.F) {
	f.Add("shop", "")
	f.Add("a|b#ban", "eu#ban")
	f.Add("%41", "ü")
	f.Fuzz(func(t *testing.T, domain, region string) {
		if s, ok := ShadowSwitchOf(quota.Key(domain)); ok && s.Key() != quota.Key(domain) {
			t.Errorf("%q decodes as %+v", domain, s)
		}
		want := ShadowSwitch{domain, region}
		have, ok := ShadowSwitchOf(want.Key())
		if ok != (domain != "") || ok && have != want {
			t.Errorf("have %+v, %t; want %+v", have, ok, want)
		}
		if _, _, err := BlockedBy(want.Key()); err == nil || IsBan(want.Key()) {
			t.Errorf("%q is also a block", want.Key())
		}
	})
}
