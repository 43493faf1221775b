package uplink

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestADryRunNamesTheLimitThatMayNotWait(t *testing.T) {
	rule := &rules.Rule{ID: "api/user"}
	emptyShare := func(name string, wait time.Duration) enforce.Status {
		limit := &rules.Limit{Name: name, ColdStartWait: wait}
		return enforce.Status{Over: true, Reason: enforce.LeaseEmpty, Rule: rule, Limit: limit}
	}
	limits := []enforce.Status{emptyShare("day", time.Second), emptyShare("hour", 0)}
	v := answerOf(&enforce.Decision{Over: true, Statuses: limits[:1], Limits: limits}).GetVerdict()
	if !v.GetNoWait() || v.GetLimitName() != "hour" {
		t.Errorf("the verdict is %v", v)
	}
}
