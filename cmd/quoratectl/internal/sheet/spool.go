package sheet

import (
	"encoding/binary"
	"fmt"
	"iter"
)

const (
	// spoolPage is the size from which a page takes no more rows, and maxSpool bounds all pages.
	spoolPage = 1 << 20
	maxSpool  = 256 << 20
)

// Spool keeps rows for a second reading, in a few bytes more than their texts have.
type Spool struct {
	names   []string
	numbers map[string]uint64 // the index of each name
	pages   []string
	page    []byte // the last one
	bytes   int
}

// Add keeps the line and the cells of a row.
func (s *Spool) Add(row Row) error {
	before := len(s.page)
	s.page = binary.AppendUvarint(s.page, uint64(row.Line))
	s.page = binary.AppendUvarint(s.page, uint64(len(row.Cells)))
	for _, c := range row.Cells {
		for _, n := range []uint64{s.number(c.Name), uint64(c.kind), uint64(c.flaw), uint64(len(c.text))} {
			s.page = binary.AppendUvarint(s.page, n)
		}
		s.page = append(s.page, c.text...)
	}
	s.bytes += len(s.page) - before
	if s.bytes > maxSpool {
		return fmt.Errorf("line %d: the imported columns exceed %d MiB; split the file", row.Line,
			maxSpool>>20)
	}
	if len(s.page) >= spoolPage {
		s.turn()
	}
	return nil
}

func (s *Spool) number(name string) uint64 {
	n, ok := s.numbers[name]
	if ok {
		return n
	}
	if s.numbers == nil {
		s.numbers = map[string]uint64{}
	}
	s.numbers[name] = uint64(len(s.names))
	s.names = append(s.names, name)
	s.bytes += len(name)
	return s.numbers[name]
}

func (s *Spool) turn() {
	s.pages = append(s.pages, string(s.page))
	s.page = s.page[:0]
}

// Drain returns the rows in their order, and forgets them as it goes.
func (s *Spool) Drain() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		s.turn()
		for i, text := range s.pages {
			s.pages[i] = ""
			for p := page(text); p != ""; {
				if !yield(s.next(&p)) {
					return
				}
			}
		}
	}
}

func (s *Spool) next(p *page) Row {
	row := Row{Line: p.number()}
	row.Cells = make([]Cell, p.number())
	for i := range row.Cells {
		c := &row.Cells[i]
		c.Name = s.names[p.number()]
		c.kind = kind(p.number())
		c.flaw = flaw(p.number())
		c.text = p.take(p.number())
	}
	return row
}

// page is what is left to read of one.
type page string

func (p *page) number() int {
	n, size := binary.Uvarint([]byte((*p)[:min(len(*p), binary.MaxVarintLen64)]))
	p.take(size)
	return int(n)
}

func (p *page) take(bytes int) string {
	text := (*p)[:bytes]
	*p = (*p)[bytes:]
	return string(text)
}
