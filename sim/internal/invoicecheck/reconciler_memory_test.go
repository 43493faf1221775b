package invoicecheck

import "testing"

// customerOf100 returns a customer with a limit of 100, and whether a check of theirs has failed.
func customerOf100() (cust *Customer, isBroken *bool) {
	isBroken = new(bool)
	cust = NewReconciler(func(string, string, ...any) { *isBroken = true }).Customer("ann")
	cust.Offer(100)
	return cust, isBroken
}

func (cust *Customer) admitBy(by Admitter, cost int64) {
	by.Agents = 2
	by.CountsAll = true
	by.RecoveryTakes = 10
	by.Before = cust.Before("k", "eu", by.Name)
	cust.Admit(Admission{Key: "k", Region: "eu", Cost: cost, ByRule: 100, By: &by})
}

func TestTheStoreMayNotAdmitWhatAgentsHaveInMemory(t *testing.T) {
	for name, tc := range map[string]struct {
		last       Admitter
		cost       int64
		wantBroken bool
	}{
		"the rest":                      {last: Admitter{Name: "a", Now: 2}, cost: 20},
		"more":                          {last: Admitter{Name: "a", Now: 2}, cost: 21, wantBroken: true},
		"after the recovery":            {last: Admitter{Name: "a", Now: 11}, cost: 21},
		"an agent that has met nothing": {last: Admitter{Name: "c", Now: 2}, cost: 21},
	} {
		cust, isBroken := customerOf100()
		cust.admitBy(Admitter{Name: "a", FromMemory: true}, 30)
		cust.admitBy(Admitter{Name: "b", FromMemory: true}, 50)
		cust.Recovered("eu", 1)
		tc.last.RegionOwes = true
		cust.admitBy(tc.last, tc.cost)
		if *isBroken != tc.wantBroken {
			t.Errorf("%s: broken is %t", name, *isBroken)
		}
	}
}

func TestAnAgentAdmitsFromMemoryOnlyWhatItKnowsToBeLeft(t *testing.T) {
	for cost, wantBroken := range map[int64]bool{10: false, 11: true} {
		cust, isBroken := customerOf100()
		cust.admitBy(Admitter{Name: "b"}, 60)
		cust.admitBy(Admitter{Name: "a"}, 30)
		cust.admitBy(Admitter{Name: "a", FromMemory: true, KnowsUsage: true}, cost)
		if *isBroken != wantBroken {
			t.Errorf("with %d from memory: broken is %t", cost, *isBroken)
		}
	}
}
