package traffic

import (
	"context"
	"errors"
	"io"

	"github.com/cespare/xxhash/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// sieve finds the requests that cannot be denied, so that nobody has to play them. It sees all
// requests twice.
//
// A region has a standing share of every limit, which it can use without asking anybody. A key is quiet
// if it uses at most half of the share in each region, or one request at a time. Then all its requests are
// admitted, whatever the other regions do. All other keys are busy. A request is played if one of its
// keys is busy.
//
// The memory is fixed. Keys that share a cell or a bit only make each other look busier.
type sieve struct {
	set   *rules.Set
	parts map[part]pace
	// used has the time at which each key would have its whole share again (GCRA). There are two rows,
	// and the smaller value is nearer to the truth.
	used [2][1 << 21]quota.Micros
	busy [1 << 20]uint64 // one bit for each busy key
	buf  []byte
}

// part is what a region has of a limit.
type part struct {
	limit  *rules.Limit
	region int
}

// pace is how a key may use a part and still be quiet.
type pace struct {
	each quota.Micros // how long it takes until the token of a request is back, 0 if there is no part
	most quota.Micros // how long it may take until all tokens are back
}

func newSieve(set *rules.Set, regions []string) *sieve {
	s := &sieve{set: set, parts: map[part]pace{}}
	var shares quota.Shares
	for _, r := range regions {
		shares = append(shares, quota.Share{Region: r, Weight: 1})
	}
	for _, rule := range set.Rules() {
		for i := range rule.Limits {
			for region, name := range regions {
				l := &rule.Limits[i]
				s.parts[part{l, region}] = paceOf(l, certainShare(l, name, shares))
			}
		}
	}
	return s
}

// certainShare returns what a region can use of a limit, whatever the others do. Their use counts against a local-first
// rate, so that is an equal part of it.
func certainShare(l *rules.Limit, region string, shares quota.Shares) quota.Capacity {
	divided := l.Limit
	if l.Enforcement == rules.EnforcementLocalFirst {
		divided.Whole = false
		divided.Standing = quota.PPM
	}
	return divided.StandingShare(region, shares)
}

// paceOf returns the pace of half of a share, or of one request if that is more. A window does not
// refill: there, half of the tokens can be used at once, and the others while the window passes.
func paceOf(l *rules.Limit, share quota.Capacity) pace {
	rate, burst := share.Rate, share.Burst/2
	if l.Window > 0 || l.InFixedWindows() {
		burst /= 2
		rate = quota.Rate{Tokens: burst, Per: l.Unit.Period() * quota.Micros(l.Multiplier)}
	}
	if share.Burst < quota.Token || rate.Tokens <= 0 || l.Counter != "" { // the keys of other rules use a counter, too
		return pace{}
	}
	each := quota.Micros(float64(rate.Per)*float64(quota.Token)/float64(rate.Tokens)) + 1
	return pace{each, each * quota.Micros(max(burst/quota.Token, 1))}
}

// see notes a request of the first time.
func (s *sieve) see(at quota.Micros, region int, req enforce.Request) {
	for _, d := range req.Descriptors {
		rule := s.set.Match(req.Domain, d.Entries)
		if rule == nil {
			continue
		}
		key := s.key(rule, req.Domain, d.Entries)
		for i := range rule.Limits {
			if !s.quiet(at, key+uint64(region*rules.MaxLimits+i+1)*0x9e3779b97f4a7c15, s.parts[part{&rule.Limits[i], region}]) {
				word, bit := s.bit(key)
				*word |= bit
			}
		}
	}
}

// quiet counts a request and reports whether the key has been quiet.
func (s *sieve) quiet(at quota.Micros, hash uint64, p pace) bool {
	a, b := &s.used[0][hash%uint64(len(s.used[0]))], &s.used[1][hash>>32%uint64(len(s.used[1]))]
	full := max(min(*a, *b), at) + p.each
	*a, *b = max(*a, full), max(*b, full)
	return p.each > 0 && full-at <= p.most
}

// mayDeny reports whether a request of the second time has a busy key, or a descriptor that a strict domain denies.
func (s *sieve) mayDeny(req enforce.Request) bool {
	for _, d := range req.Descriptors {
		if s.set.Refusal(req.Domain, d.Entries) != nil {
			return true
		}
		if rule := s.set.Match(req.Domain, d.Entries); rule != nil {
			if word, bit := s.bit(s.key(rule, req.Domain, d.Entries)); *word&bit != 0 {
				return true
			}
		}
	}
	return false
}

func (s *sieve) key(rule *rules.Rule, domain string, entries []rules.Entry) uint64 {
	s.buf = appendIdentity(s.buf[:0], rule, domain, entries)
	return xxhash.Sum64(s.buf)
}

func (s *sieve) bit(key uint64) (word *uint64, bit uint64) {
	return &s.busy[key>>6%uint64(len(s.busy))], 1 << (key & 63)
}

// sift shows the sieve all requests of the logs.
func (s *sieve) sift(ctx context.Context, o *Options, shapes *shapes) error {
	logs, err := merge(o, shapes)
	if err != nil {
		return err
	}
	defer logs.close()
	for n := 0; ctx.Err() == nil; n++ {
		r, region, err := logs.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		s.see(r.At, region, shapes.request(r))
		if n%batchSize == 0 {
			o.progress(Progress{Part: logs.part()})
		}
	}
	return ErrEnded
}
