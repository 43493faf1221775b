package manual

import (
	"fmt"
	"os"
	"testing"
)

// modeResults returns bench-modes.txt. Until that is recorded, it takes the same rows from separate runs of each mode.
func modeResults(t *testing.T) (f figures, files []figures) {
	if _, err := os.Stat("../sim/results/bench-modes.txt"); err == nil {
		f = results(t, "bench-modes.txt")
		return f, []figures{f}
	}
	f = results(t, "bench-latency.txt")
	files = []figures{f}
	f.text += "\n" + modesTitle + "\nstrict  local_first  peer  strict/peer  local_first/peer\n"
	add := func(row, file, strict, localFirst string) {
		from := results(t, file)
		cpu := func(job string) float64 { return from.ofJob(job, "quorate", "all us") }
		ratio := func(job string) string { return from.columns("", job+", to "+regionalPeer)[0] }
		f.text += fmt.Sprintf("%s, CPU us  %.0f  %.0f  -  %s  %s\n",
			row, cpu(strict), cpu(localFirst), ratio(strict), ratio(localFirst))
		files = append(files, from)
	}
	add("plan at full load", "bench-plan.txt", "real job", "plan")
	add("new addresses at 500 a second", "bench-visitors.txt",
		"strict visitors at 500 a second", "visitors at 500 a second")
	return f, files
}
