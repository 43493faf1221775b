package doctor

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

// checkFullMeters warns about accounts that approach the largest total of a period. It returns nil if there are none.
func checkFullMeters(a *quoratev1.GetRulesResponse) []check {
	if len(a.GetFullMeters()) == 0 {
		return nil
	}
	return []check{{
		Check: "meters", OK: true, Found: "usage is not counted once a meter is full", Details: a.GetFullMeters(),
		Advice: "Start a new period with `quoratectl customers renew`, or count in larger units with `hits_per_request`",
	}}
}
