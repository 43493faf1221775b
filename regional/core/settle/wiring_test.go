package settle

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// The leader offers deferred settlements to a new agent on another stream than the rules, so an offer can arrive first.
func TestAnOfferBeforeTheRulesLosesNoSettlement(t *testing.T) {
	r := newRegion(1)
	r.loses = 1
	stopping := r.agent()
	stopping.cfg.Plan = cannotPlan
	_, _ = stopping.Settle(t.Context(), "id", job("a", 5))
	for _, d := range stopping.Leave() {
		r.kept[d.ID] = d
	}
	r.loses = 0

	enforcer := decider.New(decider.Config{})
	starting := r.agent()
	starting.cfg.MayAdopt = AgentConfig("new", enforcer, nil, nil).MayAdopt
	plan := starting.cfg.Plan
	starting.cfg.Plan = func(req enforce.Request, partitions int) (Plan, error) {
		if err := enforcer.Validate(req); err != nil {
			return nil, err
		}
		return plan(req, partitions)
	}
	r.offer(t, starting)
	starting.Retry(t.Context())

	adoption, err := lease.Borrow("eu", quota.Config{
		Version: 1,
		Cluster: quota.NewestVersion,
		Shares:  quota.Shares{{Region: "eu", Weight: 1}},
		Sources: []quota.Source{{Name: "d.yaml", Text: "domain: d"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	enforcer.Adopt(adoption)
	r.offer(t, starting)
	starting.Retry(t.Context())
	if len(r.applied) != 1 || len(r.kept) != 0 {
		t.Errorf("it is settled %d times, and %d are still kept", len(r.applied), len(r.kept))
	}
}
