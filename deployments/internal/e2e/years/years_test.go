//go:build years && linux && amd64

// Package years runs the production commands and redis-server through months and years, with clocks that the test
// moves, and compares what they admit and export with independent books. The machine's own clock never changes.
//
//	make test-years                                         the end of one month
//	make test-years YEARS='-run TestYears'                  26 months with all incidents, as in make long
//	make test-years YEARS='-run TestIncident/clock_glitch'  one incident
//
// Skipping time is not quite like living through it:
//
//   - Sessions end and the coordinators may hold an election, so travel waits until the cluster has recovered.
//   - Regions look silent, so the leader resends hints. That can hide a fault, so live through the moment under test.
//   - Skipped periods without usage merge into one, and a period that ends within a step has away_at_end.
//   - The ledger's clock advances by at most a minute, so strict rate limits do not refill.
package years

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var (
	months   = flag.Int("months", 26, "how long TestYears lasts")
	firstDay = flag.String("start", "2027-01-10", "the first day of TestYears and TestIncident")
	seed     = flag.Uint64("seed", 1, "the seed of what customers spend")
)

// incidents happen one after another in TestYears. Each uses a domain of its own, and may move the clock forward.
var incidents = []struct {
	name string
	run  func(*seller)
}{
	{"outage", outageAcrossPeriods},
	{"clock_glitch", clockGlitch},
	{"leftovers", leftovers},
	{"retry_after", retryAfterAtMidnight},
	{"downtime", downtime},
	{"absent_region", absentRegion},
	{"certificate", expiringCertificate},
}

// businessHour is far from the boundaries of all calendars, so that a slow visit stays within one period.
const businessHour = 9 * time.Hour

func morningOf(t *testing.T, date string) time.Time {
	at, err := time.Parse(time.DateOnly, date)
	harness.Must(t, err)
	return at.Add(businessHour)
}

func TestAMonthEnds(t *testing.T) {
	s := startSeller(t, morningOf(t, "2028-02-28"))
	s.tradeUntil(morningOf(t, "2028-03-01"))
}

func TestYears(t *testing.T) {
	start := morningOf(t, *firstDay)
	s := startSeller(t, start)
	for i, incident := range incidents {
		s.tradeUntil(start.AddDate(0, 1+i**months/len(incidents), 7))
		t.Log(incident.name)
		incident.run(s)
		s.trade()
	}
	s.tradeUntil(start.AddDate(0, *months, 0))
}

func TestIncident(t *testing.T) {
	for _, incident := range incidents {
		t.Run(incident.name, func(t *testing.T) {
			t.Parallel()
			s := startSeller(t, morningOf(t, *firstDay))
			incident.run(s)
			s.trade()
		})
	}
}

// tradeUntil stops on the days on which periods or UTC offsets change. Each month ends in real time.
func (s *seller) tradeUntil(end time.Time) {
	for at := s.tomorrow(); !at.After(end); at = at.Add(day) {
		switch {
		case at.Day() == 1:
			midnight := at.Truncate(day)
			s.travel(midnight.Add(-10 * time.Second))
			s.liveUntil(midnight)
		case at.Day() == 15:
			s.travel(at)
			s.stopAgent("us") // a deployment; the other agents run for months
			s.startAgents("us")
		case slices.Contains([]int{29, 31}, at.Day()), at.Add(day).Day() == 1, isNearClockChange(at):
			s.travel(at)
		default:
			continue
		}
		s.trade()
	}
}
