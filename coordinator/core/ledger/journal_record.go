package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A snapshot stores the journal as a list of records, and the state hash includes the sum of their digests. Nodes of
// different releases must get the same hash, so never change the encoding of a kind of record. Each record begins with
// its kind.
const (
	stepRecord   = iota + 1
	changeRecord // follows the record of its step
	gapRecord
	windowsRecord
	shortfallRecord // this and the following are in census_record.go
	storeRecord
	censusRecord
)

// recordOverhead is what each record counts towards maxJournalBytes besides its length.
const recordOverhead = 200

var errJournalRecord = errors.New("malformed or out of order")

// count adds a record to the size and the hash if n is 1, and takes it out if n is -1.
func (j *journal) count(record string, n int) {
	j.bytes += n * (len(record) + recordOverhead)
	j.sum += uint64(n) * digestOfRecord(record)
}

func digestOfRecord(record string) uint64 {
	digest := sha256.Sum256([]byte(record))
	return binary.LittleEndian.Uint64(digest[:])
}

// hash is 0 until the journal has begun.
func (j *journal) hash() int64 { return int64(j.sum) }

// setWindows replaces journal.windows, which has a record unless it is empty.
func (j *journal) setWindows(windows map[quota.Micros]quota.Micros) {
	if len(j.windows) > 0 {
		j.count(j.encodeWindows(), -1)
	}
	j.windows = windows
	j.count(j.encodeWindows(), 1)
}

func (j *journal) records() (all []string) {
	for limit, g := range j.gaps {
		all = append(all, g.encode(limit))
	}
	slices.Sort(all)
	if len(j.windows) > 0 {
		all = append(all, j.encodeWindows())
	}
	for _, s := range j.steps {
		all = append(all, s.record)
		for _, c := range s.changes {
			all = append(all, c.record)
		}
	}
	return all
}

// restore fills an empty journal with the result of records. newest is the ledger's newest configuration.
func (j *journal) restore(records []string, newest *Config) error {
	var steps []*step
	for i, record := range records {
		d := &decoder{rest: record}
		switch kind := d.uint(); {
		case kind == stepRecord:
			steps = append(steps, d.step())
			d.require(steps[len(steps)-1].number == steps[0].number+uint64(len(steps)-1))
		case kind == changeRecord && len(steps) > 1:
			s := steps[len(steps)-1]
			s.changes = append(s.changes, d.change(s))
		case kind == gapRecord:
			limit := d.limitName()
			j.widenGap(limit, d.gap())
		case kind == windowsRecord:
			j.setWindows(d.windows())
		default:
			d.require(false)
		}
		if !d.isDone() {
			return fmt.Errorf("restore record %d of the journal: %w", i, errJournalRecord)
		}
	}
	for _, s := range steps {
		j.add(s)
	}
	if j.hasBegun() {
		j.config = newest
		j.roster = j.last().decodeRoster()
	}
	return nil
}

func (s *step) encode() string {
	b := appendUints(make([]byte, 0, 256), stepRecord, s.number, s.version, s.oldest, s.from, uint64(s.scope))
	b = appendInts(b, int64(s.now.clock), int64(s.now.elapsed))
	b = appendUints(b, s.now.term)
	b = appendBool(b, s.used)
	b = appendInts(b, int64(s.lasts))
	b = appendWindows(b, s.windows)
	return string(appendText(b, s.roster))
}

func (d *decoder) step() *step {
	s := &step{number: d.uint(), version: d.uint(), oldest: d.uint(), from: d.uint(), scope: scope(d.uint())}
	s.now = moment{clock: d.micros(), elapsed: d.micros(), term: d.uint()}
	s.used = d.bool()
	s.lasts = d.micros()
	s.windows = d.windows()
	s.roster = d.text()
	return s
}

func (c *change) encode() string {
	b := appendUints(make([]byte, 0, 256), changeRecord, c.edit.number, uint64(c.order))
	b = appendLimitName(b, c.limit)
	b = appendText(b, string(c.keys))
	b = appendText(b, c.rule)
	b = appendOptionalLimit(b, c.was)
	return string(appendInts(b, int64(c.lasts)))
}

// change reads the next change of an edit.
func (d *decoder) change(edit *step) *change {
	d.require(d.uint() == edit.number)
	d.require(d.uint() == uint64(len(edit.changes)))
	return &change{
		limit: d.limitName(), keys: rules.KeySet(d.text()), rule: d.text(), was: d.optionalLimit(), lasts: d.micros(),
	}
}

func (g gap) encode(limit limitName) string {
	b := appendLimitName([]byte{gapRecord}, limit)
	b = appendUints(b, g.version)
	b = appendInts(b, int64(g.at), int64(g.lasts))
	return string(appendBool(b, g.isGuessed))
}

func (d *decoder) gap() gap {
	return gap{version: d.uint(), at: d.micros(), lasts: d.micros(), isGuessed: d.bool()}
}

