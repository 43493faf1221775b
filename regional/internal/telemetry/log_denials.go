package telemetry

import (
	"hash/maphash"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// denialLog logs why requests are denied: the rule, and whose tokens are used up. It writes a given number of lines
// a second on average, and counts the denials in between. The first denial of a descriptor in each minute comes
// first, so that one busy client does not hide the others.
type denialLog struct {
	log   *slog.Logger
	every time.Duration
	seed  maphash.Seed

	mu      sync.Mutex
	free    time.Time       // when the lines so far are paid for
	minute  time.Time       // the begin of logged
	logged  map[uint64]bool // descriptors that had a line in this minute, as hashes
	skipped int
}

// firstLines is how many lines can come at once if each is the first of its descriptor.
const firstLines = 10

// newDenialLog returns nil when no lines are wanted.
func newDenialLog(log *slog.Logger, linesPerSecond int) *denialLog {
	if linesPerSecond <= 0 {
		return nil
	}
	every := time.Second / time.Duration(linesPerSecond)
	return &denialLog{log: log, every: every, seed: maphash.MakeSeed(), logged: map[uint64]bool{}}
}

// sample reports whether to write a line about a descriptor now, and how many denials had none since the last line.
func (l *denialLog) sample(now time.Time, descriptor uint64) (skipped int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.minute) >= time.Minute {
		l.minute = now
		clear(l.logged)
	}
	early := time.Duration(0)
	if !l.logged[descriptor] {
		early = (firstLines - 1) * l.every
	}
	if l.free.Sub(now) > early {
		l.skipped++
		return 0, false
	}
	if l.free.Before(now) {
		l.free = now
	}
	l.free = l.free.Add(l.every)
	l.logged[descriptor] = true
	skipped, l.skipped = l.skipped, 0
	return skipped, true
}

// hash returns a number for a descriptor and its rule.
func (l *denialLog) hash(rule string, entries []rules.Entry) uint64 {
	var h maphash.Hash
	h.SetSeed(l.seed)
	_, _ = h.WriteString(rule)
	for _, e := range entries {
		_ = h.WriteByte(0)
		_, _ = h.WriteString(e.Value)
	}
	return h.Sum64()
}

// saw notes that descriptor i of req was denied, or that a shadow rule would have denied it. The
// reason is in status i of d. The line has the keys of the entries. It has their values only if the
// rule says so, because they come from the client and may be secrets.
func (l *denialLog) saw(now time.Time, req *enforce.Request, i int, d *enforce.Decision) {
	s, entries := &d.Statuses[i], req.Descriptors[i].Entries
	more, ok := l.sample(now, l.hash(s.Rule.ID, entries))
	if !ok {
		return
	}
	texts := make([]string, len(entries))
	for i, e := range entries {
		if texts[i] = e.Key; s.Rule.DenialLogValues {
			texts[i] += "=" + shortened(s.Rule.Shown(i, e.Value), maxLogged)
		}
	}
	decision := "over"
	if s.Shadowed {
		decision = "shadow"
	}
	args := []any{
		"rule", s.Rule.ID, "decision", decision, "request_denied", d.Over, "reason", string(s.Reason), "descriptor", texts,
	}
	if s.Source != "" {
		args = append(args, "source", string(s.Source))
	}
	if scope := s.Reason.Scope(); scope != "" {
		args = append(args, "scope", scope)
	}
	if s.Limit != nil && s.Limit.Name != "" {
		args = append(args, "limit", s.Limit.Name)
	}
	if s.Retry > 0 {
		args = append(args, "retry_after", s.Retry.String())
	}
	l.log.Info("denied", append(args, "more_since_last_line", more)...)
}

// maxLogged is how many bytes of one value are logged.
const maxLogged = 128

// shortened cuts text after limit bytes and makes it valid UTF-8.
func shortened(text string, limit int) string {
	if len(text) > limit {
		text = text[:limit] + "…"
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}
