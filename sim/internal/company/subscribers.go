package company

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check/bookkeeper"
	"github.com/quorate/quorate/sim/internal/draw"
)

// subscriber is an organisation with two products, a yearly budget, a spending cap, and a meter for each API key. Their
// rules are never edited. After each log entry, their periods are compared with the book-keeper's.
type subscriber struct {
	name     string
	books    bookkeeper.Subscription
	accounts []*subscribed
	// isAbandoned is set once a restore, or an edit that strands accounts, has ended the checks.
	isAbandoned bool
}

// subscribed is one account of a subscriber.
type subscribed struct {
	key    quota.Key
	months int
	zone   string
	// costs and refunds are the sums of its entries above and below 0.
	costs, refunds quota.Tokens
	// periods is nil until the books have a time.
	periods *bookkeeper.Periods
}

// The first accounts of a subscriber. The meters follow them.
const (
	mainProduct = iota
	secondProduct
	yearlyBudget
	spendingCap
)

const (
	apiKeys = 3
	// meterZone differs from the zone of the products, which the meters must take over with a billing date.
	meterZone = "Asia/Kolkata"
)

// subscriberRules returns the descriptor of the subscribers as YAML. Their cap is always strict.
func (rs ruleSet) subscriberRules() string {
	const limit = "{name: %s, unit: %s, requests_per_unit: %d, quota: {algorithm: fixed_window%s}}"
	tokens := fmt.Sprintf(limit, "tokens", "month", 300, ", overage: true"+rs.enforcement())
	messages := fmt.Sprintf(limit, "messages", "month", 600, rs.enforcement())
	yearly := fmt.Sprintf(limit, "yearly", "year", 50_000, rs.enforcement())
	const capRule = "{key: cap, value: total, rate_limit: {unit: month, requests_per_unit: 500, " +
		"quota: {algorithm: fixed_window, enforcement: strict}}}"
	const meters = "{key: api_key, rate_limit: {unit: month, quota: {meter: true, time_zone: " + meterZone + "}}}"
	return fmt.Sprintf("{key: org, rate_limits: [%s, %s, %s], descriptors: [%s, %s]}",
		tokens, messages, yearly, capRule, meters)
}

func (c *Company) signUpSubscribers() {
	for _, name := range []string{"sam", "sue"} {
		org := quota.Key("firm|org=" + name)
		s := &subscriber{name: name, accounts: []*subscribed{
			mainProduct:   {key: org + "#tokens", months: 1, zone: "UTC"},
			secondProduct: {key: org + "#messages", months: 1, zone: "UTC"},
			yearlyBudget:  {key: org + "#yearly", months: 12, zone: "UTC"},
			spendingCap:   {key: org + "|cap=total", months: 1, zone: "UTC"},
		}}
		for i := range apiKeys {
			meter := &subscribed{key: org + quota.Key(fmt.Sprint("|api_key=k", i)), months: 1, zone: meterZone}
			s.accounts = append(s.accounts, meter)
		}
		c.subscribers = append(c.subscribers, s)
	}
}

// startSubscribers starts the activities of draw.Subscribers.
func (c *Company) startSubscribers() {
	c.clock.Often(quota.Second/2, c.serveSubscriber)
	every((*Company).changeSubscription, 2, 5)(c)
}

func (c *Company) serveSubscriber() {
	org := rules.Entry{Key: "org", Value: draw.OneOf(c.rand, c.subscribers...).name}
	req := enforce.Request{Domain: "firm", Hits: 1 + c.rand.Uint32N(20), Descriptors: []enforce.Descriptor{
		{Entries: []rules.Entry{org}},
		{Entries: []rules.Entry{org, {Key: "cap", Value: "total"}}},
		{Entries: []rules.Entry{org, {Key: "api_key", Value: fmt.Sprint("k", c.rand.IntN(apiKeys))}}},
	}}
	draw.OneOf(c.rand, c.regions...).AnyAgent(c.rand).Check(req, func(Reply) {})
}

// changeSubscription sets, removes or renews the date of a subscriber, or of one of their budgets. It draws from few
// dates, so that a budget often repeats its customer's.
func (c *Company) changeSubscription() {
	s := draw.OneOf(c.rand, c.subscribers...)
	account := draw.OneOf(c.rand, mainProduct, mainProduct, mainProduct, secondProduct, yearlyBudget, spendingCap)
	change := budget.Change{Key: s.accounts[account].key, OwnAnchor: account == secondProduct || account == yearlyBudget}
	change.Anchor = new(draw.OneOf[rules.Date](c.rand, 0, 20260117, 20260317, 20260131))
	if c.rand.IntN(2) == 0 {
		now := unixTime(c.clock.Wall())
		c.orders++
		change.Renewal = fmt.Sprint("renewal-", c.orders)
		change.Anchor = new(rules.DateOf(now))
		change.AnchorTime = rules.TimeOfDayOf(now)
	}
	c.amend(change)
}

