package demo

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live"
)

// CauseSummary counts the wrong denials of one region under one circumstance.
type CauseSummary struct {
	Region       string `json:"region"`
	When         string `json:"when"` // for people
	WrongDenials int64  `json:"wrong_denials"`
}

// aftermath is how long a fault still counts after its end: a region that connects keeps its standing share for two
// seconds, and the others then have to ask for it.
const aftermath = 3 * time.Second

// moment is the state of the demo at one time.
type moment struct {
	at         time.Duration // since the load began
	cut        []string      // the regions that are cut off
	leaderless bool
	crowd      bool
	wrong      map[string]quota.Tokens // the wrong denials so far, by region
	counts     map[string]live.Counts
}

// causes books each wrong denial under what was going on when it happened. It is safe for concurrent use.
type causes struct {
	mu      sync.Mutex
	last    moment
	after   string // the fault that has ended last
	endedAt time.Duration
	emptied map[string]time.Duration // when a region has lost its Redis, until it admits requests again
	booked  map[circumstance]quota.Tokens
}

type circumstance struct{ region, when string }

func newCauses() *causes {
	return &causes{after: "the start", emptied: map[string]time.Duration{}, booked: map[circumstance]quota.Tokens{}}
}

// wiped notes that a region has lost the data of its Redis.
func (c *causes) wiped(at time.Duration, region string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.emptied[region] = at
}

// book takes the wrong denials since the moment before.
func (c *causes) book(m moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last.leaderless && !m.leaderless {
		c.after, c.endedAt = "the election of a new leader", m.at
	}
	for _, region := range c.last.cut {
		if !slices.Contains(m.cut, region) {
			c.after, c.endedAt = region+" was connected again", m.at
		}
	}
	for region, since := range c.emptied {
		// At first its agents admit from their memory.
		if m.at-since >= aftermath && m.counts[region].Admitted > c.last.counts[region].Admitted {
			delete(c.emptied, region)
			c.after, c.endedAt = region+" got a new lease", m.at
		}
	}
	for region, wrong := range m.wrong {
		if more := wrong - c.last.wrong[region]; more > 0 {
			c.booked[circumstance{region, c.when(m, region)}] += more
		}
	}
	c.last = m
}

// when names what keeps the tokens from a region most directly.
func (c *causes) when(m moment, region string) string {
	crowd := ""
	if m.crowd {
		crowd = ", with the crowd in " + tokyo
	}
	_, emptied := c.emptied[region]
	switch {
	case emptied:
		return "after it lost its Redis, until its old lease had surely ended"
	case slices.Contains(m.cut, region):
		return "while it was cut off, and had only its own part"
	case m.leaderless:
		return "while there was no leader to move tokens" + crowd
	case len(m.cut) > 0:
		return "while tokens were kept for " + strings.Join(m.cut, " and ") + ", cut off" + crowd
	case m.at-c.endedAt < aftermath:
		return "just after " + c.after + crowd
	}
	return "while demand moved faster than the tokens" + crowd
}

// summary returns all that is booked, the most first.
func (c *causes) summary() []CauseSummary {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := []CauseSummary{}
	for k, n := range c.booked {
		all = append(all, CauseSummary{Region: k.region, When: k.when, WrongDenials: n.Floor()})
	}
	slices.SortFunc(all, func(a, b CauseSummary) int {
		return cmp.Or(cmp.Compare(b.WrongDenials, a.WrongDenials), cmp.Compare(a.Region, b.Region), cmp.Compare(a.When, b.When))
	})
	return all
}

// follow books ten times a second, and once more when ctx ends.
func (c *causes) follow(ctx context.Context, s *script, track *live.Track, watch *live.Watch) {
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for ctx.Err() == nil {
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
		sight, tally := watch.Sight(), track.Tally()
		m := moment{at: time.Since(s.start), wrong: tally.WrongDenialsIn, counts: tally.Regions}
		m.leaderless = sight.Term > 0 && (!sight.Leading || sight.Term <= s.faults.killedTerm.Load())
		m.crowd = crowded(s.options, m.at)
		for _, r := range s.faults.world.Regions() {
			if r.IsCut() {
				m.cut = append(m.cut, r.Name)
			}
		}
		c.book(m)
	}
}

// whyWrong returns the lines below the number of wrong denials.
func (s Summary) whyWrong() (lines []string) {
	const most = 6
	rest := int64(0)
	for i, c := range s.Causes {
		if i >= most {
			rest += c.WrongDenials
			continue
		}
		lines = append(lines, fmt.Sprintf("%6d in %s, %s", c.WrongDenials, c.Region, c.When))
	}
	if rest > 0 {
		lines = append(lines, fmt.Sprintf("%6d at other times", rest))
	}
	if len(lines) > 0 && s.Pace > 1 {
		lines = append(lines, fmt.Sprintf("This run played the %.0f s story %.2g times as fast. Elections and leases took their usual time.", story.Seconds(), s.Pace))
	}
	return lines
}
