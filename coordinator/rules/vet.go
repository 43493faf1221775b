package rules

import "slices"

// Documents are read in up to three steps:
//
//	                                               Accepted  AcceptedHere  Parse
//	read    text becomes a Set                        x           x          x
//	locate  time zones are looked up on this machine              x          x
//	vet     checks that only new rules must pass                             x
//
// Logs, snapshots, backups and Redis hold documents that an earlier release accepted, so the first step must never
// reject or reinterpret them. It may only add new fields and validate those. Every other new check belongs in
// stricter or in flawChecks, which see fully parsed rules and so cannot change their meaning. The size limits in
// size.go are the exception: Parse stops as soon as one is exceeded.

// stricter lists the checks that apply to new rules but not to stored ones. Each returns an error message with a
// suggested fix, or "".
var stricter = []func(*Rule) (message string){longRuleNames}

// Vet runs the checks that Parse performs and Accepted skips, but only on added or changed rules, so that an existing
// rule never blocks an unrelated edit. The error is of type Problems.
func Vet(old, new *Set) error {
	return vet(old, new, append(problemsOf(refusedFlaws(old, new)), new.unnamedAlgorithms(old)...))
}

// VetParts is Vet without a cluster, whose other parts of a domain may have the names that `replaces` uses.
func VetParts(given *Set) error {
	mayBeElsewhere := func(f flaw) bool { return f.replaces != "" && given.domains[f.node.rule.Domain].hasParts }
	refused := slices.DeleteFunc(refusedFlaws(nil, given), mayBeElsewhere)
	return vet(nil, given, append(problemsOf(refused), given.unnamedAlgorithms(nil)...))
}

// vet adds to some problems those that not even rules from xDS may have.
func vet(old, new *Set, problems Problems) error {
	for _, domain := range new.Domains() {
		var oldRoot *node
		if old != nil {
			oldRoot = old.domains[domain]
		}
		problems = append(problems, new.domains[domain].newLongNames(oldRoot)...)
	}
	var isUnchanged func(id string) bool
	for _, r := range new.Rules() {
		for _, check := range stricter {
			message := check(r)
			if message == "" {
				continue
			}
			if isUnchanged == nil {
				isUnchanged = unchangedRules(old, new)
			}
			if !isUnchanged(r.ID) {
				problems = append(problems, Problem{File: r.File, Line: r.Line, Message: message})
			}
		}
	}
	if len(problems) > 0 {
		return problems.Sorted()
	}
	return nil
}

// unchangedRules returns a predicate that reports whether a rule is unchanged between old and new.
func unchangedRules(old, new *Set) func(id string) bool {
	changed := map[string]bool{}
	for _, c := range Diff(old, new) {
		changed[c.RuleID] = true
	}
	return func(id string) bool { return !changed[id] }
}
