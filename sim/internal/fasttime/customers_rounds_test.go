package fasttime

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

const (
	// deliveryTime is what a healthy cluster gets to book usage, and to tell all regions of it or of a change.
	deliveryTime = 4 * time.Second
	idleTime     = 65 * time.Second
	// longestRound is the time that is allotted to each round before the month's end.
	longestRound = 25 * time.Second
	// longestChange is added for each of its events, and for its edits. They wait for deliveryTime up to three times.
	longestChange = 15 * time.Second
)

// monthEnd is the first end of a month in a bubble.
var monthEnd = time.Date(2000, time.February, 1, 0, 0, 0, 0, time.UTC)

// shop plays a scenario of customers on a world and on the model.
type shop struct {
	*world
	*seller
	rules     map[string]*budgetmodel.Rule
	customers map[budgetmodel.Customer]*customer
	// live are the regions that take requests.
	live     []string
	commands *commands
}

// played is the outcome of a scenario.
type played struct {
	findings []finding
	commands *commands
}

func playCustomers(t *testing.T, scenario budgetmodel.Scenario) (p played) {
	t.Helper()
	afterCustomers(t, scenario, func(s *shop) {
		s.compareExports()
		p = played{s.findings(), s.commands}
	})
	return p
}

// afterCustomers plays a scenario on a new cluster, and calls inspect before that stops.
func afterCustomers(t *testing.T, scenario budgetmodel.Scenario, inspect func(*shop)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		rounds := scenario.Rounds()
		time.Sleep(time.Until(startOf(rounds)))
		network := newNetwork()
		s := newShop(newWorld(t, network, network), scenario)
		defer s.close()
		defer s.hangUp()
		s.begin(s.writeRules(slices.Sorted(maps.Keys(s.rules)), nil), all)
		s.awaitRollout()
		for _, r := range rounds {
			s.playRound(r)
		}
		inspect(s)
	})
}

// startOf returns when a cluster must start so that the month does not end before the round that says so.
func startOf(rounds []budgetmodel.Round) time.Time {
	start := monthEnd
	for _, r := range rounds {
		start = start.Add(-longestRound)
		if r.Has(budgetmodel.EndMonth) {
			return start
		}
		changes := len(r.Events) + min(1, len(r.Edits))
		start = start.Add(-time.Duration(changes) * longestChange)
		if r.Has(budgetmodel.Idle) {
			start = start.Add(-idleTime)
		}
	}
	return monthEnd.AddDate(0, 0, -15)
}

func newShop(w *world, scenario budgetmodel.Scenario) *shop {
	s := &shop{
		world: w, seller: newSeller(w), live: slices.Clone(all), commands: &commands{},
		rules: map[string]*budgetmodel.Rule{}, customers: map[budgetmodel.Customer]*customer{},
	}
	for domain, rule := range scenario.Rules {
		s.rules[domain] = &rule
	}
	for _, step := range scenario.Steps {
		if step.ID != 0 && s.customers[step.Customer] == nil {
			s.customers[step.Customer] = newCustomer(s, step.Customer)
		}
	}
	return s
}

func (s *shop) playRound(r budgetmodel.Round) {
	for _, event := range r.Events {
		s.playEvent(event)
	}
	if len(r.Edits) > 0 {
		s.editRules(r.Edits)
	}
	if r.Has(budgetmodel.LoseQuorum) {
		s.loseQuorum()
	}
	var wg sync.WaitGroup
	for who, steps := range r.Customers {
		wg.Go(func() { s.customers[who].play(steps) })
	}
	wg.Wait()
	if r.Has(budgetmodel.LoseQuorum) {
		s.regainQuorum()
	}
	s.awaitRollout()
}

func (s *shop) awaitRollout() {
	s.within(time.Minute, "all regions have the rules", s.outstanding)
	time.Sleep(deliveryTime)
}

func (s *shop) editRules(edits []budgetmodel.Step) {
	var edited, removed []string
	for _, e := range edits {
		edited = append(edited, e.Domain)
		if e.Op == budgetmodel.RemoveAndRestore {
			removed = append(removed, e.Domain)
			s.rules[e.Domain].Edit(e)
		}
	}
	if len(removed) > 0 {
		s.applyRules(removed, removed)
		s.applyRules(removed, nil)
	}
	for _, c := range s.customers {
		c.catchUp()
		c.account.Pass(deliveryTime) // the old rule refills until the new one is in effect
	}
	for _, e := range edits {
		if e.Op != budgetmodel.RemoveAndRestore {
			s.rules[e.Domain].Edit(e)
		}
	}
	s.applyRules(edited, nil)
}

func (s *shop) applyRules(changed, emptied []string) {
	sources := []*quoratev1.Source{{Name: "api.yaml", Text: s.writeRules(changed, emptied)}}
	s.must(s.admin.ApplyRules(s.t.Context(),
		&quoratev1.ApplyRulesRequest{Sources: sources, StrandAccounts: len(emptied) > 0}))
	s.awaitRollout()
}

// writeRules returns the documents of all domains, and records a command for each one that has changed.
func (s *shop) writeRules(changed, emptied []string) string {
	var text strings.Builder
	for _, domain := range slices.Sorted(maps.Keys(s.rules)) {
		document := s.rules[domain].Document(domain)
		flags := "--yes"
		if slices.Contains(emptied, domain) {
			document = "---\ndomain: " + domain + "\ndescriptors: [{key: org, rate_limit: {unlimited: true}}]\n"
			flags += " --strand-accounts"
		}
		text.WriteString(document)
		if slices.Contains(changed, domain) {
			s.commands.add(budgetmodel.Customer{Domain: domain},
				"echo '%s' >%s.yaml; quoratectl rules apply *.yaml %s", document, domain, flags)
		}
	}
	return text.String()
}

func (s *shop) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) findings() (found []finding) {
	for who, c := range s.customers {
		if c.err != nil {
			found = append(found, finding{who, c.err})
		}
	}
	slices.SortFunc(found, func(a, b finding) int { return cmp.Compare(a.String(), b.String()) })
	return found
}
