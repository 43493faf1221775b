// Package outages tests what clients get while a region's Redis is down, and after it has failed over.
//
// The tests know only the rules and the clients' answers. Clients never retry. Too much excess always fails a test.
// Too many denials skip it instead if a probe shows that the machine did not keep up: see probe_test.go.
package outages

import (
	"flag"
	"os"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// isLong is set by `make long`, which has the machine to itself. Outages then last longer.
var isLong = os.Getenv("QUORATE_LONG") != ""

func TestMain(m *testing.M) {
	// The tests mostly wait, so their number need not follow the cores. The command line can still set it.
	if err := flag.Set("test.parallel", "5"); err != nil {
		panic(err)
	}
	harness.RunIn(m, ".")
}

// lengthen returns the first value, or the second in a long run.
func lengthen[T any](usual, long T) T {
	if isLong {
		return long
	}
	return usual
}
