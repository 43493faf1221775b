package rules

import "fmt"

// UnknownReplaces warns about rules that replace a name which no rule of their domain has. Another part of the domain
// may have it, so the result holds only if the set has all parts. lint.Doubts includes these warnings.
func (s *Set) UnknownReplaces() Problems { return problemsOf(s.replacesFlaws()) }

func (s *Set) replacesFlaws() (all []flaw) {
	names := map[Entry]bool{}
	limits := map[Entry]bool{}
	for _, r := range s.Rules() {
		names[Entry{r.Domain, r.Name}] = true
		for _, l := range r.Limits {
			limits[Entry{r.Domain, l.Name}] = true
		}
	}
	for _, r := range s.Rules() {
		for _, name := range r.Replaces {
			if names[Entry{r.Domain, name}] {
				continue
			}
			why := "and no rule of this domain has that name; correct it, or remove it from `replaces`"
			if limits[Entry{r.Domain, name}] {
				why = "which is one of several limits in `rate_limits`: " +
					"only a whole rule with the `name` of its `rate_limit` can be replaced"
			}
			message := fmt.Sprintf("%s replaces %s, %s", quoted(r.ID), quoted(name), why)
			all = append(all, flaw{flawID{descriptor: r.ID, replaces: name}, r.node, message})
		}
	}
	return all
}
