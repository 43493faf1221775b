package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// machinePaths keeps a page's commands inside the directory that stands in for a machine.
var machinePaths = strings.NewReplacer("/etc/quorate", "./etc", "/etc/redis", "./etc", "/var/lib/quorate", "./data")

// patientRule lets the first request of a key under the rule of docs/install.md wait for longer.
var patientRule = strings.NewReplacer(
	"requests_per_unit: 100, quota: {enforcement: strict}}",
	"requests_per_unit: 100, quota: {enforcement: strict, cold_start_wait: 3s}}",
)

// clusterVaries matches what differs between clusters, in outputs whose white space is single spaces.
var clusterVaries = []string{
	`\bc\d\.example\.com|127(?:\.\d+){3}`, // a coordinator's address
	`\b(?:us|eu|ap)-\d-[a-z\d]{6}\b`,      // an agent's id
	`serial: [\dA-F]+`,
	`\d+ certificates`,
	`time zones ok .+? cluster`,                // doctor's line, up to the next one
	`yes \d+ \d+ [\da-f]{12} \d+ (?:-|[\d.]+)`, // READY to HEADROOM in `cluster status`
}

// The pages for operators do what they say. Each list of pages gets a cluster of its own.
func TestProceduresDoWhatTheyShow(t *testing.T) {
	for i, names := range [][]string{
		{"install", "go-live", "cluster"},
		{"failover"},
		{"operate", "troubleshooting", "one-customer"},
		{"security"},
		{"upgrade", "nodes", "redis"},
	} {
		t.Run(names[0], func(t *testing.T) {
			t.Parallel()
			playProcedures(t, i, names, false)
		})
	}
	t.Run("failover with automatic failback", func(t *testing.T) {
		t.Parallel()
		playProcedures(t, 9, []string{"failover"}, true)
	})
}

// playProcedures sets up the cluster of docs/install.md, and runs the commands of the named pages on it, under load.
// The processes, their settings, mTLS and Redis are real. testdata/procedures/machines.sh stands in for the machines,
// ssh and systemd. Clusters that run at the same time need different numbers, from 0 to 9.
// The outputs of docs/install.md are compared only if it is named, because the upgrade gets an older cluster.
// With automaticFailback, the load does not avoid a lost region, although docs/failover.md asks for that.
func playProcedures(t *testing.T, number int, names []string, automaticFailback bool) {
	harness.SkipUnlessLinux(t, "loopback aliases, bash 4 and GNU sed")
	redistest.SkipIfMissing(t)
	var blocks []harness.Block
	if names[0] != "install" {
		blocks = withHiddenSteps(t, "install")
	}
	for _, name := range names {
		blocks = append(blocks, withHiddenSteps(t, name)...)
	}
	for i, b := range blocks {
		blocks[i].Text = patientRule.Replace(b.Text)
	}
	dir := t.TempDir()
	script, shown := scriptOf(t, dir, blocks)
	prelude := fmt.Sprintf("first_page=%s automatic_failback=%t\n", names[0], automaticFailback) +
		machinesPrelude(t, number)
	runScript(t, dir, prelude+machinePaths.Replace(script))
	for i, s := range shown {
		shown[i].Varies = slices.Concat(s.Varies, clusterVaries)
		if s.Path == "../docs/install.md" && names[0] != "install" {
			shown[i].Want = "…"
		}
	}
	checkOutputs(t, dir, shown)
	checkAudit(t, dir)
}

// machinesPrelude begins a script with the stand-ins for the machines of a cluster with a number from 0 to 11.
func machinesPrelude(t *testing.T, number int) string {
	network := fmt.Sprintf("127.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff)
	return fmt.Sprintf("PATH=%q:$PATH network=%s first_address=%d\nsource %q\nsource %q\n",
		harness.Binaries(t), network, 1+20*number,
		harness.Testdata("procedures/machines.sh"), harness.Testdata("procedures/checks.sh"))
}

// partsOfPages are the procedures that share a page: its name, and then their sections.
var partsOfPages = map[string][]string{
	"install": {"install", "Set up a cluster"},
	"go-live": {"install", "Go live"},
	"cluster": {"cluster", "Replace a node", "Rolling restarts", "Regions", "Backups"},
	"upgrade": {"cluster", "Upgrade"},
	"nodes":   {"cluster", "Add, remove and move nodes", "Start again without a backup"},
	"operate": {
		"operate", "Monitoring", "See who is throttled", "Change rules", "Roll back", "Turn enforcement off in an emergency",
	},
	"one-customer": {
		"operate", "Raise a customer's limit", "Raise a limit temporarily", "Reset a customer's usage", "Block a key",
	},
}

// procedure returns docs/NAME.md, or the part of a page that has this name.
func procedure(t *testing.T, name string) page {
	t.Helper()
	part, ok := partsOfPages[name]
	if !ok {
		return readPage(t, "../docs/"+name+".md")
	}
	return readPage(t, "../docs/"+part[0]+".md").sections(t, part[1:]...)
}

// withHiddenSteps returns the blocks of a [procedure], and between them the set-up, faults and checks of
// testdata/procedures/NAME.sh. There, a line "#@ TEXT" begins a step that runs where the page's prose says TEXT.
// The step "#@ END" runs last.
func withHiddenSteps(t *testing.T, name string) []harness.Block {
	t.Helper()
	p := procedure(t, name)
	blocks := p.blocks()
	steps := harness.Read(t, harness.Testdata("procedures/"+name+".sh"))
	for _, step := range strings.Split("\n"+steps, "\n#@ ")[1:] {
		place, commands, _ := strings.Cut(step, "\n")
		before := p.text
		if place != "END" {
			if n := strings.Count(p.text, place); n != 1 {
				t.Fatalf("%s.sh has a step at %q, which %s says %d times; want once", name, place, p.path, n)
			}
			before, _, _ = strings.Cut(p.text, place)
		}
		line := 1 + strings.Count(before, "\n")
		blocks = append(blocks, harness.Block{Language: "sh", Text: commands + "\n", Path: p.path, Line: line})
	}
	slices.SortStableFunc(blocks, func(a, b harness.Block) int { return a.Line - b.Line })
	return blocks
}

// checkAudit checks that every request of the background load got a decision, and that its limit of 100 a minute held.
func checkAudit(t *testing.T, dir string) {
	t.Helper()
	var admitted, denied int
	var seconds float64
	for line := range strings.Lines(harness.Read(t, filepath.Join(dir, "audit"))) {
		var host, status string
		_, err := fmt.Sscan(line, &seconds, &host, &status)
		harness.Must(t, err)
		switch status {
		case "200":
			admitted += 4
		case "429":
			denied++
		default:
			t.Errorf("after %.0f s of load, %s answered with %s", seconds, host, status)
		}
	}
	limit := 100 + 100*(seconds+1)/60
	deniedTooEarly := denied > 0 && admitted < 50
	if admitted == 0 || deniedTooEarly || float64(admitted) > limit {
		t.Errorf("%d tokens were admitted in %.0f s, and the limit is %.0f", admitted, seconds, limit)
	}
	t.Logf("in %.0f s %d tokens were admitted, and %d requests denied", seconds, admitted, denied)
}
