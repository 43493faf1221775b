package compat

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// addJSONFields adds "PACKAGE.OWNER FIELD" for each struct with JSON tags in a package. The owner is the enclosing type
// or function, followed by the path of field names to the struct.
func addJSONFields(found names, pkg string, files []*ast.File) {
	types := map[string]*ast.StructType{}
	owners := map[*ast.StructType]string{}
	var walk func(root ast.Node, owner string)
	walk = func(root ast.Node, owner string) {
		ast.Inspect(root, func(n ast.Node) bool {
			if name, inner := declared(n); inner != nil {
				if s, ok := inner.(*ast.StructType); ok && owner == pkg {
					types[name] = s
				}
				walk(inner, owner+"."+name)
				return false
			}
			if s, ok := n.(*ast.StructType); ok {
				owners[s] = owner
			}
			return true
		})
	}
	for _, f := range files {
		walk(f, pkg)
	}
	for s, owner := range owners {
		if fields, tagged := jsonFields(s, types); tagged {
			for _, field := range fields {
				found.add(owner, field)
			}
		}
	}
}

// declared returns the name and body of a type, function or field declaration, and nil for other nodes.
func declared(n ast.Node) (name string, inner ast.Node) {
	switch n := n.(type) {
	case *ast.TypeSpec:
		return n.Name.Name, n.Type
	case *ast.FuncDecl:
		if n.Body != nil {
			return n.Name.Name, n.Body
		}
	case *ast.Field:
		if len(n.Names) > 0 {
			return n.Names[0].Name, n.Type
		}
	}
	return "", nil
}

// jsonFields returns the names that encoding/json gives the fields of s, with those of embedded
// types of the same package, and whether any has a tag.
func jsonFields(s *ast.StructType, types map[string]*ast.StructType) (fields []string, tagged bool) {
	for _, f := range s.Fields.List {
		var tag string
		if f.Tag != nil {
			all, _ := strconv.Unquote(f.Tag.Value)
			tag = reflect.StructTag(all).Get("json")
		}
		name, _, _ := strings.Cut(tag, ",")
		tagged = tagged || tag != ""
		switch embedded, _ := f.Type.(*ast.Ident); {
		case tag == "-":
		case len(f.Names) == 0 && name != "":
			fields = append(fields, name)
		case len(f.Names) == 0 && embedded != nil && types[embedded.Name] != nil:
			more, _ := jsonFields(types[embedded.Name], types)
			fields = append(fields, more...)
		default:
			for _, id := range f.Names {
				if id.IsExported() {
					fields = append(fields, cmp.Or(name, id.Name))
				}
			}
		}
	}
	return fields, tagged
}

// removedJSONFields returns the released fields that no longer exist. JSON consumers do not see Go names, so a type may
// be renamed or moved as long as some type still has all its fields.
func removedJSONFields(released, have names) []string {
	before := fieldsByOwner(released)
	now := fieldsByOwner(have)
	return slices.DeleteFunc(released.without(have), func(line string) bool {
		owner, _, _ := strings.Cut(line, " ")
		if now[owner] != nil {
			return false
		}
		for _, fields := range now {
			if len(before[owner].without(fields)) == 0 {
				return true
			}
		}
		return false
	})
}

func fieldsByOwner(lines names) map[string]names {
	owners := map[string]names{}
	for line := range lines {
		owner, field, _ := strings.Cut(line, " ")
		if owners[owner] == nil {
			owners[owner] = names{}
		}
		owners[owner].add(field)
	}
	return owners
}

func TestJSONFieldsStayWhateverTheirTypeIsCalled(t *testing.T) {
	fieldsIn := func(src string) names {
		file, err := parser.ParseFile(token.NewFileSet(), "x.go", "package x;"+strings.ReplaceAll(src, "'", "`"), 0)
		if err != nil {
			t.Fatal(err)
		}
		found := names{}
		addJSONFields(found, "x", []*ast.File{file})
		return found
	}
	released := fieldsIn(`type row struct { A int 'json:"a,omitempty"'; B, c int; D int 'json:"-"' }; type plain struct { E int }`)
	if have := released.sorted(); !slices.Equal(have, []string{"x.row B", "x.row a"}) {
		t.Fatalf("have %q", have)
	}
	for _, tt := range []struct {
		reason, src string
		lost        int
	}{
		{"a new field", `type row struct { A int 'json:"a"'; B, C int }`, 0},
		{"another type name", `type line struct { A int 'json:"a"'; B int }`, 0},
		{"a struct in a function", `func f() { _ = struct { A int 'json:"a"'; B int }{} }`, 0},
		{"an embedded type", `type row struct { A int 'json:"a"'; more }; type more struct { B int }`, 0},
		{"another tag", `type row struct { A int 'json:"aa"'; B int }`, 1},
		{"a field that only another type has", `type row struct { A int 'json:"a"' }; type line struct { A int 'json:"a"'; B int }`, 1},
		{"another type name and a field less", `type line struct { A int 'json:"a"' }`, 2},
	} {
		if have := removedJSONFields(released, fieldsIn(tt.src)); len(have) != tt.lost {
			t.Errorf("%s: have %q, want %d lost", tt.reason, have, tt.lost)
		}
	}
}
