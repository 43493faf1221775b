package manual

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The page's commands run as those of the quick starts do.
func TestBillingDoesWhatItShows(t *testing.T) {
	p, dir := readPage(t, "../docs/billing.md"), t.TempDir()
	if err := os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")); err != nil {
		t.Fatal(err)
	}
	p.text = strings.NewReplacer(
		"bin/quorate-dev shop.yaml\n", strings.Replace(development, "--ready-file", "--api-port 7690 --ready-file", 1),
		"algorithm: fixed_window,", "algorithm: fixed_window, cold_start_wait: 3s,",
	).Replace(p.text)
	play(t, dir, p, 300)
}
