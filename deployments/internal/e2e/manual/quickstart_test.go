package manual

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The quick starts do what they say. Their commands run as they are written, but for
// this: the binaries are there already, so `make build` has nothing to do; ports are free
// ones; a command that would keep the terminal runs in the background; and waits are
// long enough for a busy machine.
//
//	yaml block "# NAME.yaml"   is written to that file
//	sh block                   runs
//	console block              runs, and its output must be what the page shows; if that is an
//	                           error of quoratectl, the command may fail
func TestQuickStartsDoWhatTheyShow(t *testing.T) {
	t.Run(frontPage, func(t *testing.T) {
		t.Parallel()
		dir := t.TempDir()
		harness.Must(t, os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")))
		harness.Write(t, dir, "Makefile", "build: ;@true\n")
		play(t, dir, readPage(t, frontPage), 300)
	})
}

// development is how quorate-dev runs here.
const development = `web=localhost:8080
bin/quorate-dev --port ${web#*:} --coordinator-port ${QUORATE_ENDPOINTS#*:} --ready-file ready shop.yaml &
until test -e ready; do sleep 0.05; done
`

// patient lets the first request of a key wait for longer.
var patient = strings.NewReplacer(
	": 100}", ": 100, quota: {cold_start_wait: 3s}}",
	"hour, requests_per_unit: 100, quota: {", "hour, requests_per_unit: 100, quota: {cold_start_wait: 3s, ",
)
