package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"testing"
)

// wallClock lists what turns a time.Time into a reading of the wall clock. A
// difference of two times that were taken with time.Now is monotonic.
var wallClock = []string{"Unix", "UnixMilli", "UnixMicro", "UnixNano", "RFC3339"}

// forPeople are the files that write times for people and their programs, or read when a temporary limit or a block ends.
var forPeople = []string{
	"coordinator/internal/rpc/adminapi/fixedwindow.go", "coordinator/internal/rpc/agentapi/streams.go",
	"coordinator/internal/rpc/clock.go", "coordinator/internal/rpc/adminapi/origin.go",
	"coordinator/internal/rpc/adminapi/limits.go",
	"coordinator/identity/connections.go", // certificates expire by the wall clock
	"coordinator/identity/callercerts/expiry.go", "coordinator/identity/callercerts/report.go",
	"coordinator/identity/callercerts/tracker.go",
	// These make or convert the confirmed time, which no session or lease depends on.
	"coordinator/clock.go", "coordinator/books_webhook.go", "coordinator/internal/billing/customer_renew.go",
	"coordinator/internal/rpc/adminapi/blocks.go", "coordinator/internal/rpc/adminapi/blocks_list.go",
	"coordinator/internal/billing/service.go", "coordinator/internal/billing/customer_message.go",
	"coordinator/internal/billing/usage_periods.go", "coordinator/console/customer_denials.go",
	"coordinator/internal/billing/rate_message.go", "coordinator/console/verdict/reason.go",
	"coordinator/console/verdict/words.go",
	"coordinator/migration.go", "coordinator/internal/billing/customer_warnings.go", "coordinator/rules/anchor.go",
	"coordinator/console/changes.go", "coordinator/console/why.go", "coordinator/internal/webhook/endpoint.go", "coordinator/internal/webhook/sender.go",
}

func wallClocks(t *testing.T, file string, src any) (found []string) {
	t.Helper()
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, file, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && slices.Contains(wallClock, s.Sel.Name) {
			found = append(found, fmt.Sprintf("%s: %s reads or makes a wall clock time", set.Position(n.Pos()), s.Sel.Name))
		}
		return true
	})
	return found
}

// K81: a wall clock that steps on the leader, by an hour in either direction,
// ends no session and gives nothing away twice: nothing of the coordinator reads
// it. (What a step on an agent does is in regional/core/lease/testdata.)
func TestK81TheCoordinatorReadsNoWallClock(t *testing.T) {
	if have := wallClocks(t, "x.go", `package x; import "time"; var a, b = time.Now().UnixNano(), time.Unix(1, 0)`); len(have) != 2 {
		t.Fatalf("the test of the test: have %q", have)
	}
	all := load(t)
	files := 0
	for _, name := range ours(all) {
		if !within(name, "coordinator") {
			continue
		}
		for _, f := range all[name].GoFiles {
			files++
			if slices.Contains(forPeople, name+"/"+f) {
				continue
			}
			for _, problem := range wallClocks(t, filepath.Join(all[name].Dir, f), nil) {
				t.Error(problem)
			}
		}
	}
	if files == 0 {
		t.Error("no files of the coordinator")
	}
}
