package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	budgetusage "github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/transcript"
)

// The stories in testdata are about one limit and the regions that share it. Each command but show and regions is an
// entry of the replicated log, and the ledger may refuse it:
//
//	limit 100 minute [share=0.9]      the rules: each user may make so many requests
//	join eu [weight=2]                a region is registered
//	open eu                           the region gets a session
//	adopt eu                          the region decides by the newest rules and regions
//	lease eu ann 80 [credit=35]       the region shall have 80 of the limit, with tokens of the pool
//	release eu ann [credit=10]        the region shall have its standing share again
//	confirm eu ann [back=10]          the region has done so, and gives tokens back
//	end eu                            the session ends
//	upgrade 5                         the cluster gets a version
//	drain eu                          the region's weight becomes 0
//	remove eu [force]                 the region is removed
//	book eu ann 3 [allow=10]          a batch is booked: ann has spent 3, and the region may spend 10 more
//	regions                           which regions there are
//	advance 10s                       time passes
//	show ann                          who has what
func TestStories(t *testing.T) { playStories(t, quota.NewestVersion, "testdata/*.txt") }

func playStories(t *testing.T, cluster quota.ClusterVersion, pattern string) {
	transcript.Test(t, pattern, func(s *transcript.Story) func(transcript.Command) {
		d := &driver{TB: s, Ledger: New()}
		d.must(Found{Cluster: "c1", Version: cluster})
		return (&story{Story: s, d: d}).run
	})
}

type story struct {
	*transcript.Story
	d *driver
}

func (s *story) run(c transcript.Command) {
	d := s.d
	switch c.Words[0] {
	case "advance":
		d.now += quota.MicrosOf(s.Duration(c.Word(1)))
		d.must()
		return
	case "show":
		s.show(userKey(s, c.Word(1)))
		return
	case "regions":
		s.regions()
		return
	}
	ops := s.entry(c)
	if err := d.do(ops...); err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		s.Say("refused: %s", first)
	}
}

// entry returns the operations of a command.
func (s *story) entry(c transcript.Command) []Op {
	region, d := c.Word(1), s.d
	session := func() quota.SessionID {
		if r := d.Region(region); r != nil && r.Session != nil {
			return r.Session.ID
		}
		return 0
	}
	switch c.Words[0] {
	case "limit":
		share := c.Args["share"]
		if share == "" {
			share = "0.9"
		}
		return []Op{SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(`domain: api
descriptors:
  - {key: user, rate_limit: {unit: %s, requests_per_unit: %s, quota: {standing_share: %s}}}
`, c.Word(2), c.Word(1), share)}}}}
	case "join":
		return []Op{AddRegion{Region: region, Weight: int64(max(1, s.Number(c.Args["weight"])))}}
	case "open":
		return []Op{OpenSession{Region: region, Incarnation: region + "-store"}}
	case "adopt":
		v := d.Current().Version
		return []Op{Offer{Region: region, Version: v}, Adopted{Region: region, Version: v}}
	case "upgrade":
		return []Op{Upgrade{Version: quota.ClusterVersion(s.Number(c.Word(1)))}}
	case "drain":
		return []Op{DrainRegion{Region: region}}
	case "remove":
		return []Op{RemoveRegion{Region: region, Force: slices.Contains(c.Words, "force")}}
	case "book":
		return []Op{s.booking(c)}
	case "end":
		return []Op{EndSession{Region: region, Session: session()}}
	}
	k := userKey(s, c.Word(2))
	var h Holding
	if a := d.Account(k); a != nil {
		h, _ = a.Holding(region)
	}
	switch c.Words[0] {
	case "lease":
		limit := d.Opening(k).Limit()
		lease := quota.Capacity{Rate: quota.Rate{Per: limit.Rate.Per}, Burst: quota.Whole(s.Number(c.Word(3)))}
		lease.Rate.Tokens = lease.Burst
		return []Op{Assign{Region: region, Session: session(), Key: k, Prev: h.Epoch, Lease: lease, Credit: quota.Whole(s.Number(c.Args["credit"]))}}
	case "release":
		return []Op{Assign{Region: region, Session: session(), Key: k, Prev: h.Epoch, Release: true, Credit: quota.Whole(s.Number(c.Args["credit"]))}}
	case "confirm":
		return []Op{Confirm{Region: region, Session: session(), Key: k, Epoch: h.Epoch, Surrendered: quota.Whole(s.Number(c.Args["back"]))}}
	}
	s.Fatalf("unknown command %q", c.Line)
	return nil
}

// show prints what the ledger counts for each region, and the pool.
func (s *story) show(k quota.Key) {
	a := s.d.Account(k)
	if a == nil {
		a = s.d.Opening(k)
	}
	pool := fmt.Sprintf("pool: %v of %v tokens", a.Level(s.d.Clock()), a.Pool().Burst)
	if a.Pool().Burst < 0 {
		pool = fmt.Sprintf("pool: %v are missing", -a.Pool().Burst)
	}
	parts := []string{pool}
	for _, r := range s.d.Regions() {
		has := fmt.Sprintf("%s may use %v", r.Name, a.Reserved(r.Name).Burst)
		switch h, held := a.Holding(r.Name); {
		case held && h.Flight != nil:
			has += fmt.Sprintf(" (%v in flight)", h.Flight.Lease.Burst)
		case held && h.Asleep(a.Share(r.Name)):
			has += fmt.Sprintf(" (its share of %v sleeps)", a.Share(r.Name).Burst)
		case held:
			has += " (a lease)"
		}
		parts = append(parts, has)
	}
	s.Say("%s", strings.Join(slices.Insert(parts, 1, "|"), "  "))
}

// booking returns the operation that books the next batch of a region.
func (s *story) booking(c transcript.Command) Post {
	region := c.Word(1)
	entries := []rules.Entry{{Key: "user", Value: c.Word(2)}}
	rule := s.d.Current().Rules().Match("api", entries)
	k := quota.Key(rule.AppendBudgetKey(nil, "api", entries, 0))
	bk := budget.Booking{Shard: budgetusage.ShardOf(k)}
	read := &budgetusage.Request{Read: budgetusage.Only(bk.Shard)}
	for _, line := range budget.NewPlanner().Answer(0, s.d.Books(), region, read).Tables {
		bk.Prev = line.Last
	}
	bk.ID = bk.Prev + 1
	bk.Entries = []budgetusage.Entry{{Key: k, Net: quota.Whole(s.Number(c.Word(3)))}}
	bk.Wishes.Exceptions = []budgetusage.Allowance{{Name: string(k), Tokens: quota.Whole(s.Number(c.Args["allow"]))}}
	return Post{budget.Command{Now: quota.Second + s.d.now, Region: region, Bookings: []budget.Booking{bk}}}
}

// regions prints the regions of a ledger that is restored from a snapshot of the story's.
func (s *story) regions() {
	l, err := Restore(s.d.Snapshot())
	if err != nil {
		s.Fatalf("%v", err)
	}
	var all []string
	for _, r := range l.Regions() {
		if l.Leaves(r) {
			all = append(all, r.Name+" (removed)")
		} else {
			all = append(all, r.Name)
		}
	}
	s.Say("%s", strings.Join(all, ", "))
}
