package bookkeeper

import "testing"

// The plans have 10 and 30, and a request of the time 5 has named the larger.
func TestALimitFollowsThePlanOfTheNewestRequest(t *testing.T) {
	const free, paid PlanID = 1, 2
	edit := func(l *Limit, plans map[PlanID]int64) { l.Edit(Rule{Limit: 10, Plans: plans, IsChosen: true}) }
	setPaid := func(l *Limit, limit int64) { edit(l, map[PlanID]int64{free: 10, paid: limit}) }
	askFree := func(l *Limit, at int64) { l.Choose(Request{Plan: free, Limit: 10, At: at}, 9) }
	for name, tc := range map[string]struct {
		play                 func(l *Limit)
		least, most, toGrant int64
	}{
		"a newer request":      {func(l *Limit) { askFree(l, 6) }, 10, 10, 10},
		"an older request":     {func(l *Limit) { askFree(l, 4) }, 30, 30, 30},
		"a custom limit":       {func(l *Limit) { l.Custom = new(int64(50)) }, 50, 50, 50},
		"its plan is lowered":  {func(l *Limit) { setPaid(l, 20) }, 20, 20, 20},
		"its plan is disabled": {func(l *Limit) { setPaid(l, 0) }, 0, 30, 10},
		"its plan is removed":  {func(l *Limit) { edit(l, map[PlanID]int64{free: 10}) }, 10, 30, 10},
		"its plan is enabled again": {func(l *Limit) {
			setPaid(l, 0)
			setPaid(l, 20)
		}, 20, 20, 20},
		"an older request after a deletion": {func(l *Limit) {
			l.Delete()
			askFree(l, 4)
		}, 10, 10, 10},
		"a request names a former limit": {func(l *Limit) {
			setPaid(l, 20)
			l.Choose(Request{Plan: paid, Limit: 30, At: 6}, 9)
		}, 20, 20, 20},
	} {
		var l Limit
		setPaid(&l, 30)
		l.Choose(Request{Plan: paid, Limit: 30, At: 5}, 5)
		tc.play(&l)
		if l.Least() != tc.least || l.Most() != tc.most || l.MostToGrant() != tc.toGrant {
			t.Errorf("%s: have %d to %d, and %d to grant; want %d to %d, and %d",
				name, l.Least(), l.Most(), l.MostToGrant(), tc.least, tc.most, tc.toGrant)
		}
	}
}
