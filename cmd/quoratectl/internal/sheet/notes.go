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
	// differ is set unless all notes have the same text.
	differ bool
}

type note struct {
	line int
	text string
}

// Add records a note. Notes may arrive in any order, and those with the lowest line numbers are kept.
func (n *Notes) Add(line int, text string) {
	n.count++
	if len(n.first) > 0 && n.first[0].text != text {
		n.differ = true
	}
	i, _ := slices.BinarySearchFunc(n.first, line+1, func(x note, line int) int { return cmp.Compare(x.line, line) })
	n.first = slices.Insert(n.first, i, note{line, text})
	n.first = n.first[:min(len(n.first), maxNotes)]
}

// Len returns the number of notes added, including those that were dropped.
func (n *Notes) Len() int { return n.count }

// Summary is Text, but has only the first note if all say the same, as when a flag is missing.
func (n *Notes) Summary(file string) string {
	if n.differ || n.count < 2 {
		return n.Text(file)
	}
	first := Notes{first: n.first[:1], count: 1}
	return first.Text(file) + fmt.Sprintf("and the same in %d more\n", n.count-1)
}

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
