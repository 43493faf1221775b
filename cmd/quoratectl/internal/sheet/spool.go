package sheet

import (
	"encoding/binary"
	"fmt"
	"iter"
)

const (
	// spoolPage is the size at which a page is sealed, and maxSpool the maximum total size.
	spoolPage = 1 << 20
	maxSpool  = 256 << 20
)

// Spool buffers rows in memory for a second pass, with only a few bytes of overhead per cell.
type Spool struct {
	names   []string
	indexes map[string]uint64 // position of each name in names
	pages   []string
	page    []byte // the page being written
	bytes   int
}

// Add stores a row's line number and cells.
func (s *Spool) Add(row Row) error {
	before := len(s.page)
	s.page = binary.AppendUvarint(s.page, uint64(row.Line))
	s.page = binary.AppendUvarint(s.page, uint64(len(row.Cells)))
	for _, c := range row.Cells {
		for _, n := range []uint64{s.intern(c.Name), uint64(c.kind), uint64(c.flaw), uint64(len(c.text))} {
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
		s.sealPage()
	}
	return nil
}

func (s *Spool) intern(name string) uint64 {
	n, ok := s.indexes[name]
	if ok {
		return n
	}
	if s.indexes == nil {
		s.indexes = map[string]uint64{}
	}
	s.indexes[name] = uint64(len(s.names))
	s.names = append(s.names, name)
	s.bytes += len(name)
	return s.indexes[name]
}

func (s *Spool) sealPage() {
	s.pages = append(s.pages, string(s.page))
	s.page = s.page[:0]
}

// Drain iterates over the rows in order, and releases each page as it goes.
func (s *Spool) Drain() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		s.sealPage()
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
	row := Row{Line: p.uvarint()}
	row.Cells = make([]Cell, p.uvarint())
	for i := range row.Cells {
		c := &row.Cells[i]
		c.Name = s.names[p.uvarint()]
		c.kind = kind(p.uvarint())
		c.flaw = flaw(p.uvarint())
		c.text = p.take(p.uvarint())
	}
	return row
}

// page is the unread remainder of a sealed page.
type page string

func (p *page) uvarint() int {
	n, size := binary.Uvarint([]byte((*p)[:min(len(*p), binary.MaxVarintLen64)]))
	p.take(size)
	return int(n)
}

func (p *page) take(bytes int) string {
	text := (*p)[:bytes]
	*p = (*p)[bytes:]
	return string(text)
}
