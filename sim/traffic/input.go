package traffic

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/sim/traffic/accesslog"
)

// Input is one file with requests that came to a region.
type Input struct {
	Region, File string // "-" for standard input
}

// onlyRegion is the region of files that name none.
const onlyRegion = "region"

var regionName = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)

// ErrInput means that the arguments name no logs.
var ErrInput = errors.New("no access log")

// Inputs returns the files of arguments like eu=eu.log.gz or 'eu=logs/eu*'. Without a region, as in
// access.log, all files belong to the same one.
func Inputs(args []string) (all []Input, err error) {
	for _, arg := range args {
		region, pattern, ok := strings.Cut(arg, "=")
		if !ok || !regionName.MatchString(region) {
			region, pattern = onlyRegion, arg
		}
		files := []string{pattern}
		if _, err := os.Stat(pattern); pattern != "-" && errors.Is(err, fs.ErrNotExist) {
			if files, err = filepath.Glob(pattern); err != nil || len(files) == 0 {
				return nil, fmt.Errorf("%w: there is no file %s", ErrInput, pattern)
			}
		}
		for _, f := range files {
			if info, err := os.Stat(f); err == nil && info.IsDir() {
				return nil, fmt.Errorf("%w: %s is a directory; specify the files in it, for example '%s=%s/*'", ErrInput, f,
					region, strings.TrimSuffix(f, "/"))
			}
			all = append(all, Input{region, f})
		}
	}
	if len(all) == 0 {
		return nil, ErrInput
	}
	return all, nil
}

// regionsOf returns the names of the regions, sorted.
func regionsOf(inputs []Input) (names []string) {
	for _, in := range inputs {
		if !slices.Contains(names, in.Region) {
			names = append(names, in.Region)
		}
	}
	slices.Sort(names)
	return names
}

// source is one log, and its next request.
type source struct {
	Input
	region int
	log    *accesslog.Log
	file   io.Closer
	next   accesslog.Request
}

// merged is all logs as one, in the order of time. Logs of a region can follow each other, or be of
// several gateways at the same time. A log is open only while it is needed.
type merged struct {
	stdin   io.Reader
	done    <-chan struct{} // interrupts the reading
	time    string          // the field with the time, or empty
	dates   accesslog.DateOrder
	proxies *caller.Addresses // nil if none is trusted
	fields  []accesslog.Field
	waiting []*source // sorted by their first request
	open    []*source
	ended   []*source
	size    int64 // of all files in bytes, 0 if one is no regular file
	read    int64
	ahead   []regionRequest // requests that were read, and that Next has still to return
}

// regionRequest is a request and the number of its region.
type regionRequest struct {
	accesslog.Request
	region int
}

// merge finds the first request of each log.
func merge(o *Options, shapes *shapes) (*merged, error) {
	m := &merged{stdin: o.Stdin, done: o.done, time: shapes.time, dates: o.DateOrder, fields: shapes.fields}
	if len(o.TrustedProxies) > 0 {
		proxies, err := caller.NewAddresses(caller.AddressConfig{Trusted: o.TrustedProxies})
		if err != nil {
			return nil, fmt.Errorf("trusted-proxies: %w", err)
		}
		m.proxies = proxies
	}
	regions := regionsOf(o.Inputs)
	sized := true
	for _, in := range o.Inputs {
		s := &source{Input: in, region: slices.Index(regions, in.Region)}
		info, err := os.Stat(in.File)
		regular := in.File != "-" && err == nil && info.Mode().IsRegular()
		if regular {
			m.size += info.Size()
		}
		sized = sized && regular
		switch err := m.start(s); {
		case errors.Is(err, io.EOF):
			m.ended = append(m.ended, s)
			continue
		case err != nil:
			return nil, err
		}
		if regular {
			s.close() // it is opened again when its time has come
			s.log = nil
		}
		m.waiting = append(m.waiting, s)
	}
	if m.read = 0; !sized {
		m.size = 0
	}
	slices.SortStableFunc(m.waiting, func(a, b *source) int { return int(a.next.At - b.next.At) })
	return m, nil
}

