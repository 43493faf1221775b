package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// step is one change of the roster: an edit, or some offers or adoptions.
type step struct {
	number uint64
	now    moment
	used   bool // see splitChange
	// version is the newest configuration after the step, and oldest the oldest one that a region may be using.
	version, oldest uint64
	// from is the oldest configuration that the step moves away from. It advances the rollouts of all later ones.
	from  uint64
	scope scope
	// lasts is the longest inUseFor of all limits, or 0 if the scope is editedKeys.
	lasts   quota.Micros
	windows map[quota.Micros]quota.Micros // see journal.windows
	roster  string                        // see appendRoster
	changes []*change                     // only of an edit

	// journal.add computes the other fields.
	record    string
	rollout   []*step      // the steps that have advanced the changes, beginning with this one
	longest   quota.Micros // of change.lasts
	keepUntil quota.Micros
}

// scope says whose standing shares a step can change.
type scope uint64

const (
	editedKeys  scope = iota // those of the keys whose limits are being rolled out
	firstShares              // all, but it takes away none that a region has used
	allShares                // all, because of new weights or a removed region
)

func newStep(ro *roster, now moment, used bool, windows map[quota.Micros]quota.Micros) *step {
	s := &step{now: now, used: used, version: ro.current().Version, windows: windows}
	s.roster = string(appendRoster(make([]byte, 0, 256), ro))
	s.oldest = s.version
	s.from = s.version
	for _, c := range ro.configs {
		if c.Version > 0 {
			s.oldest = min(s.oldest, c.Version)
		}
	}
	return s
}

// lastAdvance returns when the rollout of an edit last made a step.
func (s *step) lastAdvance() quota.Micros { return s.rollout[len(s.rollout)-1].now.clock }

// compare works out which keys the step from one roster to the next can concern.
func (s *step) compare(was, next *roster) {
	s.from = was.current().Version
	lacksOffer := func(r *Region) bool { return r.Offered < was.current().Version }
	if s.version != s.from && slices.ContainsFunc(was.regions, lacksOffer) {
		s.from-- // that region will skip the previous edit
	}
	if was.limits != next.limits {
		s.from = min(s.from, was.limits)
	}
	if !slices.Equal(was.current().Shares, next.current().Shares) {
		s.scope = firstShares
	}
	for _, r := range was.regions {
		s.compareRegion(r, was, next)
	}
	if s.scope == editedKeys {
		return
	}
	for _, c := range next.configs {
		for _, l := range c.leasedRates {
			s.lasts = max(s.lasts, inUseFor(&l.Limit))
		}
	}
}

// compareRegion is compare for one region of was.
func (s *step) compareRegion(r *Region, was, next *roster) {
	i, stays := next.findRegion(r.Name)
	switch {
	case !stays:
		s.scope = allShares
	case r.hasProgressOf(next.regions[i]):
		return
	case r.Confirmed == 0:
		s.scope = max(s.scope, firstShares)
	}
	for _, c := range was.configs {
		if c.Version == 0 || c.Version != r.Confirmed && !slices.Contains(r.Offers(), c.Version) {
			continue
		}
		s.from = min(s.from, c.Version)
		if !slices.Equal(c.Shares, next.current().Shares) {
			s.scope = allShares
		}
	}
}

func (r *Region) hasProgressOf(other *Region) bool {
	return r.Confirmed == other.Confirmed && r.Offered == other.Offered && r.Late == other.Late
}
