package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// "1 per day" means a calendar day, but "1 per 24 hours" can mean a cooldown or a window, and a window admits two
// across midnight. So a limit of a day or more that is no calendar period has no default algorithm. One that is in
// effect keeps its algorithm until it is changed.

// unnamedAlgorithm is such a limit in a document that is read with Defaults.
type unnamedAlgorithm struct {
	rule  *Rule
	index int // in the rule's limits
	line  int
}

// isCalendarPeriod reports whether the limit is for a day, a week, a year, or months that divide a year.
func (l *Limit) isCalendarPeriod() bool {
	return l.Unit.Period() >= quota.MicrosOf(day) && (l.Multiplier == 1 || l.Unit == UnitMonth && 12%l.Multiplier == 0)
}

// keepsBucket reports whether l is in effect as a token bucket. Its rule is still being read, so l has the name from
// the document, which a single limit loses.
func (d *defaulter) keepsBucket(rule *Rule, l *Limit) bool {
	was := d.inForce.counterpartOf(rule)
	if was == nil || d.isMigration {
		return false
	}
	return slices.ContainsFunc(was.Limits, func(old Limit) bool {
		return (old.Name == l.Name || old.Name == "") && old.Algorithm == TokenBucket
	})
}

// counterpartOf returns the rule of s that has the same descriptors as a rule of another set, or nil.
func (s *Set) counterpartOf(rule *Rule) *Rule {
	if !s.HasDomain(rule.Domain) {
		return nil
	}
	n := s.domains[rule.Domain]
	for _, step := range rule.node.path() {
		n = n.exact[Entry{step.key, step.value}]
		if n == nil {
			return nil
		}
	}
	return n.rule
}

// unnamedAlgorithms returns a problem for each limit of s that must name its algorithm. old may be nil.
func (s *Set) unnamedAlgorithms(old *Set) (problems Problems) {
	for _, u := range s.unnamed {
		l := &u.rule.Limits[u.index]
		if was := old.counterpartOf(u.rule); was != nil && l.equals(was.limitByName(l.Name)) {
			continue
		}
		problems = append(problems, Problem{File: u.rule.File, Line: u.line, Message: l.algorithmAdvice()})
	}
	return problems
}

// equals reports whether Diff would find no change between two limits. other may be nil.
func (l *Limit) equals(other *Limit) bool {
	return other != nil && slices.Equal(l.facts(), other.facts())
}

func (l *Limit) algorithmAdvice() string {
	return fmt.Sprintf("the limit %s is not for a calendar period, so its `quota` must name an algorithm: "+
		"`algorithm: token_bucket` refills steadily, like a cooldown; `algorithm: fixed_window, align: epoch` resets "+
		"in blocks since 1970, and can admit twice the limit around a reset. "+
		"`dialect: envoyproxy` chooses the window", l)
}
