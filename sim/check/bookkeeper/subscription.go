package bookkeeper

import "time"

// Subscription keeps the periods of all accounts of one customer: their products, their cap, and the meters of their
// keys. The zero value is a customer without a billing date or accounts.
//
// A billing date holds for every account that has no other of its own. A renewal closes the monthly ones among those,
// and moves only their date.
type Subscription struct {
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

	// End and Charged are those of the running period.
	End     time.Time
	Charged int64
	// Invoices are the closed periods with an amount.
	Invoices []Invoice
	// RenewedAt is the time of its last renewal.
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
	s.forgetRepeatedDates()
	s.monthly = date
	s.longer = date
	s.moveEnds(now)
}

// Renew closes the customer's monthly periods at now, and moves their date.
func (s *Subscription) Renew(now, date time.Time) {
	s.Pass(now)
	s.forgetRepeatedDates()
	s.monthly = date
	for _, p := range s.accounts {
		if p.months == 1 && s.isFollowedBy(p) {
			p.close(now)
			p.RenewedAt = now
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
	p.close(now)
	p.RenewedAt = now
}

func (p *Periods) close(at time.Time) {
	if p.Charged != 0 {
		p.Invoices = append(p.Invoices, Invoice{End: at, Charged: p.Charged})
	}
	p.Charged = 0
}

func (s *Subscription) moveEnds(now time.Time) {
	for _, p := range s.accounts {
		p.End = s.nextBoundary(p, now)
	}
}

// forgetRepeatedDates drops the dates that equal the customer's, because those are no account's own.
func (s *Subscription) forgetRepeatedDates() {
	for _, p := range s.accounts {
		if s.isFollowedBy(p) {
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
	return isSameMonth && p.own.Format(dayAndTime) == date.Format(dayAndTime)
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
