package invoicecheck

import "testing"

func TestAHoldCountsUntilItIsReleasedOrExpires(t *testing.T) {
	const until = 100
	hold := Hold{Net: 30, Until: until}
	whileSilent := func(region, silent string, isStrict bool) Step {
		return Step{
			Now: until + expiresWithin, Holds: []Hold{{Net: 30, Until: until, Region: region}},
			Expires: true, Awaited: []string{silent}, IsStrict: isStrict,
		}
	}
	for name, tc := range map[string]struct {
		step        Step
		least, most int64
	}{
		"it is open":                  {Step{Holds: []Hold{hold}}, 30, 30},
		"it is released":              {Step{Holds: []Hold{hold, {Net: -30, Until: until}}}, 0, 0},
		"its release is listed first": {Step{Holds: []Hold{{Net: -30}, hold}}, 0, 30},
		"it is due":                   {Step{Now: until, Holds: []Hold{hold}}, 0, 30},
		"it has expired":              {Step{Now: until + expiresWithin, Holds: []Hold{hold}, Expires: true}, 0, 0},

		"its own region is silent":       {whileSilent("eu", "eu", true), 0, 30},
		"another region is silent":       {whileSilent("eu", "us", true), 0, 0},
		"it may be of the silent region": {whileSilent("", "us", true), 0, 30},
		"its budget is local-first":      {whileSilent("eu", "eu", false), 0, 0},
	} {
		for _, held := range []int64{0, 30} {
			isBroken := false
			tc.step.After.Held = held
			New(func(string, string, ...any) { isBroken = true }).checkHeld(new(customerState), &tc.step)
			if isBroken != (held < tc.least || held > tc.most) {
				t.Errorf("%s: with %d held, broken is %t", name, held, isBroken)
			}
		}
	}
}
