package redisbucket

import (
	"errors"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestLinesFromASnapshotWaitForAnAnswerUnlessRedisIsDurable(t *testing.T) {
	t.Parallel()
	for _, isDurable := range []bool{false, true} {
		r := &loggingRegion{t: t, server: redistest.Run(t), booked: map[quota.Key]quota.Tokens{}}
		r.store = openAt(t, r.server.URL(), func(cfg *Config) { cfg.Durable = isDurable })
		state(t, r.store)
		giveTables(t, r.store.budgets, strictAllowance)
		r.answer([]usage.Batch{r.sealAnnsLine()})
		r.wantLogged("ann", 1, true)
		if v := r.charge("ann", 1); !v.Logged { // so the snapshot has a view for both kinds of check
			t.Fatalf("have %+v", v)
		}
		r.do("save")
		if err := r.server.Restart(true); err != nil {
			t.Fatal(err)
		}
		state(t, r.store)

		wantServed := func(when string, want bool) {
			t.Helper()
			localFirst := r.charge("ann", 1)
			strict := mustTake(t, r.store.budgets, strictCheck("ann", 1))[0]
			for _, v := range []usage.Verdict{localFirst, strict} {
				if v.Fits != want || v.Unready == want {
					t.Errorf("durable %t, %s: have %+v, want Fits %t", isDurable, when, v, want)
				}
			}
		}
		wantServed("after the restart", isDurable)
		r.answer([]usage.Batch{r.sealAnnsLine()})
		wantServed("after the answer", true)
		r.wantBooked("ann", map[bool]quota.Tokens{false: 4, true: 6}[isDurable])
	}
}

// Nothing reads the region's state after the failover, so each call is the first to meet the promoted replica.
func TestLinesOnAPromotedClusterNodeWaitForAnAnswer(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 3, true)
	key := in(0, 1)[0] // on the first node
	take := func(ask usage.Check) func(*Store) (bool, error) {
		return func(s *Store) (bool, error) {
			res, err := s.Take(t.Context(), enforce.Take{Budgets: []usage.Check{ask}})
			return res.Admitted, err
		}
	}
	flush := func(s *Store) (bool, error) {
		f := usage.Flush{WriteID: usage.WriteID{Series: 1, Number: 1}, Shard: usage.ShardOf(key)}
		positions, err := s.budgets.Flush(t.Context(), []usage.Flush{f})
		return err == nil && positions[0] != 0, err
	}
	calls := map[string]func(*Store) (accepted bool, err error){
		"a check":       take(spend(key, 1)),
		"a plain check": take(strictCheck(key, 1)),
		"a flush":       flush,
	}
	stores := map[string]*Store{}
	for name, call := range calls {
		stores[name] = newStrictRegion(t, c.URL()).store
		book(t, stores[name].budgets)
		if accepted, err := call(stores[name]); !accepted || err != nil {
			t.Fatalf("%s before the failover: have %t, %v", name, accepted, err)
		}
	}

	replacePrimary(t, c)

	for name, call := range calls {
		eventually(t, "the new primary answers "+name, func() bool {
			accepted, err := call(stores[name])
			if accepted {
				t.Errorf("%s is accepted, although the line may have lost writes", name)
			}
			return err == nil || strings.Contains(err.Error(), "ELSEWHERE")
		})
	}
}

// A restarted node keeps its id, and answers CLUSTERDOWN for two seconds. The store connects to it in that time.
func TestAClusterNodeFromASnapshotAdmitsNothing(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 3, false)
	key := in(0, 1)[0] // on the first node
	ofBudget := newStrictRegion(t, c.URL()).store
	book(t, ofBudget.budgets)
	ofRate := openAt(t, c.URL(), nil)
	takes := map[*Store]enforce.Take{
		ofBudget: {Budgets: []usage.Check{spend(key, 1)}},
		ofRate:   of(connected(t, ofRate), ask(key, 1, full(per(0, day, 10)))),
	}
	for s, request := range takes {
		if !take(t, s, request).Admitted {
			t.Fatalf("%+v is denied before the restart", request)
		}
	}
	said(t, c.Nodes[0], "SAVE")
	succeed(t, c.Nodes[0].Restart(true))

	eventually(t, "the node answers both stores", func() bool {
		hasAnswered := true
		for s, request := range takes {
			res, err := s.Take(t.Context(), request)
			if res.Admitted {
				t.Errorf("%+v is admitted from the snapshot", request)
			}
			hasAnswered = hasAnswered && (err == nil || errors.Is(err, enforce.ErrStale))
		}
		return hasAnswered
	})
}

// ageAnswers makes the lines look as in a new incarnation, without ending that of the buckets.
func (w *lineTwins) ageAnswers() {
	const script = `
		if redis.call('HGET', KEYS[1], 'answered') then redis.call('HSET', KEYS[1], 'answered', 'earlier') end
		return redis.call('PEXPIRE', KEYS[2], 0)`
	for shard := range twinLines.Each() {
		line := w.real.line(shard)
		w.do("eval", script, 2, line.head, line.head+":view")
	}
}
