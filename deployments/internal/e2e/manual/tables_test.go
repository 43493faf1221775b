package manual

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	measurements = "../docs/measurements.md"
	resultsPage  = "../sim/results/README.md"
	frontPage    = "../README.md"
)

// generatedParts has, for each page, what writes the text between its lines "<!-- generated: NAME -->" and
// "<!-- end -->" from the files in sim/results.
var generatedParts = map[string]map[string]func(*markdown){
	frontPage: {"performance": performanceTable},
	measurements: {
		"distance":     distanceTable,
		"small-limits": smallLimitsTable,
		"modes":        modesTable,
		"redis-events": redisEventsTable,
		"floods":       floodsTable,
	},
	resultsPage: {
		"comparison":  comparisonTable,
		"game-day":    gameDayTable,
		"simulations": simulationsTable,
		"tail":        tailTable,
		"scale":       scaleTable,
		"rules":       rulesTable,
	},
}

func TestTheTablesAreTheRecordedOnes(t *testing.T) {
	for path, parts := range generatedParts {
		text := readPage(t, path).text
		if n := strings.Count(text, "<!-- generated: "); n != len(parts) {
			t.Errorf("%s has %d generated parts, and this test writes %d", path, n, len(parts))
		}
		for name, write := range parts {
			t.Run(name, func(t *testing.T) {
				place := regexp.MustCompile(`(?s)<!-- generated: ` + name + ` -->(.*?)<!-- end -->`).FindStringSubmatchIndex(text)
				if place == nil {
					t.Fatalf("%s lacks the comments around this part", path)
				}
				m := &markdown{t: t, page: path}
				write(m)
				want := text[:place[2]] + "\n\n" + m.text.String() + "\n" + text[place[3]:]
				if want != text && !*update {
					t.Errorf("%s differs from sim/results: run this test with -update, which writes\n%s", path, &m.text)
				}
				text = want
			})
		}
		if *update {
			harness.Write(t, filepath.Dir(path), filepath.Base(path), text)
		}
	}
}

// markdown is a generated part of a page.
type markdown struct {
	t    *testing.T
	page string // its path
	text strings.Builder
}

func (m *markdown) line(format string, args ...any) { fmt.Fprintf(&m.text, format+"\n", args...) }

// header begins a table.
func (m *markdown) header(titles ...string) {
	m.cells(titles...)
	m.line("|%s", strings.Repeat("---|", len(titles)))
}

func (m *markdown) cells(all ...string) { m.line("| %s |", strings.Join(all, " | ")) }

// sources ends a table.
func (m *markdown) sources(files ...figures) {
	var all []string
	for _, f := range files {
		target, err := filepath.Rel(filepath.Dir(m.page), f.path)
		harness.Must(m.t, err)
		all = append(all, f.citation(target))
	}
	m.line("\nFrom %s.", strings.Join(all, ", "))
}

// Systems, as result files name them.
const (
	regionalPeer = "peer in each region"
	centralPeer  = "central peer"
	farLeader    = "strict with a far leader"
)

// systemName returns the pages' name of a system.
func systemName(recorded string) string {
	switch recorded {
	case regionalPeer:
		return "envoyproxy/ratelimit"
	case centralPeer:
		return "one central envoyproxy/ratelimit"
	case "quorate":
		return "`strict`"
	case farLeader:
		return "`strict`, with a far leader"
	}
	return "`" + recorded + "`"
}
