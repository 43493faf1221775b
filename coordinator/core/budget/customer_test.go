package budget

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// sell plays the commands of TestStories that are about records.
func (p *play) sell(verb string, args []string) bool {
	w, c := p.w, Change{}
	if slices.Contains([]string{"set", "topup", "rm", "periods", "renew", "bring"}, verb) {
		c.Key = w.check(0, customer(args[0])...).Key
	}
	switch verb {
	case "set":
		limit := max(usage.None, tokens(p.number(args[1])))
		if c.Limit = &limit; len(args) > 2 {
			date, clock, timed := strings.Cut(args[2], "T")
			c.Anchor = new(rules.Date(p.number(strings.ReplaceAll(date, "-", ""))))
			if at, _ := time.Parse(time.TimeOnly, clock); timed {
				c.AnchorTime = rules.TimeOfDayOf(at)
			}
		}
	case "renew":
		now := time.UnixMicro(int64(began + w.now)).UTC()
		c.Renewal = args[1]
		if len(args) > 2 {
			c.Limit = new(tokens(p.number(args[2])))
		}
		c.Anchor = new(rules.DateOf(now))
		c.AnchorTime = rules.TimeOfDayOf(now)
	case "bring":
		c.Brought = Brought{Balance: tokens(p.number(args[1])), Used: tokens(p.number(args[2]))}
	case "topup":
		c.TopUp, c.ID = tokens(p.number(args[1])), args[2]
	case "rm":
		c.Remove = true
	case "periods":
		u := w.books.Usage(c.Key)
		for _, period := range append(u.Customer.clone().Closed, u.Period()) {
			p.Say("%s", strings.Join(append([]string{describe(period)}, w.books.AbsentAt(period.End)...), "; absent: "))
			for _, x := range u.Customer.CorrectionsIn(period) {
				p.Say("  corrects %s by %s, %s to the balance", dateOf(x.Of.Start), x.Refunded, x.ToBalance)
			}
		}
		if u.Customer.Balance != 0 && w.books.cfg.Cluster >= quota.InvoiceVersion {
			p.Say("balance %s", u.Customer.Balance)
		}
		return true
	case "events":
		for _, e := range w.books.Queue().After(p.cursor) {
			what := map[bool]string{true: "ended", false: fmt.Sprint(e.Percent, "%")}[e.Percent == 0]
			if e.Needed > 0 {
				what = "refused " + e.Needed.String()
			}
			p.Say("%s %s: %s, balance %s", e.Key, what, describe(e.Period), e.Balance)
			p.cursor = e.ID
		}
		return true
	default:
		return false
	}
	if err := w.amend(c); err != nil {
		p.Say("%v", err)
	}
	return true
}

func describe(p Period) string {
	text := fmt.Sprintf("%s of %s, %s paid", p.Charged, p.Limit, p.Paid)
	if p.Unplaced != 0 {
		text += fmt.Sprintf(", %s unplaced", p.Unplaced)
	}
	if p.Shortened {
		text += ", shortened"
	}
	if p.IsZero() {
		return text
	}
	return dateOf(p.Start) + " to " + dateOf(p.End) + ": " + text
}

func dateOf(at quota.Micros) string {
	if at == 0 {
		return "no end"
	}
	return strings.TrimSuffix(time.UnixMicro(int64(at)).UTC().Format("Jan 2 15:04"), " 00:00")
}

// company is a random world of customers whose records change. Its checker sees only requests, changes and events.
type company struct {
	*world
	highest, toppedUp, charged map[quota.Key]quota.Tokens
	admitted                   map[quota.Key]quota.Tokens // today
	invoiced                   map[quota.Key]Period       // the sums of the periods that have ended
	told                       map[string]bool
	cursor                     uint64
	today                      quota.Micros
	twin                       *Books // restored from a snapshot, and given the same commands since
}

// TestRandomCompanies checks that nobody gets more than plan and top-ups, that the periods add up to what was charged,
// that balances lose nothing, that the last token can be spent, and that a node which has started from a snapshot stays
// equal.
func TestRandomCompanies(t *testing.T) { randomCompanies(t, quota.NewestVersion, *worlds/3) }

