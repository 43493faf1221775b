package draw

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// DeclaredCosts adds a budget and a meter with `costs: after`, and the same with `costs: before`.
var DeclaredCosts = add(Feature{
	Name: "costs: before and after", OneIn: 3, Needs: all(Budgets), Since: quota.TeamsVersion,
})

// The keys of these rules. In each list, the budget comes before the meter.
var (
	CostsAfterKeys  = []string{"answer", "answer_meter"}
	CostsBeforeKeys = []string{"upload", "upload_meter"}
)

// declaring returns the rules for the keys of a budget and a meter.
func (b Budget) declaring(costs string, keys []string) []string {
	return []string{
		fmt.Sprintf("{key: %s, %s}", keys[0], b.limit(b.Requests, ", costs: "+costs)),
		fmt.Sprintf("{key: %s, rate_limit: {unit: %s, quota: {meter: true, costs: %s}}}", keys[1], b.Unit, costs),
	}
}
