package sheet

import (
	"errors"
	"strings"
)

// quoting is a CSV dialect's way of escaping quotes.
type quoting uint8

const (
	doubled  quoting = iota // RFC 4180; a quote inside an unquoted cell is literal
	escaped                 // with a backslash, as in MySQL's INTO OUTFILE
	lenient                 // like doubled, but a cell that is not properly quoted within its line is literal
	unquoted                // quotes are ordinary characters
)

var errQuote = errors.New(`a quote is not closed; enclose the cell in quotes, and double those inside it: "5"" disk"`)

// record holds the raw fields of one row.
type record struct {
	texts []string
	// misquoted are the indexes of the cells that begin with a quote that does not enclose them.
	misquoted []int
	// bytes and lines are the record's size in the file, including the final line ending.
	bytes, lines int
}

// firstLine returns the first line of text without its line ending, and its length including the ending.
func firstLine(text string) (line string, bytes int) {
	line, rest, _ := strings.Cut(text, "\n")
	return strings.TrimRight(line, "\r"), len(text) - len(rest)
}

// split parses the first record of text. ok is false if it is not valid in the given quoting.
func split(text, separator string, q quoting) (r record, ok bool) {
	line, end := firstLine(text)
	lineEnd := len(line)
	for at := 0; ; at += len(separator) {
		cell, _, _ := strings.Cut(text[at:lineEnd], separator)
		n := len(cell)
		if q != unquoted && strings.HasPrefix(strings.TrimLeft(cell, " "), `"`) {
			within := text
			if q == lenient {
				within = text[:lineEnd]
			}
			content, size, closed := unquote(within[at:], separator, q)
			switch {
			case closed:
				cell = content
				n = size
			case q != lenient:
				return record{}, false
			default:
				r.misquoted = append(r.misquoted, len(r.texts))
			}
		}
		r.texts = append(r.texts, cell)
		at += n
		if at > lineEnd { // the cell spans several lines
			rest, bytes := firstLine(text[at:])
			lineEnd = at + len(rest)
			end = at + bytes
		}
		if at == lineEnd {
			r.bytes = end
			r.lines = 1 + strings.Count(text[:lineEnd], "\n")
			return r, true
		}
	}
}

// unquote parses the quoted cell at the start of text. size includes the quotes and surrounding spaces. ok is false
// unless the closing quote ends the cell.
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
		mark := rest[i]
		after := rest[i+1:]
		escapesNext := after != "" && (mark == '\\' || after[0] == '"')
		if !escapesNext {
			after = strings.TrimLeft(after, " ")
			return b.String(), len(text) - len(after), mark == '"' && atCellEnd(after, separator)
		}
		b.WriteByte(after[0])
		rest = after[1:]
	}
}

// atCellEnd reports whether text is empty, or starts with a separator or a line ending.
func atCellEnd(text, separator string) bool {
	bare := strings.TrimLeft(text, "\r")
	return bare == "" || bare[0] == '\n' || strings.HasPrefix(text, separator)
}

// nextRecord parses the first record of text, choosing the quoting that yields as many cells as the header has.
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
	// Databases do not quote tab- or pipe-separated cells, so a leading quote there must not swallow all rows up to the
	// next quote.
	literal, _ := split(text, separator, lenient)
	isDump := separator == "\t" || separator == "|"
	if isDump && fits(literal) {
		if next, _ := split(text[literal.bytes:], separator, unquoted); fits(next) {
			return literal, nil
		}
	}
	switch {
	case isStandard && (fits(standard) || !isMySQL):
		return standard, nil
	case isMySQL:
		return mysql, nil
	case isDump || literal.hasPairsOfQuotes():
		return literal, nil
	}
	return literal, errQuote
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
