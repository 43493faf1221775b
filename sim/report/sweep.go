package report

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// Sweep is the result of a sweep, with all that is needed to repeat it. The JSON names are an
// interface.
type Sweep struct {
	sim.Sweep
	First uint64 `json:"first_seed"`
	Origin
	TookS float64 `json:"took_s"`
	// Partial is true if the sweep was ended early.
	Partial bool `json:"partial"`
}

// NewSweep adds the origin of a sweep to its result.
func NewSweep(s sim.Sweep, first uint64, commit string, began time.Time, took time.Duration) Sweep {
	if s.Unreached == nil {
		s.Unreached = []string{}
	}
	return Sweep{Sweep: s, First: first, Origin: Here(commit, began), TookS: float64(took.Milliseconds()) / 1000}
}

// Origin says how figures were measured.
type Origin struct {
	Commit string `json:"commit"`
	Go     string `json:"go"`
	CPU    string `json:"cpu"`
	Date   string `json:"date"`
}

// Here returns the origin of figures that this program measures.
func Here(commit string, began time.Time) Origin {
	return Origin{Commit: commit, Go: runtime.Version(), CPU: cpu(), Date: began.UTC().Format(time.DateOnly)}
}

// cpu returns the name of the processor, if the system has it, and the number of cores.
func cpu() string {
	name := runtime.GOARCH
	if f, err := os.Open("/proc/cpuinfo"); err == nil {
		defer f.Close()
		for lines := bufio.NewScanner(f); lines.Scan(); {
			if key, value, ok := strings.Cut(lines.Text(), ":"); ok && strings.TrimSpace(key) == "model name" {
				name = strings.TrimSpace(value)
				break
			}
		}
	}
	return fmt.Sprintf("%s, %d cores", name, runtime.GOMAXPROCS(0))
}

// Broken reports whether any run broke a promise, or all runs together did.
func (s Sweep) Broken() bool { return s.Violations > 0 || len(s.BrokenTotals()) > 0 }

// Write prints the summary of a sweep.
func (s Sweep) Write(out io.Writer) error {
	p := &page{}
	ended := ""
	if s.Partial {
		ended = fmt.Sprintf(" (ended early: go on with --first %d)", s.First+uint64(s.Seeds))
	}
	p.item("sweep", fmt.Sprintf("%d random worlds from seed %d%s", s.Seeds, s.First, ended),
		fmt.Sprintf("%d of them long", s.LongWorlds),
		fmt.Sprintf("%.1f simulated hours in %v", s.SimHours, seconds(s.TookS)))
	p.item("made by", "commit "+cmp.Or(s.Commit, "unknown"), s.Go, s.Date)
	p.item("on", s.CPU)
	p.item("promises", s.verdict()...)
	p.item("overshoot", fmt.Sprintf("%g tokens over the Bound in the worst window", s.WorstOvershoot))
	if len(s.FailedSeeds) > 0 {
		p.item("failed seeds", strings.Trim(fmt.Sprint(s.FailedSeeds), "[]"))
	}
	p.seenOvershoot(s.SeenOvershoot)
	for _, r := range s.Failed {
		if !r.Broken() { // only in a file that was edited
			continue
		}
		p.line("")
		p.line("seed %d; see how with: quorate-sim replay %d %s", r.Seed, r.Seed, TraceFlags(r.Violations[0]))
		for _, v := range r.Violations {
			p.line("  %s at %v: %s", v.Promise, v.At.Duration(), v.What)
		}
	}
	p.known(s.Known)
	if len(s.Drawn) > 0 {
		p.times("worlds that have drawn", s.Drawn)
		p.tolerances(&s.Sweep)
	}
	p.times("faults fired", s.Faults)
	p.times("sometimes", s.Sometimes)
	p.line("")
	if len(s.Unreached) == 0 {
		p.line("every state of interest was reached")
	} else {
		p.line("never reached")
		for _, what := range s.Unreached {
			p.line("  %s", what)
		}
	}
	if _, err := io.WriteString(out, p.String()); err != nil {
		return fmt.Errorf("write summary: %w", err)
	}
	return nil
}

// verdict counts the runs that did not keep every promise, those with known findings included.
func (s Sweep) verdict() (parts []string) {
	if s.Violations > 0 {
		parts = append(parts, fmt.Sprintf("BROKEN in %d of %d runs", s.Violations, s.Seeds))
	}
	for _, total := range s.BrokenTotals() {
		parts = append(parts, "BROKEN by "+total)
	}
	known := map[uint64]bool{}
	for _, seeds := range s.Known {
		for _, seed := range seeds {
			known[seed] = true
		}
	}
	if len(known) > 0 {
		parts = append(parts, fmt.Sprintf("known findings in %d of %d runs", len(known), s.Seeds))
	}
	if len(parts) == 0 {
		return []string{"every promise kept in every run"}
	}
	return parts
}

// seenOvershoot prints what callers have got beyond the limits, whether or not a tolerance excuses it.
func (p *page) seenOvershoot(byKind map[string]sim.Overshoots) {
	if len(byKind) == 0 {
		return
	}
	p.line("")
	p.line("overshoot of strict rate limits that callers saw, exceptions included")
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		o := byKind[kind]
		worst := ""
		if o.Overshot > 0 {
			worst = fmt.Sprintf(", at most %.2f bursts (seed %d)", o.WorstBursts, o.WorstSeed)
		}
		p.line("  %s: in %d of %d runs%s", kind, o.Overshot, o.Runs, worst)
	}
}

// known lists the known findings with their first seeds.
func (p *page) known(seeds map[string][]uint64) {
	if len(seeds) == 0 {
		return
	}
	p.line("")
	p.line("worlds with known findings, which the guarantees name")
	for _, finding := range slices.Sorted(maps.Keys(seeds)) {
		all := seeds[finding]
		p.line("  %11d  %s; first seeds %v", len(all), finding, all[:min(len(all), 5)])
	}
}

// tolerances lists how much the checkers have let pass.
func (p *page) tolerances(s *sim.Sweep) {
	p.line("")
	p.line("tolerances: worlds, and share of %d key-seconds", s.KeySeconds)
	for _, name := range slices.Sorted(maps.Keys(s.Tolerated)) {
		share := 100 * float64(s.Tolerated[name]) / float64(max(1, s.KeySeconds))
		label := name
		if doubted := s.Sometimes[tolerance.CustomersWith(name)]; doubted > 0 {
			customers := s.Sometimes[tolerance.Customers]
			share = 100 * float64(doubted) / float64(customers)
			label += fmt.Sprintf(" (share of %d customers)", customers)
		}
		p.line("  %11d  %8.4f %%  %s", s.ToleratedIn[name], share, label)
	}
}

// times lists how often each thing happened.
func (p *page) times(title string, counts sim.Counts) {
	p.line("")
	p.line("%s", title)
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		p.line("  %11d  %s", counts[what], what)
	}
}

func seconds(s float64) time.Duration {
	d := time.Duration(s * float64(time.Second))
	if d > 10*time.Second {
		return d.Round(time.Second)
	}
	return d.Round(10 * time.Millisecond)
}
