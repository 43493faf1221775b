package bookkeeper

import "testing"

// The plans have 10 and 30, and a request of the time 5 has named the second.
func TestALimitFollowsThePlanOfTheNewestRequest(t *testing.T) {
	rule := &Rule{Limit: 10, HasCounter: true}
	for name, tc := range map[string]struct {
		play                 func(l *Limit)
		least, most, toGrant int64
	}{
		"a newer request":      {func(l *Limit) { l.Choose(Request{Limit: 10, At: 6}, 9) }, 10, 10, 10},
		"an older request":     {func(l *Limit) { l.Choose(Request{Limit: 10, At: 4}, 9) }, 30, 30, 30},
		"a custom limit":       {func(l *Limit) { l.Custom = new(int64(50)) }, 50, 50, 50},
		"its plan is lowered":  {func(l *Limit) { l.Edit(rule, []int64{10, 20}) }, 20, 20, 20},
		"its plan is disabled": {func(l *Limit) { l.Edit(rule, []int64{10, 0}) }, 10, 30, 10},
		"an older request after a deletion": {func(l *Limit) {
			l.Delete()
			l.Choose(Request{Limit: 10, At: 4}, 9)
		}, 10, 10, 10},
		"a request names a former limit": {func(l *Limit) {
			l.Edit(rule, []int64{10, 20})
			l.Choose(Request{Limit: 30, At: 6}, 9)
		}, 10, 30, 20},
		"a restore": {func(l *Limit) {
			backup := *l
			l.Custom = new(int64(50))
			l.RollBack(backup)
		}, 30, 30, 30},
	} {
		var l Limit
		l.Edit(rule, []int64{10, 30})
		l.Choose(Request{Limit: 30, At: 5}, 5)
		tc.play(&l)
		if l.Least() != tc.least || l.Most() != tc.most || l.MostToGrant() != tc.toGrant {
			t.Errorf("%s: have %d to %d, and %d to grant; want %d to %d, and %d",
				name, l.Least(), l.Most(), l.MostToGrant(), tc.least, tc.most, tc.toGrant)
		}
	}
}
