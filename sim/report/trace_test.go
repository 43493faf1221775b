package report

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check/findings"
)

func TestTraceFlagsEndJustAfterTheViolation(t *testing.T) {
	for want, v := range map[string]findings.Violation{
		"--trace --until 4s":                  {At: 7 * quota.Second / 2},
		"--trace --from 31s --until 1m1s":     {At: 60 * quota.Second},
		"--about 'customer=meg' --until 1s":   {Key: "firm|plan=pro|customer=meg##counter+calls"},
		`--about 'user=o'\''hara' --until 1s`: {Key: "shop|user=o'hara"},
	} {
		if have := TraceFlags(v); have != want {
			t.Errorf("have %s, want %s", have, want)
		}
	}
}
