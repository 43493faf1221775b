package doctor

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

// checkEviction reports regions whose Redis may evict keys. It never reports success, because a server can hide its
// policy, and agents up to 0.2.0 do not report it.
func checkEviction(regions []*quoratev1.Region) []check {
	var problems []string
	for _, r := range regions {
		if policy := r.GetEviction(); policy != "" {
			problems = append(problems, "Redis in "+r.GetName()+" has maxmemory-policy "+policy)
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return []check{result("eviction", "", problems,
		"When it is full, it evicts keys: limits admit too much, and charges are lost before they are billed. "+
			"Set maxmemory-policy noeviction on all its servers, and in their configuration files")}
}