func randomCompanies(t *testing.T, cluster quota.ClusterVersion, seeds int) {
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			amounts := func() map[quota.Key]quota.Tokens { return map[quota.Key]quota.Tokens{} }
			c := &company{highest: amounts(), toppedUp: amounts(), charged: amounts(), admitted: amounts(), invoiced: map[quota.Key]Period{}, told: map[string]bool{}}
			plan := limit([]int{0, 100}[seed%2], "day", "algorithm: fixed_window, notify_at: [50%, 100%]")
			c.world = newWorldAt(t, cluster, seed, plan, "ap", "eu", "us")
			c.pass(quota.Second)
			c.tamper = c.follow
			for _, name := range customers {
				c.plan(c.check(0, user(name)).Key)
			}
			for range 200 {
				c.step()
				c.readEvents()
			}
			c.audit()
		})
	}
}

// follow gives the twin each command before the books get it.
func (c *company) follow(p *Command) {
	if c.twin == nil {
		return
	}
	if c.twin.Hash() != c.books.Hash() {
		c.t.Fatal("the node that has started from a snapshot has other books")
	}
	_ = c.twin.Post(*p) // the hashes say if it has refused what the books took
}

func (c *company) plan(k quota.Key) {
	limit := tokens(c.rand.IntN(300))
	c.highest[k] = max(c.highest[k], limit, c.check(0, user("ann")).Limit)
	if err := c.amend(Change{Key: k, Limit: &limit}); err != nil {
		c.t.Fatal(err)
	}
}

