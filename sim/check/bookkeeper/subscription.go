package bookkeeper

import (
	"slices"
	"time"
)

// Subscription keeps the periods of all accounts of one customer: their products, their cap, and the meters of their
// keys. The zero value is a customer without a billing date or accounts.
//
// A billing date holds for every account that has no other of its own. A renewal closes the monthly ones among those,
// and moves only their date. So does a new date, once a longer period is in use. Dates under a minute apart are one.
type Subscription struct {
	// IsVersion16 selects the rules of that cluster version: a new date moves all periods, dates must be equal to be one,
	// and a renewal closes even a period that has just begun.
	IsVersion16 bool
	// monthly and longer are the dates for periods of one month and of several. They are zero without one.
	monthly, longer time.Time
	accounts        []*Periods
}

// Periods are those of one account.
type Periods struct {
	months int
	// zone is where its periods begin at midnight on the first of a month, while it has no billing date.
	zone *time.Location
	// own is the date that was set for this account alone, or zero.
	own time.Time

	// IsUsed is set once it has had a cost, or has closed a period that is kept.
	IsUsed bool
	// start is that of the running period, if a renewal or the end of another one has begun it.
	start time.Time

	// End and Charged are those of the running period.
	End     time.Time
	Charged int64
	// Invoices are the closed periods with an amount.
	Invoices []Invoice
	// RenewedAt is the time of the last renewal that has closed a period.
	RenewedAt time.Time
}

// Invoice is a closed period.
type Invoice struct {
	End     time.Time
	Charged int64
}

// Open adds an account whose periods last some months.
func (s *Subscription) Open(now time.Time, months int, zone *time.Location) *Periods {
	p := &Periods{months: months, zone: zone}
	p.End = s.nextBoundary(p, now)
	s.accounts = append(s.accounts, p)
	return p
}

// Pass closes the periods that have ended by now.
func (s *Subscription) Pass(now time.Time) {
	for _, p := range s.accounts {
		if !now.Before(p.End) {
			p.close(p.End)
		}
		p.End = s.nextBoundary(p, now)
	}
}

// SetDate gives the customer a billing date, or none if it is zero. Running periods keep their usage.
func (s *Subscription) SetDate(now, date time.Time) {
	s.Pass(now)
	isUsedYear := func(p *Periods) bool { return p.months > 1 && p.IsUsed }
	movesYears := s.IsVersion16 || !slices.ContainsFunc(s.accounts, isUsedYear)
	s.forgetRepeatedDates(movesYears)
	s.monthly = date
	if movesYears {
		s.longer = date
	}
	s.moveEnds(now)
}

// Renew closes the customer's monthly periods at now, and moves their date.
func (s *Subscription) Renew(now, date time.Time) {
	s.Pass(now)
	s.forgetRepeatedDates(false)
	s.monthly = date
	for _, p := range s.accounts {
		if p.months == 1 && s.isFollowedBy(p) {
			s.renew(p, now)
		}
	}
	s.moveEnds(now)
}

// SetOwnDate gives one account a date, or returns it to the customer's if that is zero.
func (s *Subscription) SetOwnDate(p *Periods, now, date time.Time) {
	s.Pass(now)
	p.own = date
	s.moveEnds(now)
}

// RenewAlone closes the period of one account at now, and gives it a date.
func (s *Subscription) RenewAlone(p *Periods, now, date time.Time) {
	s.SetOwnDate(p, now, date)
	s.renew(p, now)
}

// renew closes the running period, unless it has begun in the same second.
func (s *Subscription) renew(p *Periods, now time.Time) {
	if s.IsVersion16 || p.start.Unix() != now.Unix() {
		p.close(now)
		p.RenewedAt = now
	}
}

func (p *Periods) close(at time.Time) {
	if p.Charged != 0 {
		p.Invoices = append(p.Invoices, Invoice{End: at, Charged: p.Charged})
	}
	p.Charged = 0
	p.start = at
}

func (s *Subscription) moveEnds(now time.Time) {
	for _, p := range s.accounts {
		p.End = s.nextBoundary(p, now)
	}
}

// forgetRepeatedDates drops the dates that equal the customer's, because those are no account's own.
func (s *Subscription) forgetRepeatedDates(alsoOfYears bool) {
	for _, p := range s.accounts {
		if s.isFollowedBy(p) && (p.months == 1 || alsoOfYears) {
			p.own = time.Time{}
		}
	}
}

func (s *Subscription) dateFor(p *Periods) time.Time {
	if p.months == 1 {
		return s.monthly
	}
	return s.longer
}

func (s *Subscription) isFollowedBy(p *Periods) bool {
	date := s.dateFor(p)
	if p.own.IsZero() || date.IsZero() {
		return p.own.IsZero()
	}
	const dayAndTime = "02 15:04:05"
	isSameMonth := int(p.own.Month()-date.Month())%p.months == 0
	seconds := 59
	if s.IsVersion16 {
		seconds = 0
	}
	for apart := -seconds; apart <= seconds; apart++ {
		shifted := p.own.Add(time.Duration(apart) * time.Second)
		if shifted.Equal(date) || isSameMonth && shifted.Format(dayAndTime) == date.Format(dayAndTime) {
			return true
		}
	}
	return false
}

// nextBoundary returns the first start of a period after now, by trying one after the other.
func (s *Subscription) nextBoundary(p *Periods, now time.Time) time.Time {
	date := p.own
	if date.IsZero() {
		date = s.dateFor(p)
	}
	if date.IsZero() {
		date = time.Date(now.Year(), time.January, 1, 0, 0, 0, 0, p.zone)
	}
	hour, minute, second := date.Clock()
	for month := date.Month(); ; month += time.Month(p.months) {
		year := now.Year() - 2
		lastDay := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
		start := time.Date(year, month, min(date.Day(), lastDay), hour, minute, second, 0, date.Location())
		if start.After(now) {
			return start
		}
	}
}
