package headers

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestNone(t *testing.T) {
	for style, want := range map[Style]bool{{}: true, {Epoch: true}: true, {Explain: true}: false, Full(): false} {
		if style.None() != want {
			t.Errorf("%+v: want %t", style, want)
		}
	}
}

func TestWindow(t *testing.T) {
	var l rules.Limit
	l.Rate.Per = 300 * quota.Second
	if have := Window(&l); have != 5*time.Minute {
		t.Errorf("have %s", have)
	}
}
