package harness

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var fenced = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")

// Prose returns a Markdown page without its fenced blocks.
func Prose(page string) string { return fenced.ReplaceAllString(page, "") }

// Block is a fenced block of a page.
type Block struct {
	Language, Text string
	Path           string   // of the page
	Line           int      // of its first line
	Notes          []string // the HTML comments on the lines directly above it, which readers do not see
}

// Blocks returns the fenced blocks of a page, which was read from path.
func Blocks(path, page string) (all []Block) {
	for _, m := range fenced.FindAllStringSubmatchIndex(page, -1) {
		all = append(all, Block{
			Language: page[m[2]:m[3]],
			Text:     page[m[4]:m[5]],
			Path:     path,
			Line:     1 + strings.Count(page[:m[4]], "\n"),
			Notes:    notesAtEnd(page[:m[0]]),
		})
	}
	return all
}

var note = regexp.MustCompile(`^<!-- (.+) -->$`)

// notesAtEnd returns the texts of the HTML comments that are the last lines of a text.
func notesAtEnd(text string) (notes []string) {
	for _, line := range slices.Backward(strings.Split(strings.TrimSpace(text), "\n")) {
		m := note.FindStringSubmatch(line)
		if m == nil {
			break
		}
		notes = append(notes, m[1])
	}
	return notes
}

// Shown is a command of a console block, with the output that the page shows.
type Shown struct {
	Command, Want string
	Path          string // of the page
	Line          int
	MayFail       bool     // the block has the note "may fail"
	Varies        []string // the items of the block's notes "varies: ITEM; ITEM", see [Shown.Matches]
}

// Commands returns the commands of a console block. Each begins with `$ `, and continues after a backslash.
func (b Block) Commands(t *testing.T) (all []Shown) {
	t.Helper()
	noted := Shown{Path: b.Path, MayFail: slices.Contains(b.Notes, "may fail")}
	for _, text := range b.Notes {
		if items, ok := strings.CutPrefix(text, "varies: "); ok {
			noted.Varies = append(noted.Varies, strings.Split(items, "; ")...)
		}
	}
	for i, line := range strings.SplitAfter(b.Text, "\n") {
		command, isCommand := strings.CutPrefix(line, "$ ")
		last := len(all) - 1
		switch {
		case isCommand:
			s := noted
			s.Command = strings.TrimSpace(command)
			s.Line = b.Line + i
			all = append(all, s)
		case last >= 0 && strings.HasSuffix(all[last].Command, `\`):
			all[last].Command += "\n" + strings.TrimRight(line, "\n")
		case last >= 0:
			all[last].Want += line
		case line != "":
			t.Fatalf("%s:%d: a console block begins with a command", b.Path, b.Line)
		}
	}
	return all
}