func (j *journal) encodeWindows() string {
	return string(appendWindows([]byte{windowsRecord}, j.windows))
}

func appendWindows(b []byte, windows map[quota.Micros]quota.Micros) []byte {
	return appendList(b, slices.Sorted(maps.Keys(windows)), func(b []byte, per quota.Micros) []byte {
		return appendInts(b, int64(per), int64(windows[per]))
	})
}

func (d *decoder) windows() map[quota.Micros]quota.Micros {
	windows := map[quota.Micros]quota.Micros{}
	for range d.length() {
		per := d.micros()
		windows[per] = d.micros()
	}
	return windows
}

func appendLimitName(b []byte, n limitName) []byte {
	return appendUints(appendText(appendText(b, n.owner), n.name), uint64(n.filter))
}

func (d *decoder) limitName() limitName { return limitName{d.text(), d.text(), uint16(d.uint())} }

// appendOptionalLimit appends a limit that is nil or leased.
func appendOptionalLimit(b []byte, l *quota.Limit) []byte {
	b = appendBool(b, l != nil)
	if l == nil {
		return b
	}
	return appendLimit(b, *l)
}

func (d *decoder) optionalLimit() *quota.Limit {
	if !d.bool() {
		return nil
	}
	l := &quota.Limit{Weights: map[string]int64{}}
	l.Rate = quota.Rate{Tokens: quota.Tokens(d.int()), Per: d.micros()}
	l.Burst = quota.Tokens(d.int())
	l.Standing = d.int()
	l.Alone = d.int()
	for range d.length() {
		region := d.text()
		l.Weights[region] = d.int()
	}
	l.Window = d.micros()
	return l
}

// appendRoster appends what standing shares depend on, besides the limits.
func appendRoster(b []byte, ro *roster) []byte {
	b = appendUints(b, ro.limits, uint64(len(ro.configs)))
	var weights quota.Shares
	for _, c := range ro.configs {
		reweighs := !slices.Equal(c.Shares, weights)
		b = appendBool(appendUints(b, c.Version), reweighs)
		if reweighs {
			weights = c.Shares
			b = appendList(b, weights, appendShare)
		}
	}
	return appendList(b, ro.regions, func(b []byte, r *Region) []byte {
		b = appendBool(appendText(b, r.Name), r.Late)
		b = appendUints(b, r.Confirmed, r.Offered)
		return appendList(b, r.Earlier, binary.AppendUvarint)
	})
}

// decodeRoster returns the roster after the step. Its configurations have no rules, and its regions no sessions.
func (s *step) decodeRoster() *roster {
	d := &decoder{rest: s.roster}
	ro := &roster{limits: d.uint(), version: quota.StrictVersion}
	var weights quota.Shares
	for range d.length() {
		version := d.uint()
		if d.bool() {
			weights = make(quota.Shares, d.length())
			for i := range weights {
				weights[i] = quota.Share{Region: d.text(), Weight: d.int()}
			}
		}
		ro.configs = append(ro.configs, &Config{Version: version, Shares: weights})
	}
	for range d.length() {
		r := &Region{Name: d.text(), Late: d.bool(), Confirmed: d.uint(), Offered: d.uint()}
		for range d.length() {
			r.Earlier = append(r.Earlier, d.uint())
		}
		ro.regions = append(ro.regions, r)
	}
	return ro
}

// decoder reads what the functions of hash.go append. After an error it returns zeros, so callers check only isDone.
type decoder struct {
	rest   string
	failed bool
}

// isDone reports whether all was read without an error.
func (d *decoder) isDone() bool { return !d.failed && d.rest == "" }

// require fails unless ok, which it returns.
func (d *decoder) require(ok bool) bool {
	if !ok {
		d.failed = true
		d.rest = ""
	}
	return ok
}

func (d *decoder) uint() uint64 {
	n, size := binary.Uvarint([]byte(d.rest[:min(len(d.rest), binary.MaxVarintLen64)]))
	if !d.require(size > 0) {
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

// int undoes the zigzag encoding of binary.AppendVarint.
func (d *decoder) int() int64 {
	n := d.uint()
	return int64(n>>1) ^ -int64(n&1)
}

func (d *decoder) micros() quota.Micros { return quota.Micros(d.int()) }

func (d *decoder) bool() bool {
	n := d.uint()
	return d.require(n <= 1) && n == 1
}

// length reads the length of a text or a list. Each item takes at least a byte, so it rejects a length beyond the rest
// of the input, and a damaged record cannot cause a large allocation.
func (d *decoder) length() int {
	n := d.uint()
	if !d.require(n <= uint64(len(d.rest))) {
		return 0
	}
	return int(n)
}

func (d *decoder) text() string {
	n := d.length()
	text := d.rest[:n]
	d.rest = d.rest[n:]
	return text
}
