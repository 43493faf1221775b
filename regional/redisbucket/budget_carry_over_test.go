package redisbucket

import (
	"errors"
	"maps"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// oldShares are the standing shares of records, none of which refills. All but the rate become budgets.
var oldShares = map[quota.Key]bucket.Standing{
	"bucket": full(per(0, day, 10)), "leased": full(per(0, day, 10)), "spoilt": full(per(0, day, 10)), "rate": full(per(0, day, 10)),
	"fixed##1+2": kinds["fixed window"], "sliding##log+2": kinds["sliding window"],
}

func budgetOfOld(k quota.Key) (usage.Entry, bucket.Standing) {
	name, _, _ := strings.Cut(string(k), "#")
	if name == "rate" {
		return usage.Entry{}, bucket.Standing{}
	}
	return usage.Entry{Key: quota.Key(name + "#new")}, oldShares[k]
}

func TestCarryOverCountsEachRecordOnce(t *testing.T) { testCarryOver(t, shared.URL()) }

func testCarryOver(t *testing.T, url string) {
	s, ctx := openAt(t, url, func(c *Config) { c.Prefix += "[b:*" }), t.Context()
	st, other := connected(t, s), openAt(t, url, func(c *Config) { c.Prefix = s.cfg.Prefix })
	state(t, other)
	lease := quota.Assignment{Key: "leased", Session: 5, Epoch: 1, Lease: per(0, day, 50), Credit: quota.Whole(35)}
	apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: lease, Standing: oldShares["leased"]})
	for k, share := range oldShares {
		take(t, s, of(st, ask(k, 3, share)))
	}
	spoil(t, s, "spoilt", damages["garbage"])
	carry := func(s *Store) bool {
		done, err := s.CarryOver(ctx, st.Incarnation, budgetOfOld)
		if err != nil {
			t.Error(err)
		}
		return done || err != nil
	}
	if err := s.ExpectBudgets(ctx, st.Config+1); err != nil || !carry(s) {
		t.Fatalf("the mark of another configuration counts: %v", err)
	}
	if err := s.ExpectBudgets(ctx, st.Config); err != nil || carry(s) {
		t.Fatalf("done without tables: %v", err)
	}
	giveTables(t, s.Budgets(), quota.Whole(100))
	var agents sync.WaitGroup
	for _, agent := range []*Store{s, other, s, other} {
		agents.Go(func() {
			for range 3 {
				if carry(agent) {
					return
				}
			}
			t.Error("not done")
		})
	}
	agents.Wait()

	// An agent that has scanned for long finds the record of a later assignment.
	lease.Epoch++
	apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: lease, Standing: oldShares["leased"]})
	if found, err := other.budgets.move(ctx, st.Incarnation, []string{s.recordKey("leased")}, budgetOfOld); found || err != nil {
		t.Errorf("moved after the end: %v, %v", found, err)
	}
	want := map[quota.Key]quota.Tokens{"bucket#new": quota.Whole(3), "leased#new": quota.Whole(8), "fixed#new": quota.Whole(3), "sliding#new": quota.Whole(3)}
	if have := book(t, s.Budgets()); !maps.Equal(have, want) {
		t.Errorf("booked %v, want %v", have, want)
	}
	for k, stays := range map[quota.Key]bool{"bucket": false, "rate": true} {
		if _, ok, err := s.Read(ctx, k); ok != stays || err != nil {
			t.Errorf("%s has a record: %v, %v", k, ok, err)
		}
	}
}

func TestCarryOverNamesTheRightThatItLacks(t *testing.T) {
	r, ctx := redistest.Run(t), t.Context()
	user := restricted(t, r)
	s := openAt(t, r.URL(), func(c *Config) { c.Access = user })
	st := state(t, s)
	if done, err := s.CarryOver(ctx, st.Incarnation, budgetOfOld); !done || err != nil {
		t.Errorf("without a mark it needs no scan: have %v, %v", done, err)
	}
	const advice = "ACL SETUSER lines +scan"
	lacks, err := s.CarryOverLacks(ctx)
	if err := errors.Join(err, s.ExpectBudgets(ctx, st.Config)); err != nil || !strings.Contains(lacks, advice) {
		t.Errorf("have %q, %v", lacks, err)
	}
	if done, err := s.CarryOver(ctx, st.Incarnation, budgetOfOld); done || err == nil || !strings.Contains(err.Error(), advice) {
		t.Errorf("have %v, %v", done, err)
	}
	if _, err := r.Do(strings.Fields(advice)...); err != nil {
		t.Fatal(err)
	}
	lacks, lacksErr := s.CarryOverLacks(ctx)
	if done, err := s.CarryOver(ctx, st.Incarnation, budgetOfOld); !done || lacks != "" || errors.Join(err, lacksErr) != nil {
		t.Errorf("with the right: have %v, %v and %q, %v", done, err, lacks, lacksErr)
	}
}
