package budget

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAJumpOfTimeClosesThePeriodsOfAnAccountThatWasOnItsWay(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(100, "day", "algorithm: fixed_window"))
	jump := Posting{Now: began + 9*day}
	jump.Windows = w.books.windowsAt(jump.Now, nil)
	jump.Now = jump.Windows[0].End - 1
	jump.Turn = w.books.turnAfterSkip(jump.Now, jump.Windows)
	w.hand((&Ask{Key: ann, Made: began + w.now}).Entry(tokens(60)))
	w.post(jump)
	seen := w.books.Usage(ann).Customer.Closed
	w.post(Posting{Now: jump.Now + 1, Windows: w.books.windowsAt(jump.Now+1, nil)})
	if closed := w.books.Usage(ann).Customer.Closed; len(seen) != 2 || !slices.Equal(closed[:2], seen) {
		t.Errorf("%+v have become %+v", seen, closed)
	}
}
