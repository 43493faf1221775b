package sheet

import (
	"errors"
	"strings"
)

// quoting is a way to write a quote in a cell.
type quoting uint8

const (
	doubled  quoting = iota // as RFC 4180 has it; a quote inside a cell without quotes is just a quote
	escaped                 // by a backslash, as in MySQL's INTO OUTFILE
	sloppy                  // doubled, but a cell whose quotes do not enclose it within its line is as it stands
	unquoted                // quotes mean nothing
)

var errQuote = errors.New(`a quote is not closed; enclose the cell in quotes, and double those inside it: "5"" disk"`)

// record is the cells of one row.
type record struct {
	texts []string
	// misquoted are the indexes of the cells that begin with a quote that does not enclose them.
	misquoted []int
	// bytes and lines are what it takes of the file, with the end of its last line.
	bytes, lines int
}

// firstLine returns the first line of a text without its end, and how many bytes it has with that.
func firstLine(text string) (line string, bytes int) {
	line, rest, _ := strings.Cut(text, "\n")
	return strings.TrimRight(line, "\r"), len(text) - len(rest)
}

// split returns the first record of a text. ok is false if its quotes are not of this kind.
func split(text, separator string, q quoting) (r record, ok bool) {
	line, end := firstLine(text)
	lineEnd := len(line)
	for at := 0; ; at += len(separator) {
		cell, _, _ := strings.Cut(text[at:lineEnd], separator)
		n := len(cell)
		if q != unquoted && strings.HasPrefix(strings.TrimLeft(cell, " "), `"`) {
			within := text
			if q == sloppy {
				within = text[:lineEnd]
			}
			content, size, closed := unquote(within[at:], separator, q)
			switch {
			case closed:
				cell, n = content, size
			case q != sloppy:
				return record{}, false
			default:
				r.misquoted = append(r.misquoted, len(r.texts))
			}
		}
		r.texts = append(r.texts, cell)
		at += n
		if at > lineEnd { // the cell has gone on in further lines
			rest, bytes := firstLine(text[at:])
			lineEnd, end = at+len(rest), at+bytes
		}
		if at == lineEnd {
			r.bytes = end
			r.lines = 1 + strings.Count(text[:lineEnd], "\n")
			return r, true
		}
	}
}

// unquote returns the content of the quotes with which a text begins, and their size with the spaces around them. ok
// says that they close at the end of a cell.
func unquote(text, separator string, q quoting) (content string, size int, ok bool) {
	special := `"`
	if q == escaped {
		special = `"\`
	}
	var b strings.Builder
	_, rest, _ := strings.Cut(text, `"`)
	for {
		i := strings.IndexAny(rest, special)
		if i < 0 {
			return "", 0, false
		}
		b.WriteString(rest[:i])
		mark, after := rest[i], rest[i+1:]
		protectsNext := after != "" && (mark == '\\' || after[0] == '"')
		if !protectsNext {
			after = strings.TrimLeft(after, " ")
			return b.String(), len(text) - len(after), mark == '"' && beginsWithEnd(after, separator)
		}
		b.WriteByte(after[0])
		rest = after[1:]
	}
}

// beginsWithEnd reports whether a cell ends where a text begins.
func beginsWithEnd(text, separator string) bool {
	bare := strings.TrimLeft(text, "\r")
	return bare == "" || bare[0] == '\n' || strings.HasPrefix(text, separator)
}

// nextRecord returns the first record of a text, in the quoting that gives it the number of cells that the header has.
func nextRecord(text, separator string, cells int) (record, error) {
	fits := func(r record) bool { return len(r.texts) == cells }
	standard, isStandard := split(text, separator, doubled)
	if isStandard && standard.lines == 1 && fits(standard) {
		return standard, nil
	}
	mysql, isMySQL := split(text, separator, escaped)
	if isMySQL && mysql.lines == 1 && fits(mysql) {
		return mysql, nil
	}
	// Databases put no quotes around cells between tabs and bars. There a quote at the start of a cell must not
	// swallow the rows up to the next one.
	asItStands, _ := split(text, separator, sloppy)
	isDump := separator == "\t" || separator == "|"
	if isDump && fits(asItStands) {
		if next, _ := split(text[asItStands.bytes:], separator, unquoted); fits(next) {
			return asItStands, nil
		}
	}
	switch {
	case isStandard && (fits(standard) || !isMySQL):
		return standard, nil
	case isMySQL:
		return mysql, nil
	case isDump || asItStands.hasPairsOfQuotes():
		return asItStands, nil
	}
	return asItStands, errQuote
}

// hasPairsOfQuotes reports whether each misquoted cell closes its quotes, like "Big" One.
func (r record) hasPairsOfQuotes() bool {
	for _, i := range r.misquoted {
		if strings.Count(r.texts[i], `"`) < 2 {
			return false
		}
	}
	return true
}
