package fsm

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheStateOfVersion12SurvivesItsEncoding(t *testing.T) {
	want := wholeBooks()
	want.Accounts[0].LowestPlan = 3
	want.FormerLimits = []budget.FormerLimit{{Rule: "api/plan", Customer: 1 << 63, Limit: 9, Version: 4, Until: 29}}
	want.Erasures = []budget.Erasure{{At: 27, Marks: []uint64{1, 2}, Domain: 1 << 63}}
	for i := range 2 * partBytes / 4000 {
		want.Lines[1].Overgranted = append(want.Lines[1].Overgranted, quota.Key(fmt.Sprintf("api|user=%04000d", i)))
	}
	want.Accounts[0].Customer = &budget.Customer{Late: []budget.LateUsage{{In: 8, Of: 7, Tokens: 6}}}
	want.Retired[3] = budget.Retired{First: 5, Keys: want.Lines[1].Overgranted}
	want.Lines[1].Retired = budget.RetiredProgress{Confirmed: 5, Told: 6, Resync: true}
	if have, err := ReadSnapshot(bytes.NewReader(written(t, want))); err != nil || !reflect.DeepEqual(have.Books, want) {
		t.Errorf("the books have changed: %v", err)
	}
	post := budget.Command{Accounts: want.Accounts, Tombstones: want.Erasures, AgentTime: 9}
	if have := toCommand(fromCommand(post)); !reflect.DeepEqual(have, post) {
		t.Errorf("have %+v, want %+v", have, post)
	}
}
