package doctor

import (
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkEviction reports regions whose Redis may evict keys. It never reports success, because a server can hide its
// policy.
func checkEviction(regions []*quoratev1.Region, budgets bool) []check {
	var problems []string
	for _, r := range regions {
		if policy := r.GetEviction(); policy != "" {
			problems = append(problems, "Redis in "+r.GetName()+" has maxmemory-policy "+policy)
		}
	}
	if len(problems) == 0 {
		return nil
	}
	effect := "limits admit too much"
	if budgets {
		effect += ", and charges are lost before they are billed"
	}
	return []check{result("eviction", "", problems, "When it is full, it evicts keys: "+effect+". "+
		"Set maxmemory-policy noeviction on all its servers, and in their configuration files")}
}

// rulesHaveBudgets reports whether any limit is a budget. Rules of a newer release, which do not parse, may have one.
func rulesHaveBudgets(inEffect *quoratev1.GetRulesResponse) bool {
	set, err := rules.Accepted(protoconv.ToSources(inEffect.GetSources()))
	return err != nil || len(set.Budgets()) > 0
}
