package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/fault"
)

const budgetsName = "budgets"

// hasBudgets reports whether Draw gives a seed a world with budgets. It is every fifth one.
func hasBudgets(seed uint64) bool { return seed%5 == 4 }

// budgetWorld draws a world for the explorer: small budgets, few keys, and edits that change everything about them.
func budgetWorld(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0xb0d6e75))
	p := Plan{
		Name: budgetsName, Explore: true, Faults: fault.Draw(r), Prefetch: r.IntN(4) == 0,
		Start: 4 * quota.Second, Heal: 44 * quota.Second, Duration: 45 * quota.Second,
		Deadline: oneOf(r, 0, 0, quota.Second/50),
	}
	if r.IntN(3) > 0 { // in a slow network few rounds end, and little happens to the books
		p.Faults.Network.Jitter, p.Faults.Network.Loss = min(p.Faults.Network.Jitter, 80*quota.Second/1000), p.Faults.Network.Loss/8
	}
	p.Faults.Nonsense, p.Faults.Limits = 0, temporaryLimits(seed)
	agents := 1 + r.IntN(2)
	for _, name := range []string{"ap", "eu", "us", "sa"}[:oneOf(r, 2, 2, 3, 3, 4)] {
		p.Regions = append(p.Regions, Region{Name: name, Weight: int64(1 + r.IntN(3)), Agents: agents})
	}
	d := budgetDocument{
		key: "user", unit: oneOf(r, "day", "day", "month"), algorithm: drawAlgorithm(r), requests: 10 + r.IntN(200), standing: oneOf(r, 0, 0.1, 0.5, 0.9, 1),
		policies: oneOf(r, "on_store_failure: local", "on_store_failure: local", "on_store_failure: deny", "on_store_failure: allow, on_disconnect: allow", "on_cold_start: admit"),
		plans:    r.IntN(3) == 0,
	}
	p.Rules, p.Keys = d.sources(), d.keys(r)
	for range 4 {
		p.Edited = append(p.Edited, d.edited(r).sources())
	}
	return p
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func drawAlgorithm(r *rand.Rand) string {
	return oneOf(r, "token_bucket", "token_bucket", "sliding_window_log", "sliding_window_log", "fixed_window", "fixed_window, time_zone: America/New_York")
}

// budgetDocument is the rules of a world with budgets. They also have a rate for each address.
type budgetDocument struct {
	key, unit, algorithm, policies string
	requests                       int
	standing                       float64
	own                            int  // the limit in a rule for ann alone, 0 for no such rule
	plans                          bool // two rules share a counter
}

// edited returns the document with other numbers. Sometimes ann gets a rule of her own, the key is misspelt, or the algorithm changes.
func (d budgetDocument) edited(r *rand.Rand) budgetDocument {
	d.requests, d.standing = max(1, oneOf(r, d.requests, d.requests, d.requests/2, d.requests/10, 3*d.requests)), float64(r.IntN(11))/10
	switch r.IntN(12) {
	case 0, 1, 2, 3:
		d.own = 1 + r.IntN(2*d.requests)
	case 4:
		d.key = "usr"
	case 5:
		d.algorithm = drawAlgorithm(r)
	}
	return d
}

func (d budgetDocument) sources() []quota.Source {
	if d.algorithm != "token_bucket" { // windows have no advances
		d.policies = strings.Replace(d.policies, "on_cold_start: admit", "on_store_failure: local", 1)
	}
	limit := func(requests int, more string) string {
		return fmt.Sprintf("rate_limit: {unit: %s, requests_per_unit: %d, quota: {algorithm: %s, standing_share: %g, %s%s}}", d.unit, requests, d.algorithm, d.standing, d.policies, more)
	}
	lines := []string{
		"domain: api", "descriptors:",
		"  - key: address\n    rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}",
		fmt.Sprintf("  - key: %s\n    %s", d.key, limit(d.requests, "")),
	}
	if d.own > 0 {
		lines = append(lines, "  - key: user\n    value: ann\n    "+limit(d.own, ""))
	}
	for i := 0; d.plans && i < len(planNames); i++ {
		lines = append(lines, fmt.Sprintf("  - key: plan\n    value: %s\n    descriptors:\n      - key: user\n        %s", planNames[i], limit(d.requests*(1+2*i), ", counter: plan")))
	}
	return []quota.Source{{Name: "api.yaml", Text: strings.Join(lines, "\n") + "\n"}}
}

var planNames = []string{"free", "paid"}

// keys returns the keys of requests. Ann and Meg are in one shard. Those with a plan, and those with an override, are one customer each.
func (d budgetDocument) keys(r *rand.Rand) (all []Key) {
	for _, name := range []string{"ann", "meg", "bob"}[:oneOf(r, 1, 2, 3)] {
		all = append(all, Key{Domain: "api", Entries: []rules.Entry{{Key: "user", Value: name}}})
	}
	for i := 0; d.plans && i < len(planNames); i++ {
		all = append(all, Key{Domain: "api", Entries: []rules.Entry{{Key: "plan", Value: planNames[i]}, {Key: "user", Value: "ann"}}})
	}
	for i := range oneOf(r, 0, 0, 0, 2) {
		o, _ := rules.ParseOverride(fmt.Sprintf("%d/%s", d.requests*(1+i), d.unit))
		all = append(all, Key{Domain: "api", Entries: []rules.Entry{{Key: "user", Value: "eve"}}, Override: o})
	}
	return all
}
