package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The pages of the billing guide run as the quick starts do. Those in one list continue on the same cluster.
func TestBillingDoesWhatItShows(t *testing.T) {
	for _, names := range [][]string{{"budgets"}, {"billing", "import", "erasure"}, {"costs"}, {"webhooks"}} {
		t.Run(names[0], func(t *testing.T) {
			p, dir := billingPages(t, names...)
			if _, err := exec.LookPath("python3"); err != nil && strings.Contains(p.text, "python3") {
				t.Skip(err)
			}
			p.text = strings.Replace(p.text, "$ sleep 2;", "$ "+awaitTopUp, 1)
			saveFiles(t, dir, p)
			play(t, dir, p, 300)
		})
	}
}

// awaitTopUp stands for the page's pause, until the region knows of Ann's plan and balance.
const awaitTopUp = `until curl -si 'localhost:8080/v1/check?domain=shop&customer=ann&hits=0' | grep -q 'r=25000;'; ` +
	`do sleep 0.1; done;`

var (
	// startsDev is the command with which a page starts quorate-dev.
	startsDev = regexp.MustCompile(`(?m)^bin/quorate-dev (.+)$`)
	// fileName finds the first line of a block that the reader saves under this name.
	fileName = regexp.MustCompile(`^(?:#|--) ([\w-]+\.(?:py|sh|sql))\n`)
)

// billingPages joins pages of docs, and returns them with a directory that has the binaries. Their quorate-dev runs
// in the background, and their budgets wait long enough for a busy machine.
func billingPages(t *testing.T, names ...string) (p page, dir string) {
	t.Helper()
	dir = t.TempDir()
	harness.Must(t, os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")))
	p.path = "../docs/" + strings.Join(names, "+") + ".md"
	for _, name := range names {
		p.text += readPage(t, "../docs/"+name+".md").text
	}
	p.text = startsDev.ReplaceAllStringFunc(p.text, func(command string) string {
		arguments := strings.TrimPrefix(command, "bin/quorate-dev ")
		return strings.Replace(development, "shop.yaml", "--api-port 7690 "+arguments, 1)
	})
	return p.edited(t, "algorithm: fixed_window", "algorithm: fixed_window, cold_start_wait: 5s"), dir
}

// saveFiles writes the programs of a page into a directory.
func saveFiles(t *testing.T, dir string, p page) {
	t.Helper()
	for _, b := range p.blocks() {
		if name := fileName.FindStringSubmatch(b.Text); name != nil {
			harness.Write(t, dir, name[1], b.Text)
		}
	}
}

// edited replaces a text that a page must have.
func (p page) edited(t *testing.T, old, replacement string) page {
	t.Helper()
	if !strings.Contains(p.text, old) {
		t.Fatalf("%s lacks %q", p.path, old)
	}
	return page{p.path, strings.ReplaceAll(p.text, old, replacement)}
}