func (c *company) step() {
	n := c.rand.IntN
	s, a := c.sites[n(len(c.sites))], c.check(1+n(40), user(customers[n(len(customers))]))
	switch what := n(100); {
	case what < 45:
		c.request(s, a)
	case what < 50:
		// These versions refund no more than was charged; the simulator's auditor knows that.
		if c.books.cfg.Cluster >= quota.InvoiceVersion {
			return
		}
		if a.Cost, a.Need = -a.Cost, 0; s.take(a).Fits {
			c.charged[a.Key], c.admitted[a.Key] = c.charged[a.Key]+a.Cost, c.admitted[a.Key]+a.Cost
		}
	case what < 78:
		c.pass(step * quota.Micros(1+n(40)))
	case what < 81:
		c.skip(hour * quota.Micros(1+n(20)))
	case what < 85:
		c.plan(a.Key)
	case what < 90:
		id := 1 + n(6)
		if err := c.amend(Change{Key: a.Key, ID: fmt.Sprint(id), TopUp: tokens(10 * id)}); err == nil {
			c.toppedUp[a.Key] += tokens(10 * id)
		} else if !errors.Is(err, ErrRepeated) {
			c.t.Fatal(err)
		}
	case what < 95:
		s.cut, s.lose = n(3) == 0, []float64{0, 0.3}[n(2)]
	case what < 97:
		c.elect()
	default:
		var err error
		if c.twin, err = Restore(c.books.Snapshot(), c.cfg); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *company) request(s *site, a usage.Check) {
	if today := (began + c.now) / day; today != c.today {
		c.today = today
		clear(c.admitted)
	}
	if !s.take(a).Fits {
		return
	}
	c.charged[a.Key] += a.Cost
	if c.admitted[a.Key] += a.Cost; c.admitted[a.Key] > c.highest[a.Key]+c.toppedUp[a.Key] {
		c.t.Fatalf("%s: %v admitted, with a plan of %v and top-ups of %v", a.Key, c.admitted[a.Key], c.highest[a.Key], c.toppedUp[a.Key])
	}
}

func (c *company) readEvents() {
	for _, e := range c.books.Queue().After(c.cursor) {
		c.cursor = e.ID
		if e.Type() == CustomerRefused {
			continue
		}
		if name := fmt.Sprint(e.Key, e.Period.Start); e.Percent == 0 && c.told[name] {
			c.t.Fatalf("the period %s has ended twice", name)
		} else if e.Percent == 0 {
			c.told[name], c.invoiced[e.Key] = true, Period{Charged: c.invoiced[e.Key].Charged + e.Period.Charged, Paid: c.invoiced[e.Key].Paid + e.Period.Paid}
		}
	}
}

func (c *company) audit() {
	for _, s := range c.sites {
		s.cut, s.lose = false, 0
	}
	c.pass(6 * quota.Second)
	c.readEvents()
	sums := map[quota.Key]quota.Tokens{}
	for _, name := range customers {
		k := c.check(0, user(name)).Key
		u := c.books.Usage(k)
		sums[k] = c.invoiced[k].Charged + u.Period().Charged
		if have := u.Customer.Balance + u.Customer.Paid + c.invoiced[k].Paid; have != c.toppedUp[k] || have > tokens(210) {
			c.t.Fatalf("%s: the balance and what it has paid are %v, the top-ups %v", k, have, c.toppedUp[k])
		}
	}
	if !maps.Equal(sums, c.charged) {
		c.t.Fatalf("the periods have %v, and charged was %v", sums, c.charged)
	}
	for _, name := range customers {
		k := c.check(0, user(name)).Key
		u := c.books.Usage(k)
		most := u.Left()
		if u.Period().HasStatement && u.Customer.Balance > 0 { // the balance pays only beyond a limit that was lowered
			most = max(most, c.highest[k]-u.Used+u.Customer.Balance)
		}
		have := tokens(c.sites[c.rand.IntN(len(c.sites))].spend(1e6, 32, user(name)))
		if have < u.Left() || have > most {
			c.t.Fatalf("%s has spent %v of %v that were left", name, have, u.Left())
		}
	}
}

func TestAFullQueueCountsWhatTheWebhookHasMissed(t *testing.T) {
	b := NewBooks()
	post := func(p Command, events int) {
		for range events {
			b.events.note(Event{Key: "k"})
		}
		if err := b.Post(p); err != nil {
			t.Fatal(err)
		}
	}
	post(Command{Now: began}, 5)
	second := b.Queue().Events[1].ID
	post(Command{Now: began + day, Delivered: second}, 1)
	post(Command{Now: began + KeepEvents + hour}, 0)
	if q := b.Queue(); len(q.Events) != 1 || q.Dropped != 3 || q.Gone != second+3 || len(q.After(q.Last())) != 0 {
		t.Errorf("have %+v, want one event, and three dropped", q)
	}
}

func TestRecordsAreBoundedAndChangeAllOrNone(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", ""), "eu")
	w.books.Assert(nil) // the next line saves making a million records
	w.books.totals.records = MaxRecords - 1
	err := w.books.Post(Command{Amendment: &Amendment{Changes: []Change{{Key: "shop|user=a"}, {Key: "shop|user=b"}}}})
	if !errors.Is(err, ErrRecords) || w.books.Len() != 0 {
		t.Fatalf("have %v and %d accounts, want a refusal", err, w.books.Len())
	}
	none, one := uint64(0), uint64(1)
	for i, c := range []struct {
		Change
		want error
	}{
		{Change{Key: "shop|user=a", Version: &one}, ErrRecordVersion},
		{Change{Key: "shop|user=a", Version: &none}, nil},
		{Change{Key: "shop|user=b"}, ErrRecords},
		{Change{Key: "shop|user=a", Version: &one, ID: "x", TopUp: tokens(1)}, nil},
		{Change{Key: "shop|user=a", Version: &one, ID: "x", TopUp: tokens(1)}, ErrRepeated},
		{Change{Key: "shop|user=a", ID: "y", TopUp: -tokens(2)}, nil}, // it takes what is left
		{Change{Key: "shop|user=a", TopUp: tokens(2)}, ErrCommand},
		{Change{Key: "shop|user=a", Remove: true}, nil},
		{Change{Key: "shop|user=a", Remove: true}, ErrNoRecord},
		{Change{Key: "shop|user=b"}, nil},
	} {
		if err := w.amend(c.Change); !errors.Is(err, c.want) {
			t.Errorf("change %d: have %v, want %v", i, err, c.want)
		}
	}
}
