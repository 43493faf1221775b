package site

import "testing"

func TestSettingsWithOtherLineEndsAreRefused(t *testing.T) {
	for text, isValid := range map[settings]bool{
		"region: eu\r\nredis: x\r\n": true, "region: eu\rredis: x\r": false, "\xff\xfea\x00:\x00 \x001\x00": false,
	} {
		if _, err := text.topLevel(); (err == nil) != isValid {
			t.Errorf("%q: have %v", text, err)
		}
	}
}
