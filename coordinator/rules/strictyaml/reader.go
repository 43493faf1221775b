// Package strictyaml reads YAML that people write. It reports all mistakes of a file at once, each with
// its line, its column and what to write instead.
//
// The strict mode of the YAML library cannot do that. Its errors have no columns and name Go types. It
// reads 010 as 8, and it does not tell a type that its value is empty.
package strictyaml

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

const (
	// MaxProblems bounds how many problems a Reader collects.
	MaxProblems = 10_000
	// MaxAliased bounds how many more nodes than bytes a file can have through aliases.
	MaxAliased = 100_000
	// maxMerged bounds the nesting of merge keys.
	maxMerged = 32
)

// Reader reads files and collects their problems. If there is one, do not use what was read.
type Reader struct {
	Problems Problems
	// UnknownKey returns the message for a key that a mapping does not have. Default UnknownKey.
	UnknownKey func(name string, known []string) string
	// Name returns how messages call a value. Default Field.String.
	Name func(Field) string

	file string
	// budget is how many nodes may still be visited. Only aliases can use it up, because a file
	// without aliases has fewer nodes than bytes.
	budget int
}

// Documents yields the YAML documents of a file that are not empty.
func (r *Reader) Documents(file, text string) iter.Seq[Field] {
	return func(yield func(Field) bool) {
		r.file, r.budget = file, len(text)+MaxAliased
		if valid := validPrefix(text); len(valid) < len(text) {
			line, col := position(valid)
			r.Report(line, col, "the text is not valid UTF-8 here; save the file as UTF-8")
			return
		}
		for dec := yaml.NewDecoder(strings.NewReader(text)); ; {
			doc, err := decode(dec)
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil {
				r.syntax(err, text)
				return
			}
			// A comment after the last `---` makes an empty document.
			if len(doc.Content) == 1 && doc.Content[0].ShortTag() != "!!null" && !yield(Field{Value: doc.Content[0], r: r}) {
				return
			}
		}
	}
}

// Report adds a problem of the file as a whole. Line and column are 0 if they are not known.
func (r *Reader) Report(line, col int, message string) {
	r.report(Problem{Line: line, Col: col, Message: message})
}

func (r *Reader) report(p Problem) {
	if len(r.Problems) < MaxProblems {
		p.File = r.file
		r.Problems = append(r.Problems, p)
	}
}

// decode reads the next document. It turns a panic of the YAML parser into an error,
// because the text comes from users.
func decode(dec *yaml.Decoder) (doc *yaml.Node, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the YAML parser failed: %v", p)
		}
	}()
	doc = new(yaml.Node)
	return doc, dec.Decode(doc)
}

// syntax reports an error of the YAML parser. The line is a part of the error's text.
func (r *Reader) syntax(err error, text string) {
	msg := strings.TrimPrefix(err.Error(), "yaml: ")
	line, col := 0, 0
	if rest, ok := strings.CutPrefix(msg, "line "); ok {
		if number, text, ok := strings.Cut(rest, ": "); ok {
			if n, err := strconv.Atoi(number); err == nil {
				line, msg = n, text
			}
		}
	}
	if strings.Contains(msg, "cannot start any token") {
		msg += " (YAML is indented with spaces, not tabs)"
	}
	if strings.Contains(msg, "did not find expected <document start>") {
		msg += " (two documents need a `---` line between them)"
	}
	// The parser does not say where the alias is.
	if name, ok := strings.CutPrefix(msg, "unknown anchor '"); ok {
		if name, _, ok := strings.Cut(name, "'"); ok {
			if before, _, found := strings.Cut(text, "*"+name); found {
				line, col = position(before)
			}
		}
	}
	r.Report(line, col, "not valid YAML: "+msg)
}

// position returns line and column of the end of text. Columns count characters.
func position(text string) (line, col int) {
	start := strings.LastIndexByte(text, '\n') + 1
	return strings.Count(text, "\n") + 1, utf8.RuneCountInString(text[start:]) + 1
}

// validPrefix returns the part of text before the first byte that is not UTF-8.
func validPrefix(text string) string {
	for i, r := range text {
		if r == utf8.RuneError {
			if _, size := utf8.DecodeRuneInString(text[i:]); size == 1 {
				return text[:i]
			}
		}
	}
	return text
}

// Expanded returns a copy of a node without anchors and aliases.
func Expanded(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return Expanded(n.Alias)
	}
	plain := *n
	plain.Anchor = ""
	plain.Content = nil
	for _, child := range n.Content {
		plain.Content = append(plain.Content, Expanded(child))
	}
	return &plain
}
