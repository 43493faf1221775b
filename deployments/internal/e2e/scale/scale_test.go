package scale_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	// small and large are the numbers of customers, and of keys.
	small, large = 1000, 10_000
	// runs is how often each call is made. The cheapest run counts, because the servers also work in the background.
	runs = 3
)

func TestMain(m *testing.M) { harness.RunIn(m, ".") }

// cost is what a call takes on one cluster.
type cost struct {
	cpu   time.Duration
	bytes int // of the answer
}

func BenchmarkTenTimesTheData(b *testing.B) {
	sim := filepath.Join(b.TempDir(), "quorate-sim")
	harness.Run(b, ".", "go", "build", "-buildvcs=false", "-ldflags=-s", "-o", sim, "./cmd/quorate-sim")
	costs := map[int][]cost{}
	for _, n := range []int{small, large} {
		b.Run(fmt.Sprint("customers=", n), func(b *testing.B) {
			c := start(b, sim, n)
			c.checkThatAllIsTimed(b)
			costs[n] = nil
			for _, call := range calls {
				costs[n] = append(costs[n], c.measure(b, call, n))
			}
		})
	}
	if len(costs[small]) == len(calls) && len(costs[large]) == len(calls) {
		printTable(costs[small], costs[large])
	}
}

func (c *cluster) measure(b *testing.B, call call, n int) cost {
	var all []cost
	for i := range runs {
		fill := strings.NewReplacer("{i}", strconv.Itoa(i+1), "{n}", strconv.Itoa(n)).Replace
		answer, cpu := c.run(b, fill(call.line))
		if !regexp.MustCompile(fill(call.want)).MatchString(answer) {
			b.Fatalf("%s: want %s, have %.2000s", fill(call.line), fill(call.want), answer)
		}
		all = append(all, cost{cpu, len(answer)})
	}
	return slices.MinFunc(all, func(x, y cost) int { return cmp.Compare(x.cpu, y.cpu) })
}

// checkThatAllIsTimed fails for each command and route of the product that is neither in calls nor excused.
func (c *cluster) checkThatAllIsTimed(b *testing.B) {
	find := func(file, pattern string) (names []string) {
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(harness.Read(b, file), -1) {
			names = append(names, m[1])
		}
		if len(names) == 0 {
			b.Fatalf("%s has no %s", file, pattern)
		}
		return names
	}
	names := find("docs/reference/commands.md", `(?m)^### (quoratectl .+)$`) // generated from the command tree
	for _, route := range find("coordinator/console/server.go", `"(GET /console/\w+)"`) {
		names = append(names, "console "+route)
	}
	for _, server := range []string{"agent", "api"} {
		var document struct{ Paths map[string]map[string]any }
		text, _ := c.run(b, server+" GET /openapi.json")
		harness.Must(b, json.Unmarshal([]byte(text), &document))
		for path, methods := range document.Paths {
			for method := range methods {
				names = append(names, server+" "+strings.ToUpper(method)+" "+path)
			}
		}
	}
	for _, name := range names {
		pattern := regexp.MustCompile(regexp.QuoteMeta(name) + `($|[ ?])`)
		isTimed := slices.ContainsFunc(calls, func(c call) bool { return pattern.MatchString(c.line) })
		if !isTimed && excused[name] == "" {
			b.Errorf("add %s to calls, or excuse it", name)
		}
	}
}

// printTable prints a row for each call. Its excess is how much faster the CPU time has grown than the answer.
func printTable(onSmall, onLarge []cost) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "CPU ms\tlarge\tratio\tbytes\tlarge\tratio\texcess\t  call")
	for i, call := range calls {
		x, y := onSmall[i], onLarge[i]
		cpu := float64(y.cpu) / float64(x.cpu)
		size := float64(y.bytes) / float64(x.bytes)
		name, _, _ := strings.Cut(strings.ReplaceAll(call.line, "+ console GET", "+"), ` {"`)
		fmt.Fprintf(w, "%.1f\t%.1f\t%.1f\t%d\t%d\t%.1f\t%.1f\t  %s\n",
			1000*x.cpu.Seconds(), 1000*y.cpu.Seconds(), cpu, x.bytes, y.bytes, size, cpu/size, name)
	}
	w.Flush()
}
