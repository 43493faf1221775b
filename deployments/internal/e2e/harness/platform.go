package harness

import (
	"runtime"
	"testing"
)

// SkipUnlessLinux skips a test on other systems. needs says what they lack.
func SkipUnlessLinux(t *testing.T, needs string) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skipf("this test needs Linux, for %s", needs)
	}
}
