package deployments

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
)

// The page's commands run as those of the quick starts do.
func TestSellingPlansDoesWhatItShows(t *testing.T) {
	p, dir := readPage(t, "../docs/selling.md"), t.TempDir()
	if err := os.Symlink(binaries(t), filepath.Join(dir, "bin")); err != nil {
		t.Fatal(err)
	}
	p.text = strings.NewReplacer(
		"bin/quorate-dev shop.yaml\n", strings.Replace(development, "--ready-file", "--api-port 7690 --ready-file", 1),
		"algorithm: fixed_window,", "algorithm: fixed_window, cold_start_wait: 3s,",
	).Replace(p.text)
	play(t, dir, p, "", 300)
}

func TestSellingPlansStatesTheLimitsOfTheCode(t *testing.T) {
	var stated string
	for _, row := range readPage(t, "../docs/selling.md").table(t, "Limits") {
		stated += row[0] + ": " + strings.ReplaceAll(row[1], ",", "") + "\n"
	}
	for _, want := range []string{
		"records in a cluster: " + strconv.Itoa(budget.MaxRecords) + "\n",
		"closed periods of a customer: " + strconv.Itoa(budget.KeptPeriods) + ";",
		"remembers: " + strconv.Itoa(budget.KeptTopUps) + " and " + strconv.Itoa(budget.KeptEdits) + "\n",
		"has: " + strconv.Itoa(int(budget.KeepEvents.Duration().Hours()/24)) + " days or " + strconv.Itoa(budget.MaxEvents) + "\n",
	} {
		if !strings.Contains(stated, want) {
			t.Errorf("want %q in\n%s", want, stated)
		}
	}
}
