package mutants

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
)

// Compiling a mutant takes longer than finding it. So all mutants that only edit the bodies of functions are compiled
// into one program, a mutant schema. Each edited function begins with a branch for each of its mutants:
//
//	func grow(n int) int {
//		if activeMutant == "shrinks" {
//			return func() int { return n - 1 }()
//		}
//		return n + 1
//	}

// switchVariable is the environment variable that names the active mutant. Without it the program has no bug.
const switchVariable = "QUORATE_ACTIVE_MUTANT"

const switchSource = `package %s

import "os"

var activeMutant = os.Getenv(%q)
`

// schema is the source code with the branches of many mutants.
type schema struct {
	texts   map[string]string // of the files that are edited or new, by their path in the module
	mutants map[string]bool   // the names of those that it has
}

// branch is a statement to insert at an offset of a file.
type branch struct {
	offset int
	text   string
}

// newSchema joins the mutants that fit into a schema, and leaves out the others.
func newSchema(root string, mutants []Mutant) (*schema, error) {
	s := &schema{texts: map[string]string{}, mutants: map[string]bool{}}
	all := map[string][]branch{}
	for _, m := range mutants {
		branches, err := branchesOf(root, m)
		if err != nil {
			return nil, err
		}
		s.mutants[m.Name] = branches != nil
		for file, some := range branches {
			all[file] = append(all[file], some...)
		}
	}
	for file, branches := range all {
		text, err := readSource(root, file)
		if err != nil {
			return nil, err
		}
		source, _ := parseSource(text)
		s.texts[file] = insert(text, branches)
		s.texts[path.Join(path.Dir(file), "active_mutant.go")] = fmt.Sprintf(switchSource, source.pkg, switchVariable)
	}
	return s, nil
}

// branchesOf returns the branches of a mutant by file, or nil if it edits anything but the bodies of Go functions.
func branchesOf(root string, m Mutant) (map[string][]branch, error) {
	texts, err := mutate(root, m)
	if err != nil {
		return nil, err
	}
	branches := map[string][]branch{}
	for file := range texts {
		text, err := readSource(root, file)
		if err != nil {
			return nil, err
		}
		original, isGo := parseSource(text)
		edited, isStillGo := parseSource(texts[file])
		if !isGo || !isStillGo || original.outline != edited.outline {
			return nil, nil
		}
		for i, f := range original.functions {
			if mutated := edited.functions[i]; mutated.body != f.body {
				branches[file] = append(branches[file], branch{f.offset, mutated.asBranch(m.Name)})
			}
		}
	}
	return branches, nil
}

func insert(text string, branches []branch) string {
	slices.SortStableFunc(branches, func(a, b branch) int { return b.offset - a.offset })
	for _, b := range branches {
		text = text[:b.offset] + b.text + text[b.offset:]
	}
	return text
}

// source is a Go file, divided into the bodies of its functions and everything else.
type source struct {
	pkg       string
	outline   string // the text without the bodies
	functions []function
}

type function struct {
	results string
	body    string // without its braces
	offset  int    // of the body in the file
}

func parseSource(text string) (s source, ok bool) {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return source{}, false
	}
	offset := func(p token.Pos) int { return int(p - file.FileStart) }
	s.pkg = file.Name.Name
	end := 0
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Body == nil {
			continue
		}
		begin := offset(f.Body.Lbrace) + 1
		s.outline += text[end:begin]
		end = offset(f.Body.Rbrace)
		results := text[offset(f.Type.Params.End()):offset(f.Type.End())]
		s.functions = append(s.functions, function{results: results, body: text[begin:end], offset: begin})
	}
	s.outline += text[end:]
	return s, true
}

// asBranch returns a statement that runs the function's body and returns, if the mutant is active.
func (f function) asBranch(mutant string) string {
	if f.results == "" {
		return fmt.Sprintf("\nif activeMutant == %q { func() {%s}(); return }\n", mutant, f.body)
	}
	return fmt.Sprintf("\nif activeMutant == %q { return func()%s {%s}() }\n", mutant, f.results, f.body)
}
