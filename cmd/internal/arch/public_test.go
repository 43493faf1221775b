package arch

import (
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

// publicPackages returns a module's importable packages that export something. It parses the files itself, because `go
// list` omits those behind a build tag.
func publicPackages(t *testing.T, module fs.FS) (found []string) {
	t.Helper()
	err := fs.WalkDir(module, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && file != "." && (d.Name() == "internal" || d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") || slices.Contains(found, path.Dir(file)):
			return nil
		}
		text, err := fs.ReadFile(module, file)
		if err != nil {
			return err
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		if err == nil && tree.Name.Name != "main" && ast.FileExports(tree) {
			found = append(found, path.Dir(file))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestNoNewPublicPackage(t *testing.T) {
	for _, name := range publicPackages(t, os.DirFS("../../..")) {
		if !slices.Contains(public, name) {
			t.Errorf("%s is a new public package, and its names would have to stay for ever. Move it to %s, or add it to public.go",
				name, path.Join(path.Dir(name), "internal", path.Base(name)))
		}
	}
}

func TestPublicPackagesAreFound(t *testing.T) {
	have := publicPackages(t, fstest.MapFS{
		"a/a.go":            {Data: []byte("package a; func F() {}")},
		"a/internal/b/b.go": {Data: []byte("package b; func F() {}")},
		"main/main.go":      {Data: []byte("package main; func F() {}")},
		"tagged/tagged.go":  {Data: []byte("//go:build x\n\npackage tagged; const C = 1")},
		"tests/doc.go":      {Data: []byte(`package tests; import _ "embed"; func f() {}`)},
		"tests/a_test.go":   {Data: []byte("package tests; func F() {}")},
	})
	if !slices.Equal(have, []string{"a", "tagged"}) {
		t.Errorf("have %q", have)
	}
}
