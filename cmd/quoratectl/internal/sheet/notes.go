package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
)

// namedLines is how many lines Notes name.
const namedLines = 100

// Notes are what a command says about lines of its file.
type Notes struct {
	first []note
	count int
}

type note struct {
	line int
	text string
}

// Add keeps the notes on the first lines, in whichever order they come.
func (n *Notes) Add(line int, text string) {
	n.count++
	i, _ := slices.BinarySearchFunc(n.first, line+1, func(x note, line int) int { return cmp.Compare(x.line, line) })
	n.first = slices.Insert(n.first, i, note{line, text})
	n.first = n.first[:min(len(n.first), namedLines)]
}

// Len counts all notes, also those that are not kept.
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
