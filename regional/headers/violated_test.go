package headers

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAViolatedPolicyHasTheNameOfTheHeader(t *testing.T) {
	d := enforce.Decision{Over: true, Statuses: []enforce.Status{
		{Rule: &rules.Rule{ID: "shop/user"}, Limit: limit("größte", 5, time.Minute), Over: true},
	}}
	_, policy := structured(d)
	have := Violated(d)
	if len(have) != 1 || have[0] != "gr%C3%B6%C3%9Fte" || !strings.HasPrefix(policy, `"`+have[0]+`"`) {
		t.Errorf("have %q, and the header %s", have, policy)
	}
}
