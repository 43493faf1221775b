package mutants

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
)

const calculator = `package main

import "os"

const first = 2

func grow(n int) (sum int) {
	sum, one := n, 1
	sum += one
	return
}

func main() { os.Stdout.Write([]byte{byte('0' + grow(first))}) }
`

func TestASchemaHasOneBugAtATime(t *testing.T) {
	h := &Hunt{root: t.TempDir(), dir: t.TempDir()}
	for file, text := range map[string]string{"go.mod": "module calculator\n", "main.go": calculator} {
		if err := os.WriteFile(filepath.Join(h.root, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err := newSchema(h.root, []Mutant{
		{Name: "shrinks", Edits: []Edit{{"main.go", "+=", "-="}}},
		{Name: "two-functions", Edits: []Edit{{"main.go", "n, 1", "n, 2"}, {"main.go", "grow(first)", "grow(5)"}}},
		{Name: "constant", Edits: []Edit{{"main.go", "+=", "-="}, {"main.go", "first = 2", "first = 9"}}},
		{Name: "not-go", Edits: []Edit{{"go.mod", "calculator", "other"}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	fits := map[string]bool{"shrinks": true, "two-functions": true, "constant": false, "not-go": false}
	if !maps.Equal(s.mutants, fits) {
		t.Errorf("have %v, want %v", s.mutants, fits)
	}
	edits, err := overlay(h.root, h.dir, s.texts)
	if err != nil {
		t.Fatal(err)
	}
	built, err := h.build(t.Context(), "calculator", ".", edits)
	if err != nil {
		t.Fatal(err)
	}
	for mutant, want := range map[string]string{"": "3", "shrinks": "1", "two-functions": "7", "constant": "3"} {
		have, err := program{built.path, mutant}.run(t.Context(), h.root)
		if err != nil || string(have) != want {
			t.Errorf("with %q: have %q, %v, want %q", mutant, have, err, want)
		}
	}
}
