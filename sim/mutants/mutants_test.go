package mutants

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A mutant that no longer matches the code would be hunted in vain, or not at all.
func TestMutantsFitTheCode(t *testing.T) {
	root, err := moduleRoot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for _, m := range All() {
		if names[m.Name] {
			t.Errorf("two mutants are called %s", m.Name)
		}
		names[m.Name] = true
		if m.Breaks == "" || !strings.HasSuffix(m.Breaks, ".") || len(m.Edits) == 0 {
			t.Errorf("%s: needs edits and a sentence on what it breaks", m.Name)
		}
		texts, err := mutate(root, m)
		if err != nil {
			t.Error(err)
			continue
		}
		for file, text := range texts {
			if !strings.HasSuffix(file, ".go") {
				continue
			}
			if _, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution); err != nil {
				t.Errorf("%s: does not parse any more: %v", m.Name, err)
			}
		}
	}
}

func TestTheTestsOfMutantsExist(t *testing.T) {
	for _, m := range All() {
		name, _, _ := strings.Cut(m.Test.Name, "/")
		declares := func(file string) bool {
			text, err := os.ReadFile(file)
			return err == nil && strings.Contains(string(text), "\nfunc "+name+"(")
		}
		files, _ := filepath.Glob(filepath.Join("../..", m.Test.Package, "*_test.go"))
		if name != "" && !slices.ContainsFunc(files, declares) {
			t.Errorf("%s: %s has no %s", m.Name, m.Test.Package, name)
		}
	}
}
