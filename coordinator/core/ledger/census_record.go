package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// A snapshot stores the census state as further records of the journal, after all others: see journal_record.go.

func (c *censusState) records() (all []string) {
	for _, s := range c.shortfalls {
		all = append(all, string(s.appendTo(nil)))
	}
	for _, s := range c.stores {
		all = append(all, string(appendText(s.appendHead(nil), string(s.scan.used))))
	}
	for _, taken := range c.taken {
		all = append(all, taken.encode())
	}
	return all
}

// hash is 0 if the state is empty.
func (c *censusState) hash() int64 {
	var b []byte
	for _, s := range c.shortfalls {
		b = s.appendTo(b)
	}
	for _, s := range c.stores {
		b = appendUints(s.appendHead(b), s.scan.digest)
	}
	for _, taken := range c.taken {
		b = appendUints(b, censusRecord, taken.id)
	}
	if len(b) == 0 {
		return 0
	}
	return int64(digestOfRecord(string(b)))
}

// restore fills an empty state with its records, and returns the others.
func (c *censusState) restore(records []string) (others []string, err error) {
	for i, record := range records {
		d := &decoder{rest: record}
		switch d.uint() {
		case shortfallRecord:
			c.shortfalls = append(c.shortfalls, d.shortfall())
		case storeRecord:
			c.stores = append(c.stores, d.store())
		case censusRecord:
			c.taken = append(c.taken, d.census(digestOfRecord(record)))
		default:
			others = append(others, record)
			continue
		}
		if !d.isDone() {
			return nil, fmt.Errorf("restore record %d of the journal: %w", i, errJournalRecord)
		}
	}
	if len(c.taken)+len(c.shortfalls) > 0 && len(others) == 0 {
		return nil, fmt.Errorf("restore a census without a journal: %w", errJournalRecord)
	}
	return others, nil
}

func (s shortfall) appendTo(b []byte) []byte {
	b = appendText(appendUints(b, shortfallRecord, s.config), s.rule)
	return appendInts(b, int64(s.lasts), int64(s.until))
}

func (d *decoder) shortfall() shortfall {
	return shortfall{config: d.uint(), rule: d.text(), lasts: d.micros(), until: d.micros()}
}

// appendHead appends the record of a store without the keys of its scan.
func (s *store) appendHead(b []byte) []byte {
	b = appendText(appendText(appendUints(b, storeRecord), s.region), s.counters)
	b = appendUints(appendInts(b, int64(s.until)), s.scan.config)
	return appendInts(appendText(b, s.scan.incarnation), int64(s.scan.since))
}

func (d *decoder) store() *store {
	s := &store{region: d.text(), counters: d.text(), until: d.micros()}
	config := d.uint()
	incarnation := d.text()
	since := d.micros()
	used := quota.KeyFilter(d.text())
	if config > 0 {
		s.scan = newScan(config, used, incarnation, since)
	}
	return s
}

func (c *census) encode() string {
	b := appendList(appendUints(nil, censusRecord, c.step), c.scans, func(b []byte, s scanTime) []byte {
		return appendInts(appendText(appendText(b, s.region), s.incarnation), int64(s.since))
	})
	return string(appendText(b, string(c.used)))
}

func (d *decoder) census(id uint64) *census {
	c := &census{id: id, step: d.uint()}
	for range d.length() {
		c.scans = append(c.scans, scanTime{d.text(), d.text(), d.micros()})
	}
	c.used = quota.KeyFilter(d.text())
	return c
}
