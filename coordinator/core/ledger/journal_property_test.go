package ledger

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// anyHourlyRules draws overlapping and nested rules, in any order.
func anyHourlyRules(t *rapid.T, algorithm string) []quota.Source {
	values := rapid.SampledFrom([]string{"acme", "a*", "*e", "ac*", "*0"})
	numbers := rapid.SampledFrom([]string{" 100", " 3000", " 1000", " 0", " unlimited"})
	tenants := append(rapid.SliceOfNDistinct(values, 0, 3, rapid.ID).Draw(t, "tenants"), "-")
	for i := range tenants {
		tenants[i] += strings.Join(rapid.SliceOfN(numbers, 1, 2).Draw(t, "requests"), "")
	}
	return hourlyRules(algorithm, tenants...)
}

// anyStep draws an edit, or a step of a rollout. For used, see splitChange.
func anyStep(t *rapid.T, l *Ledger, algorithm string) (op Op, used bool) {
	r := rapid.SampledFrom(l.Regions()).Draw(t, "region")
	switch kind := rapid.IntRange(0, 15).Draw(t, "kind"); {
	case kind%5 == 1:
		return SetRules{Sources: anyHourlyRules(t, algorithm)}, false
	case kind == 7:
		return SetLimits{Set: botsHourlyRate(rapid.SampledFrom([]int64{50, 3000}).Draw(t, "rate"))}, false
	case kind == 8:
		return SetLimits{Remove: botsHourlyRate(0)}, false
	case kind == 9:
		name := rapid.SampledFrom([]string{"eu", "sa"}).Draw(t, "name")
		return AddRegion{Region: name, Weight: rapid.Int64Range(0, 3).Draw(t, "weight")}, false
	case r.Session == nil:
		return OpenSession{Region: r.Name, Incarnation: "i"}, true
	case kind == 10:
		return EndSession{Region: r.Name, Session: r.Session.ID}, true
	case kind%3 == 0 || r.Offered == r.Confirmed:
		return Offer{Region: r.Name, Version: l.Current().Version}, true
	}
	return Adopted{Region: r.Name, Version: rapid.SampledFrom(r.Offers()).Draw(t, "version")}, true
}

// someKeys returns the present keys of some users, including tenants whose names are escaped or long.
func someKeys(l *Ledger) (keys []quota.Key) {
	set := l.Current().Rules()
	long := "=" + rules.Digest("long")
	for _, tenant := range []string{"acme", "ace", "apex", "base", "zen", "zen%20", long, "a*" + long, "*e" + long} {
		for _, user := range []string{"ann", "bot-1"} {
			r := set.OnlyFor("api|tenant=" + tenant + "|user=" + user)
			if r != nil && len(r.Limits) > 0 {
				keys = append(keys, r.Sample(0))
			}
		}
	}
	return keys
}

// lifelongAccounts is the simple way: each key has an account from the start, which takes every step with the real
// rules. It is nil once the key has ended. Only a long value's key can return, with its wildcard, and that is a reset.
type lifelongAccounts map[quota.Key]*Account

func (all lifelongAccounts) follow(l *Ledger, used bool) {
	splits := newSplits(&l.roster)
	for k, u := range all {
		switch next := splits.of(k); {
		case u == nil || next.Orphaned:
			all[k] = nil
		case !sameLimit(&u.split.Limit, &next.Limit) || !slices.Equal(u.split.Shares, next.Shares):
			u.pool().adopt(u, splitChange{u.split, next, l.now(), used, l.Version()})
		}
	}
	for _, k := range someKeys(l) {
		if _, seen := all[k]; !seen {
			all[k] = newAccount(k, splits.of(k), replayed, l.Clock())
		}
	}
}

func TestANewAccountIsAsIfItsKeyHadAlwaysHadOne(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		algorithm := rapid.SampledFrom([]string{"token_bucket", "sliding_window_log", "fixed_window"}).Draw(rt, "algorithm")
		d := foundWith(t, anyHourlyRules(rt, algorithm))
		d.passMinutes(70)
		always := lifelongAccounts{}
		var op Op
		used := true
		for i := range 40 {
			always.follow(d.Ledger, used)
			now := d.Ledger.now()
			for _, k := range someKeys(d.Ledger) {
				u := always[k]
				if u == nil {
					continue
				}
				have := d.Opening(k)
				want := newAccount(k, have.split, "", now.clock)
				have.split.algorithm.inherit(want, u, now)
				if have.Level(now.clock) != want.Level(now.clock) || d.Overflow(have) != d.Overflow(want) {
					rt.Fatalf("after %+v:\nhave %+v\nwant %+v", op, have, want)
				}
			}
			op, used = anyStep(rt, d.Ledger, algorithm)
			_ = d.do(op) // some are refused
			if i%15 == 14 {
				restored, err := Restore(d.Snapshot())
				if err != nil {
					rt.Fatal(err)
				}
				d.Ledger = restored
			}
		}
	})
}