func unixTime(at quota.Micros) time.Time { return time.UnixMicro(int64(at)).UTC() }

// isChecked opens a subscriber's accounts with the book-keeper, and reports whether they are still checked.
func (c *Company) isChecked(s *subscriber) bool {
	if c.wasStranded {
		s.isAbandoned = true
	}
	if s.isAbandoned || c.books().Now() == 0 {
		return false
	}
	s.books.IsVersion16 = !c.followsCommands()
	for _, a := range s.accounts {
		if a.periods == nil {
			a.periods = s.books.Open(unixTime(c.books().Now()), a.months, c.audit.zone(a.zone))
		}
	}
	return true
}

// noteSubscription tells the book-keeper of a committed change, if it is a subscriber's.
func (c *Company) noteSubscription(change *budget.Change) {
	for _, s := range c.subscribers {
		i := slices.IndexFunc(s.accounts, func(a *subscribed) bool { return a.key == change.Key })
		if i < 0 {
			continue
		}
		if !c.isChecked(s) {
			s.isAbandoned = true
			return
		}
		now := unixTime(c.books().Now())
		year := s.accounts[yearlyBudget]
		year.periods.IsUsed = year.costs > year.refunds || len(c.books().Usage(year.key).Customer.Closed) > 0
		if !year.periods.IsUsed && year.costs > 0 { // a refund may still wait for another cost
			s.isAbandoned = true
			return
		}
		date := dateOf(rules.Anchor{Date: *change.Anchor, Time: change.AnchorTime})
		switch renews := change.Renewal != ""; {
		case i == mainProduct && renews:
			c.report.Count("joint renewals that are checked")
			s.books.Renew(now, date)
		case i == mainProduct:
			s.books.SetDate(now, date)
		case renews:
			s.books.RenewAlone(s.accounts[i].periods, now, date)
		default:
			s.books.SetOwnDate(s.accounts[i].periods, now, date)
		}
	}
}

// noteSubscribedCost adds a booked amount to its account, if that is a subscriber's.
func (c *Company) noteSubscribedCost(key quota.Key, net quota.Tokens) {
	for _, s := range c.subscribers {
		if i := slices.IndexFunc(s.accounts, func(a *subscribed) bool { return a.key == key }); i >= 0 {
			s.accounts[i].costs += max(0, net)
			s.accounts[i].refunds -= min(0, net)
		}
	}
}

// dateOf returns an anchor as a wall-clock time in UTC. It is zero if the anchor is unset.
func dateOf(a rules.Anchor) time.Time {
	date, _ := time.Parse(either(a.Time != 0, "2006-01-02T15:04:05", time.DateOnly), a.String())
	return date
}

// checkSubscribers checks when each period of a subscriber ends, and which ones a renewal has just closed.
func (c *Company) checkSubscribers(books *budget.Books) {
	now := unixTime(books.Now())
	for _, s := range c.subscribers {
		if !c.isChecked(s) {
			continue
		}
		s.books.Pass(now)
		for _, a := range s.accounts {
			if u := books.Usage(a.key); hasWindow(books, u) {
				c.checkSubscribed(a, u, now)
			}
		}
	}
}

func (c *Company) checkSubscribed(a *subscribed, u budget.Usage, now time.Time) {
	endsNow := func(p budget.Period) bool { return unixTime(p.End).Equal(now) }
	mayBeBoundary := now.Nanosecond() == 0
	isRenewed := a.periods.RenewedAt.Equal(now)
	switch start, end := unixTime(u.Window.Start), unixTime(u.Window.End); {
	case !end.Equal(a.periods.End):
		c.report.Violate("Tile", "the period of %s ends at %v, but its billing date says %v", a.key, end, a.periods.End)
	case isRenewed && start.Before(now) && u.Period().Charged != 0:
		c.report.Violate("Tile", "%s is renewed at %v, but its period has run since %v", a.key, now, start)
	case !isRenewed && !mayBeBoundary && slices.ContainsFunc(u.Customer.Closed, endsNow):
		c.report.Violate("Tile", "a period of %s has closed at %v, but it was not renewed", a.key, now)
	}
}

// hasWindow reports whether the leader has posted the present window of an account's calendar.
func hasWindow(books *budget.Books, u budget.Usage) bool {
	return slices.ContainsFunc(books.Windows(), func(w budget.Window) bool {
		return u.Counted != nil && w.Calendar == u.Counted.Calendar() && w.End > books.Now()
	})
}
