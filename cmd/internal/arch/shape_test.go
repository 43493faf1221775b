package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// In the core, a state is a type and not a set of booleans, and a type can be read in one sitting.
const mostBooleans, mostFiles = 5, 4

func TestTheCoreKeepsItsShape(t *testing.T) {
	for _, dir := range []string{"regional/enforce", "regional/agentloop", "coordinator/ledger", "coordinator/planner"} {
		for _, problem := range misshapen(t, os.DirFS("../../.."), dir) {
			t.Error(problem)
		}
	}
}

func TestAMisshapenTypeIsFound(t *testing.T) {
	files := fstest.MapFS{"p/types.go": {Data: []byte(`package p
		type five struct{ a, b, c, d, e bool; n int }
		type six struct{ a, b, c bool; d, e, f bool }
		type Public struct{ A, B, C, D, E, F bool }`)}}
	for i := range mostFiles + 1 {
		text := fmt.Sprintf("package p\nfunc (*Public) m%d() {}\n", i)
		if i > 0 {
			text += fmt.Sprintf("func (five) m%d() {}", i)
		}
		files[fmt.Sprintf("p/%d.go", i)] = &fstest.MapFile{Data: []byte(text)}
	}
	have := misshapen(t, files, "p")
	if len(have) != 2 || !strings.HasPrefix(have[0], "p.Public has methods in 5") || !strings.HasPrefix(have[1], "p.six has 6 booleans") {
		t.Errorf("want Public and six, have %q", have)
	}
}

// misshapen returns a sentence for each type in or below dir that has too many booleans or files.
func misshapen(t *testing.T, files fs.FS, dir string) (problems []string) {
	t.Helper()
	homes := map[string][]string{} // the files with methods of a type
	err := fs.WalkDir(files, dir, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok && !spec.Name.IsExported() && booleans(spec.Type) > mostBooleans {
				problems = append(problems, fmt.Sprintf("%s.%s has %d booleans: give its states a type", path.Dir(name), spec.Name, booleans(spec.Type)))
			}
			if method, ok := node.(*ast.FuncDecl); ok && method.Recv != nil {
				of := path.Dir(name) + "." + receiver(method)
				homes[of] = slices.Compact(append(homes[of], path.Base(name)))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for of, names := range homes {
		if len(names) > mostFiles {
			problems = append(problems, fmt.Sprintf("%s has methods in %d files %v: give a part of it a type of its own", of, len(names), names))
		}
	}
	slices.Sort(problems)
	return problems
}

// booleans counts the fields of type bool in a struct, and in the unnamed structs within it.
func booleans(of ast.Expr) (n int) {
	if s, ok := of.(*ast.StructType); ok {
		for _, field := range s.Fields.List {
			if name, ok := field.Type.(*ast.Ident); ok && name.Name == "bool" {
				n += len(field.Names)
			}
			n += booleans(field.Type)
		}
	}
	return n
}

// receiver returns the name of a method's type.
func receiver(method *ast.FuncDecl) string {
	for node := range ast.Preorder(method.Recv.List[0].Type) {
		if name, ok := node.(*ast.Ident); ok {
			return name.Name
		}
	}
	return ""
}
