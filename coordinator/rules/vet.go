package rules

// Documents are read in up to three steps:
//
//	                                               Accepted  AcceptedHere  Parse
//	read    text becomes a Set                        x           x          x
//	locate  time zones are looked up on this machine              x          x
//	vet     checks that only new rules must pass                             x
//
// Logs, snapshots, backups and Redis have documents that some release has accepted. So the first step never refuses
// more than a release did, and never gives a document another meaning. It can only learn new keys, with their own
// mistakes. Every other new check goes into stricter. Such a check sees a finished rule, so it cannot change a meaning.
// Only the bounds of size.go cannot wait for that: Parse stops reading at the first one.

// stricter are the checks that new rules must pass, and stored ones need not. Each returns what is wrong with a
// rule and how to correct it, or nothing.
var stricter = []func(*Rule) (mistake string){longRuleNames}

// Vet makes those checks of Parse that Accepted leaves out, for the rules that an edit adds or changes. So a stored
// rule does not stand in the way of an edit of other rules. The error is of type Problems.
func Vet(old, new *Set) error {
	var problems Problems
	for _, domain := range new.Domains() {
		var was *node
		if old != nil {
			was = old.domains[domain]
		}
		problems = append(problems, new.domains[domain].newLongNames(was)...)
	}
	var untouched func(id string) bool
	for _, r := range new.Rules() {
		for _, check := range stricter {
			mistake := check(r)
			if mistake == "" {
				continue
			}
			if untouched == nil {
				untouched = sameRules(old, new)
			}
			if !untouched(r.ID) {
				problems = append(problems, Problem{File: r.File, Line: r.Line, Message: mistake})
			}
		}
	}
	if len(problems) > 0 {
		return problems.Sorted()
	}
	return nil
}

// sameRules returns a function that reports whether a rule of new is the same in old.
func sameRules(old, new *Set) func(id string) bool {
	changed := map[string]bool{}
	for _, c := range Diff(old, new) {
		changed[c.RuleID] = true
	}
	return func(id string) bool { return !changed[id] }
}
