package bookkeeper

import (
	"testing"

	"pgregory.net/rapid"
)

func TestSeatsAreTakenAsByOneTokenAtATime(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		amount := rapid.Int64Range(0, 30)
		own := amount.Draw(t, "own")
		s := Seats{Imported: amount.Draw(t, "imported")}
		isTaken := map[int64]bool{}
		var charged int64
		for range rapid.IntRange(0, 6).Draw(t, "calls") {
			cost := amount.Draw(t, "cost")
			limit := 3 * amount.Draw(t, "limit")
			s.Serve(cost, limit)
			charged += cost
			for seat := max(limit, own); seat > s.Imported && cost > 0; seat-- {
				if !isTaken[seat] {
					isTaken[seat] = true
					cost--
				}
			}
		}
		if have := min(charged, s.Entitlement(own)); have != int64(len(isTaken)) {
			t.Errorf("have %d seated, want %d", have, len(isTaken))
		}
	})
}
