package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// storedDataReaders lists the files that may name a cluster version below quota.OldestVersion. They replay stored
// entries, or read snapshots, backups and the rules in them.
var storedDataReaders = []string{
	"coordinator/quota/version.go", "coordinator/migration.go", "coordinator/restore.go",
	"coordinator/upgrade_rules.go",
	"coordinator/core/ledger/*", "coordinator/core/fsm/*", "coordinator/backup/*", "coordinator/rules/*",
	"coordinator/core/budget/*", "coordinator/quota/usage/*",
}

// liveCode lists the exceptions among those: the leader's side of budgets.
var liveCode = []string{"coordinator/core/budget/planner*"}

func TestOnlyStoredDataHasOldVersions(t *testing.T) {
	all := load(t)
	old := oldVersions(t, filepath.Join(all["coordinator/quota"].Dir, "version.go"))
	for _, name := range ours(all) {
		for _, file := range all[name].GoFiles {
			matches := func(pattern string) bool { ok, _ := path.Match(pattern, name+"/"+file); return ok }
			if slices.ContainsFunc(storedDataReaders, matches) && !slices.ContainsFunc(liveCode, matches) {
				continue
			}
			for node := range ast.Preorder(parse(t, filepath.Join(all[name].Dir, file))) {
				if use, ok := node.(*ast.SelectorExpr); ok && slices.Contains(old, use.Sel.Name) && isQuota(use.X) {
					t.Errorf("%s/%s names quota.%s, at which no cluster serves", name, file, use.Sel.Name)
				}
			}
		}
	}
}

// oldVersions returns the names of the constants below quota.OldestVersion, which count from 1.
func oldVersions(t *testing.T, file string) (names []string) {
	for node := range ast.Preorder(parse(t, file)) {
		if constant, ok := node.(*ast.ValueSpec); ok {
			names = append(names, constant.Names[0].Name)
		}
	}
	if names[0] != "FirstVersion" {
		t.Fatalf("%s begins with %s", file, names[0])
	}
	return names[:quota.OldestVersion-1]
}

func isQuota(e ast.Expr) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == "quota"
}

func parse(t *testing.T, file string) *ast.File {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}
