//go:build compat

package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// parseSource parses the non-test files under dirs, grouped by package directory.
func parseSource(t *testing.T, dirs ...string) map[string][]*ast.File {
	packages := map[string][]*ast.File{}
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(root), dir, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
				return err
			}
			tree, err := parser.ParseFile(token.NewFileSet(), path.Join(root, file), nil, parser.SkipObjectResolution)
			packages[path.Dir(file)] = append(packages[path.Dir(file)], tree)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return packages
}

// literals returns the string literals under dirs that match pattern. If the pattern has a capture group, only that
// part is returned.
func literals(t *testing.T, pattern string, dirs ...string) names {
	found := names{}
	wanted := regexp.MustCompile(pattern)
	visit := func(n ast.Node) bool {
		if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
			if m := wanted.FindStringSubmatch(must(strconv.Unquote(l.Value))(t)); m != nil {
				found.add(m[len(m)-1])
			}
		}
		return true
	}
	for _, files := range parseSource(t, dirs...) {
		for _, f := range files {
			ast.Inspect(f, visit)
		}
	}
	return found
}

func findJSONFields(t *testing.T, _ names) names {
	found := names{}
	for pkg, files := range parseSource(t, "cmd", "coordinator", "regional", "sim") {
		addJSONFields(found, pkg, files)
	}
	return found
}
