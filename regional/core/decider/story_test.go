package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/transcript"
)

// The stories in testdata are about one agent in region eu, users with a limit each, and the
// region's Redis. The commands:
//
//	limit 100 minute [regions=2] [quota]   the limit of each user; regions that divide it; on_store_failure=local
//	ask ann [cost=2] [times=3]             requests; the last answer is printed
//	bucket ann                             what the region has of the limit
//	lease ann of=80 [credit=30]            the coordinators give a lease of 80, with new tokens
//	coming of=80 [credit=30]               they will, 150 ms after somebody begins to wait
//	hear                                   the coordinators renew the region's session
//	redis away|back|empty                  it does not answer, answers again, has lost its data
//	advance 10s                            time passes
func TestStories(t *testing.T) {
	transcript.Test(t, "testdata/*.txt", func(s *transcript.Story) func(transcript.Command) {
		return (&story{Story: s}).run
	})
}

type story struct {
	*transcript.Story
	w      *world
	whole  int64 // what the limit admits at once
	epoch  quota.Epoch
	coming transcript.Command
}

func (s *story) run(c transcript.Command) {
	w := s.w
	switch c.Words[0] {
	case "limit":
		s.limit(c)
	case "advance":
		w.now += s.Duration(c.Word(1))
	case "hear":
		w.connect(1)
		w.read()
	case "ask":
		s.ask(c)
	case "bucket":
		k := key(w, d("user="+c.Word(1)))
		_, v := w.store.Take(w.time(), []bucket.Ask{{Key: k, Standing: w.e.Adoption().StandingAt(k, w.time(), w.wall())}})
		s.Say("%s: %v of %s", [...]string{"", "a lease", "the standing share", "nothing", "a lease that is kept", "denied by the rule", "admitted by the rule"}[v[0].Holding],
			v[0].Level, v[0].Capacity)
	case "lease":
		s.lease(key(w, d("user="+c.Word(1))), c)
	case "coming":
		s.coming = c
	case "redis":
		s.redis(c.Word(1))
	default:
		s.Fatalf("unknown command %q", c.Line)
	}
}

func (s *story) limit(c transcript.Command) {
	doc := fmt.Sprintf(`
domain: api
descriptors:
  - {key: user, rate_limit: {unit: %s, requests_per_unit: %s, quota: {%s}}}
`, c.Word(2), c.Word(1), c.Args["quota"])
	if c.Args["on_store_failure"] == "local" {
		doc = withLocalFallback(doc)
	}
	if s.w == nil {
		s.w = newWorld(s, "domain: api\ndescriptors: []\n")
		s.w.onAwait, s.w.waitsWithoutStore = s.await, true
	}
	s.whole = int64(s.Number(c.Word(1)))
	s.w.shares = quota.Shares{{Region: "eu", Weight: 1}}
	for i := uint64(1); i < max(1, s.Number(c.Args["regions"])); i++ {
		s.w.shares = append(s.w.shares, quota.Share{Region: fmt.Sprintf("r%d", i), Weight: 1})
	}
	s.w.adopt(doc)
}

func (s *story) ask(c transcript.Command) {
	began, waits := s.w.now, len(s.w.waited)
	var dec enforce.Decision
	var admitted, all uint64
	for all = range max(1, s.Number(c.Args["times"])) {
		if dec = s.w.decide(uint32(max(1, s.Number(c.Args["cost"]))), d("user="+c.Word(1))); !dec.Over {
			admitted++
		}
	}
	waited := ""
	if len(s.w.waited) > waits {
		waited = fmt.Sprintf(" after %v", s.w.now-began)
	}
	count := ""
	if all++; all > 1 {
		count = fmt.Sprintf("%d of %d admitted, the last one ", admitted, all)
	}
	if st := dec.Statuses[0]; dec.Over {
		s.Say("%sdenied%s: %s, come back in %v", count, waited, st.Reason, dec.Retry.Round(time.Millisecond))
	} else if st.Partial {
		s.Say("%sadmitted%s: %s, nobody here knows what is left", count, waited, st.Reason)
	} else {
		s.Say("%sadmitted%s: %s, %d left", count, waited, st.Reason, st.Remaining)
	}
}

func (s *story) lease(k quota.Key, c transcript.Command) {
	s.epoch++
	s.w.grant(k, s.epoch, int64(s.Number(c.Args["of"])), s.whole, quota.Whole(s.Number(c.Args["credit"])))
	s.w.e.Forget(k)
}

// await plays the coordinators while a request waits.
func (s *story) await(k quota.Key) error {
	if s.coming.Words == nil {
		return enforce.ErrStoreDown // no lease comes
	}
	s.w.now += 150 * time.Millisecond
	s.lease(k, s.coming)
	s.coming = transcript.Command{}
	return nil
}

func (s *story) redis(how string) {
	w := s.w
	switch how {
	case "away":
		w.fail = enforce.ErrStoreDown
	case "back":
		w.fail = nil
		w.read()
		w.settle()
	case "empty":
		adopted, _ := w.store.Config()
		w.store = bucket.NewStore(60 * quota.Second)
		w.store.Incarnate(w.time(), "i2")
		if err := w.store.Adopt(w.time(), "i2", adopted.Version, adopted.Blob); err != nil {
			s.Fatal(err)
		}
		w.read()
	default:
		s.Fatalf("redis is %q", how)
	}
}
