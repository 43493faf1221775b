package lease

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Without groups, the rule that takes over a removed rule's keys starts empty. No other rule does.
func TestVersion10SparesOnlyDisjointRules(t *testing.T) {
	for _, algorithm := range algorithms {
		r := newEditedRegion(t, algorithm)
		r.cluster = quota.FleetVersion
		kept := []string{r.tenant("value: 'b*',", 100), r.tenant("", 100)}
		r.edit(append(kept, r.tenant("value: 'a*',", 20))...)
		r.edit(kept...)
		r.edit(kept...)
		r.wantTokens("base", 25)
		r.wantTokens("acme", 0)
		r.wantTokens("globex", 0)
		if groups := r.cur.history.Groups; groups != nil {
			t.Errorf("the record has groups, which older agents ignore: %v", groups)
		}
	}
}