// start opens a log and reads its first request.
func (m *merged) start(s *source) (err error) {
	r := m.stdin
	if s.File != "-" {
		f, err := os.Open(s.File)
		if err != nil {
			return fmt.Errorf("read log: %w", err)
		}
		r, s.file = f, f
	}
	r = &interruptible{reader: r, done: m.done}
	if s.log, err = accesslog.New(s.File, counting{r, &m.read}, m.time, m.fields); err != nil {
		s.close()
		return err
	}
	s.log.DateOrder = m.dates
	s.log.Proxies = m.proxies
	return m.advance(s)
}

// advance reads the next request of a log, and closes the log after the last one.
func (m *merged) advance(s *source) (err error) {
	if s.next, err = s.log.Next(); err != nil {
		s.close()
	}
	return err
}

func (s *source) close() {
	if s.file != nil {
		_ = s.file.Close() // it was only read
	}
}

// counting counts the bytes that are read.
type counting struct {
	io.Reader
	n *int64
}

func (c counting) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	*c.n += int64(n)
	return n, err
}

// interruptible is a reader that fails once done is closed, even while it waits for a pipe or a terminal.
type interruptible struct {
	reader io.Reader
	done   <-chan struct{}
	buf    []byte // because an abandoned Read must not write into the caller's memory
}

func (r *interruptible) Read(p []byte) (int, error) {
	select {
	case <-r.done:
		return 0, context.Canceled
	default:
	}
	r.buf = slices.Grow(r.buf[:0], len(p))[:len(p)]
	var n int
	result := make(chan error, 1)
	go func() { // ends with the Read, or with the process
		var err error
		n, err = r.reader.Read(r.buf)
		result <- err
	}()
	select {
	case <-r.done:
		return 0, context.Canceled
	case err := <-result:
		return copy(p, r.buf[:n]), err
	}
}

// first returns the time of the earliest request, 0 if there is none.
func (m *merged) first() quota.Micros {
	if len(m.ahead) > 0 {
		return m.ahead[0].At
	}
	if len(m.waiting) == 0 {
		return 0
	}
	return m.waiting[0].next.At
}

// part returns the part of the logs that was read, 0 if that is unknown.
func (m *merged) part() float64 {
	if m.size == 0 {
		return 0
	}
	return min(float64(m.read)/float64(m.size), 1)
}

// Next returns the next request of all logs and its region, or io.EOF.
func (m *merged) Next() (r accesslog.Request, region int, err error) {
	if len(m.ahead) == 0 {
		return m.readNext()
	}
	next := m.ahead[0]
	m.ahead = m.ahead[1:]
	return next.Request, next.region, nil
}

// readAhead returns the first request that was not read yet, and keeps it for Next.
func (m *merged) readAhead() (r accesslog.Request, region int, err error) {
	r, region, err = m.readNext()
	if err == nil {
		m.ahead = append(m.ahead, regionRequest{r, region})
	}
	return r, region, err
}

// close closes the files that were not read to their end.
func (m *merged) close() {
	for _, s := range m.open {
		s.close()
	}
}

func (m *merged) readNext() (r accesslog.Request, region int, err error) {
	earliest := func() int {
		best := -1
		for i, s := range m.open {
			if best < 0 || s.next.At < m.open[best].next.At {
				best = i
			}
		}
		return best
	}
	i := earliest()
	for len(m.waiting) > 0 && (i < 0 || m.waiting[0].next.At <= m.open[i].next.At) {
		s := m.waiting[0]
		m.waiting = m.waiting[1:]
		if s.log == nil {
			if err := m.start(s); err != nil {
				return r, 0, err
			}
		}
		m.open = append(m.open, s)
		i = earliest()
	}
	if i < 0 {
		return r, 0, io.EOF
	}
	s := m.open[i]
	r = s.next
	switch err := m.advance(s); {
	case errors.Is(err, io.EOF):
		m.open, m.ended = slices.Delete(m.open, i, i+1), append(m.ended, s)
	case err != nil:
		return r, 0, err
	}
	return r, s.region, nil
}

// opened returns the sources whose logs were opened.
func (m *merged) opened() []*source {
	return slices.DeleteFunc(slices.Concat(m.ended, m.open), func(s *source) bool { return s.log == nil })
}

// logs returns all logs that were opened.
func (m *merged) logs() (all []*accesslog.Log) {
	for _, s := range m.opened() {
		all = append(all, s.log)
	}
	return all
}
