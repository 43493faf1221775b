package decider

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/transcript"
)

const budgetStoryRules = `domain: api
descriptors:
  - key: rate
    rate_limit: {unit: hour, requests_per_unit: 100, quota: {enforcement: local_first}}
  - key: budget
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
`

// The stories in testdata/budgets have one agent with its reporter, its store, and the leader's books. Each customer
// has the two limits of budgetStoryRules. The commands:
//
//	request ann cost=10   one request against both limits
//	state ann             where the customer's usage is recorded
//	redis slow|down|up    it executes calls but answers too late; refuses them; recovers
//	flush                 the agent charges Redis with what rate limits have admitted from memory
//	rounds                the reporter runs rounds until it has nothing left to report
func TestBudgetStories(t *testing.T) {
	transcript.Test(t, "testdata/budgets/*.txt", func(s *transcript.Story) func(transcript.Command) {
		w := newWorldOf(s.T, budgetStoryRules)
		w.book()
		w.onAwait = nil // only the story runs rounds
		return (&budgetStory{Story: s, w: w, healthy: w.e.cfg.Store}).run
	})
}

type budgetStory struct {
	*transcript.Story
	w       *budgetWorld
	healthy enforce.Store
}

func (s *budgetStory) run(c transcript.Command) {
	switch c.Words[0] {
	case "request":
		s.request(c.Word(1), uint32(s.Number(c.Args["cost"])))
	case "state":
		s.state(c.Word(1))
	case "redis":
		s.redis(c.Word(1))
	case "flush":
		s.w.settle()
	case "rounds":
		s.w.book()
	default:
		s.Fatalf("unknown command %q", c.Line)
	}
}

func (s *budgetStory) request(customer string, cost uint32) {
	dec := s.w.decide(cost, d("rate="+customer), d("budget="+customer))
	for i, name := range []string{"rate limit", "budget"} {
		st := dec.Statuses[i]
		verdict := "fits"
		if st.Over {
			verdict = "denies"
		}
		s.Say("%s %s: %s, %d left", name, verdict, st.Reason, st.Remaining)
	}
}

// state reads the store directly, so it also works during an outage.
func (s *budgetStory) state(customer string) {
	w := s.w
	rateKey := key(w.world, d("rate="+customer))
	standing := w.e.Adoption().StandingAt(rateKey, w.time(), w.wall())
	level := w.store.Judge(w.time(), []bucket.Ask{{Key: rateKey, Standing: standing}})[0].Level
	budgetKey := quota.Key("api|budget=" + customer)
	verdicts, _ := w.lines.Judge(w.time(), []usage.Check{{Key: budgetKey}})
	unbooked := verdicts[0].Allowance - verdicts[0].Room
	s.Say("redis: %d tokens in the bucket, %v of the budget unbooked", level.Floor(), unbooked)
	s.Say("books: %v used", w.books.Usage(budgetKey).Used)
}

func (s *budgetStory) redis(condition string) {
	w := s.w
	w.e.cfg.Store = s.healthy
	w.fail = nil
	switch condition {
	case "slow":
		w.e.cfg.Store = slowStore{s.healthy, enforce.OutageAfter}
	case "down":
		w.fail = enforce.ErrStoreDown
	case "up":
		w.read()
	default:
		s.Fatalf("redis is %q", condition)
	}
}
