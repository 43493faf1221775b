package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The examples of a quota and of a reservation run as the quick starts do.
func TestBillingDoesWhatItShows(t *testing.T) {
	for name, section := range map[string]string{
		"budgets": "Quotas, spending caps and meters",
		"costs":   "Reserve and settle",
	} {
		t.Run(name, func(t *testing.T) {
			p, dir := billingPages(t, readPage(t, plansPage).sections(t, section))
			play(t, dir, p, 300)
		})
	}
}

const plansPage = "../docs/plans.md"

// startsDev is the command with which a page starts quorate-dev.
var startsDev = regexp.MustCompile(`(?m)^bin/quorate-dev (.+)$`)

// billingPages joins pages of docs, and returns them with a directory that has the binaries. Their quorate-dev runs
// in the background, and their budgets wait long enough for a busy machine.
func billingPages(t *testing.T, parts ...page) (p page, dir string) {
	t.Helper()
	dir = t.TempDir()
	harness.Must(t, os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")))
	p.path = parts[0].path
	for _, part := range parts {
		p.text += part.text
	}
	p.text = startsDev.ReplaceAllStringFunc(p.text, func(command string) string {
		arguments := strings.TrimPrefix(command, "bin/quorate-dev ")
		return strings.Replace(development, "shop.yaml", "--api-port 7690 "+arguments, 1)
	})
	p.text = budgetEnforcement.ReplaceAllString(p.text, "${1}cold_start_wait: 5s, enforcement")
	return p, dir
}

// edited replaces a text that a page must have.
func (p page) edited(t *testing.T, old, replacement string) page {
	t.Helper()
	if !strings.Contains(p.text, old) {
		t.Fatalf("%s lacks %q", p.path, old)
	}
	return page{p.path, strings.ReplaceAll(p.text, old, replacement)}
}

// budgetEnforcement matches the `quota` of a budget, up to its enforcement.
var budgetEnforcement = regexp.MustCompile(`(quota: \{[^{}\n]*)enforcement`)
