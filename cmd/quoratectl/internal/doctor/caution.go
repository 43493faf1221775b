package doctor

import (
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkCaution warns of limits that stay short after an edit. It is silent about a census that is under way.
func checkCaution(c *quoratev1.Caution) []check {
	if c.GetReason() == "" || len(c.GetShortUs()) == 0 {
		return nil
	}
	return []check{{
		Check: "edits", OK: true, Found: show.Caution(c), Details: show.Shortfalls(c),
		Advice: "Fix that, or wait. quoratectl limits reset --rule ends it at once, " +
			"by giving each key of a rule one more burst",
	}}
}
