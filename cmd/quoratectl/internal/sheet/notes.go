package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
)

// maxNotes is how many notes are kept and printed.
const maxNotes = 100

// Notes collects diagnostics about the lines of an input file.
type Notes struct {
	first []note
	count int
}

type note struct {
	line int
	text string
}

// Add records a note. Notes may arrive in any order, and those with the lowest line numbers are kept.
func (n *Notes) Add(line int, text string) {
	n.count++
	i, _ := slices.BinarySearchFunc(n.first, line+1, func(x note, line int) int { return cmp.Compare(x.line, line) })
	n.first = slices.Insert(n.first, i, note{line, text})
	n.first = n.first[:min(len(n.first), maxNotes)]
}

// Len returns the number of notes added, including those that were dropped.
func (n *Notes) Len() int { return n.count }

// Text returns a line like FILE:3: TEXT for each note.
func (n *Notes) Text(file string) string {
	var b strings.Builder
	for _, note := range n.first {
		fmt.Fprintln(&b, output.Line(fmt.Sprintf("%s:%d: %s", file, note.line, note.text)))
	}
	if more := n.count - len(n.first); more > 0 {
		fmt.Fprintf(&b, "and %d more\n", more)
	}
	return b.String()
}
