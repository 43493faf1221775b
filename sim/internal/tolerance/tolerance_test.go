package tolerance

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALogCountsKeySeconds(t *testing.T) {
	l := NewLog()
	l.Use("api|user=ann")
	l.Pass(1)
	l.Apply(Debt, "api|user=bob#hour")
	l.Apply(Debt, "api|user=bob#second")
	l.Pass(1)
	l.Pass(3)
	if l.KeySeconds != 9 || l.Applied[Debt.Name] != 1 || len(l.Applied) != 1 {
		t.Errorf("have %v of %d key-seconds, want one of debt in 9", l.Applied, l.KeySeconds)
	}
}

func TestEachToleranceNamesItsFaultsAndItsAmount(t *testing.T) {
	for _, one := range All() {
		if one.Needs == nil || one.Amount == "" {
			t.Errorf("%s: needs %v and excuses %q; name both, or say noFault", one.Name, one.Needs, one.Amount)
		}
	}
}

func TestAToleranceNeedsAllItsFaults(t *testing.T) {
	two := &Tolerance{Needs: allOf(AgentKill, StoreOutage|StoreTimeout)}
	for happened, want := range map[Fault]string{
		0:                        "a killed agent",
		AgentStop | StoreOutage:  "a killed agent",
		AgentKill | Partition:    "a store outage or a store timeout",
		AgentKill | StoreTimeout: "",
	} {
		var have string
		l := NewLog()
		l.Unfounded = func(_ *Tolerance, _ quota.Key, missing Fault) { have = missing.String() }
		l.Happen(happened)
		l.Apply(two, "api|user=ann")
		if have != want || l.Permits(two) != (want == "") {
			t.Errorf("after %q: %q is missing, want %q", happened, have, want)
		}
	}
}

func TestOnlyARecentFaultExcuses(t *testing.T) {
	for name, tc := range map[string]struct {
		within, passed quota.Micros
		lasting        Fault
		want           bool
	}{
		"it has just ended":              {passed: Recent, want: true},
		"it is long over":                {passed: Recent + 1},
		"it still lasts":                 {passed: Recent + 1, lasting: Partition, want: true},
		"one that never began lasts":     {passed: Recent + 1, lasting: Election},
		"the tolerance has its own time": {within: quota.Second, passed: quota.Second + 1},
	} {
		l := NewLog()
		l.Happen(Partition)
		l.Age(tc.passed, tc.lasting)
		l.Happen(AgentStop)
		if have := l.Permits(&Tolerance{Needs: allOf(AgentStop, Partition|Election), Within: tc.within}); have != tc.want {
			t.Errorf("%s: have %v, want %v", name, have, tc.want)
		}
	}
}
