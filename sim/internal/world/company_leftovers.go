package world

import "github.com/quorate/quorate/coordinator/budget"

// checkLeftovers checks that no connected region has a customer's limit or balance under a key without an account.
// Call it once the cluster is quiescent.
func (c *company) checkLeftovers() {
	if !deletesHints(c.w.truth.Version()) {
		return
	}
	var probes []budget.Ask
	for _, t := range c.logged {
		for _, b := range c.buyers {
			if key := t.account(b.name); !hasAccount(c.w.truth.Books(), key) {
				probes = append(probes, budget.Ask{Key: key})
			}
		}
	}
	for _, r := range c.w.regions {
		if c.w.session(r) == nil {
			continue
		}
		verdicts, _ := r.lines.store.Judge(r.lines.time(), probes)
		for i, v := range verdicts {
			if v.Terms != (budget.Terms{}) {
				c.w.violate("Leftover", "%s still has %+v of %s, which has no account", r.name, v.Terms, probes[i].Key)
			}
		}
	}
}
