package decider

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// ahead is an answer of the coordinator with newer rules than the region has.
func (w *world) ahead(doc string, shares quota.Shares) {
	w.t.Helper()
	w.version++
	c := w.config(w.version, doc)
	c.Shares = shares
	if err := w.e.SetAhead(c); err != nil {
		w.t.Fatal(err)
	}
	if known, _, _ := w.e.Away(); known.Session != 0 {
		w.e.SetAsleep(known) // no other share sleeps by them
	}
}

func TestNewRulesCountWhileTheStoreIsAway(t *testing.T) {
	users := func(rate string) string { return strings.Replace(fallbackRules, "requests_per_unit: 10", rate, 1) }
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.see([]glimpse{
		{"the old limit", 500 * time.Millisecond, nil, "a", 5},
		{"a lower one", 2 * time.Second, func() { w.ahead(users("requests_per_unit: 2"), w.shares) }, "b", 2},
		// The coordinators do not know yet that the region could have more, so others may have it.
		{"a higher one", 4 * time.Second, func() { w.ahead(users("requests_per_unit: 500"), w.shares) }, "c", 10},
		{"half of the old share is left", 6 * time.Second, func() {
			w.ahead(users("requests_per_unit: 10"), quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}})
		}, "d", 5},
	})
	if _, config, ok := w.e.Away(); !ok || config != w.version || w.e.InForce().Version != w.version {
		t.Errorf("the coordinator hears of configuration %d, want %d", config, w.version)
	}
	look, err := w.e.Look(t.Context(), w.now,
		enforce.Request{Domain: "api", Hits: 6, Descriptors: []enforce.Descriptor{d("user=look")}})
	if err != nil || !look.Over {
		t.Errorf("a look at 6 of 5: have %+v, %v", look, err)
	}

	w.want("nothing counts it yet", false, w.decide(1000, d("new=a")))
	w.ahead(fallbackRules+"  - {key: new, rate_limit: {unit: second, requests_per_unit: 3, quota: {standing_share: 1}}}\n", w.shares)
	w.want("a new rule", true, w.decide(4, d("new=a")))
	w.want("has its share", false, w.decide(3, d("new=a")))

	w.ahead(fallbackRules, quota.Shares{{Region: "us", Weight: 1}})
	if dec := w.want("the region was removed", true,
		w.decide(1, d("allow=x"))); dec.Statuses[0].Reason != enforce.UnknownRegion {
		t.Errorf("have %+v", dec.Statuses[0])
	}
	w.want("it has no part of any limit", true, w.decide(1, d("user=e")))

	w.fail = nil
	w.settle()
	w.now += time.Second
	w.want("with the store, the region's own rules count", false, w.decide(6, d("user=e")))
	w.adopt(users("requests_per_unit: 2"))
	w.want("until it adopts the new ones", true, w.decide(3, d("user=f")))
	w.fail = enforce.ErrStoreDown
	w.want("the next outage begins", true, w.decide(1, d("user=f")))
	w.tell(1, 7, false)
	w.now += time.Second
	w.want("what was ahead is in force or outdated", false, w.decide(2, d("user=g")))
}

func TestAnotherOutageBeginsWithTheRegionsOwnRules(t *testing.T) {
	users := func(rate string) string { return strings.Replace(fallbackRules, "requests_per_unit: 10", rate, 1) }
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.version++ // the region gets this version later
	w.ahead(fallbackRules, w.shares)
	w.fail = nil
	w.settle()

	w.fail = enforce.ErrStoreDown
	w.want("a single call fails", true, w.decide(1, d("user=a")))
	w.fail = nil
	w.want("the next one is asked of the store", false, w.decide(10, d("user=b")))

	w.version -= 2
	w.adopt(users("requests_per_unit: 2"))
	w.lose()
	w.tell(1, 7, false)
	if _, config, _ := w.e.Away(); config != w.version {
		t.Errorf("the coordinator hears of configuration %d, want %d", config, w.version)
	}
	w.now += 5 * time.Second
	if have := w.admitted("c"); have != 2 {
		t.Errorf("have %d of 2", have)
	}
}

// Without the rules that count a key, the store would keep its debt for 20 years.
func TestADebtWaitsForTheRulesThatCountIt(t *testing.T) {
	w := awayWorld(t)
	newer := fallbackRules + "  - {key: new, rate_limit: {unit: minute, requests_per_unit: 60, quota: {standing_share: 1}}}\n"
	w.lose()
	w.tell(1, 7, false)
	w.ahead(newer, w.shares)
	w.now += 20 * time.Second
	w.want("from memory", false, w.decide(5, d("new=a")))
	w.want("an old rule counts it, too", false, w.decide(5, d("user=a")))
	w.fail = nil
	w.settle()
	if len(w.charged) != 1 || w.e.Owing() != 1 {
		t.Errorf("before the region has the rules: charged %+v, %d owing", w.charged, w.e.Owing())
	}
	w.version--
	w.adopt(newer)
	w.settle()
	k := key(w, d("new=a"))
	if rec, _ := w.store.Read(k); rec.Level != quota.Whole(55) || w.store.Life(k) > 10*quota.Second || w.e.Owing() != 0 {
		t.Errorf("level %v for %v, %d owing", rec.Level, w.store.Life(k).Duration(), w.e.Owing())
	}
}

func TestNewRulesTakeRefundsWhileTheStoreIsAway(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.ahead(fallbackRules, w.shares)
	w.now += time.Second
	w.want("8 of 10", false, w.decide(8, d("user=a")))
	w.want("5 are given back", false, w.decide(1, back("user=a", 5)))
	w.want("7 are left", false, w.decide(7, d("user=a")))
	w.want("and no more", true, w.decide(1, d("user=a")))
}

// The smaller share counts for windows, too.
func TestNewWindowsCountWhileTheStoreIsAway(t *testing.T) {
	doc := func(n, algorithm string) string {
		return "domain: api\ndescriptors:\n- {key: user, rate_limit: {unit: hour, requests_per_unit: " + n + ", quota: {standing_share: 1, algorithm: " + algorithm + "}}}\n"
	}
	for _, algorithm := range []string{"fixed_window", "sliding_window_log"} {
		w := newWorld(t, doc("20", algorithm))
		w.lose()
		w.tell(1, 7, false)
		w.now += 2 * time.Hour
		w.ahead(doc("5", algorithm), w.shares)
		if have := w.admitted("a"); have > 5 {
			t.Errorf("%s: have %d of 5", algorithm, have)
		}
		w.ahead(doc("50", algorithm), w.shares)
		w.now += 2 * time.Hour
		if have := w.admitted("b"); have > 20 {
			t.Errorf("%s: have %d of 20", algorithm, have)
		}
	}
}

// Only a part of the store is away, as in a cluster of Redis. The rest decides by the region's own rules.
func TestNewRulesLeaveAHealthyPartOfTheStoreAlone(t *testing.T) {
	w := awayWorld(t)
	w.lose()
	w.tell(1, 7, false)
	w.ahead(fallbackRules, w.shares)
	w.fail = nil // nobody has read the region's state yet
	w.want("the store has all 10", false, w.decide(10, d("user=a")))
}
