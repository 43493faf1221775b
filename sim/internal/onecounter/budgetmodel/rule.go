package budgetmodel

import (
	"fmt"
	"strings"
)

// Algorithm is the `algorithm` of a budget, or Prepaid.
type Algorithm string

// The algorithms of budgets.
const (
	FixedWindow    Algorithm = "fixed_window"
	TokenBucket    Algorithm = "token_bucket"
	LeakyBucket    Algorithm = "leaky_bucket"
	SlidingLog     Algorithm = "sliding_window_log"
	SlidingCounter Algorithm = "sliding_window_counter"
	Prepaid        Algorithm = "prepaid"
)

// withoutPeriods are the algorithms that free usage gradually.
var withoutPeriods = []Algorithm{TokenBucket, LeakyBucket, SlidingLog, SlidingCounter}

// The plans of a rule that has some. Customers start on Pro.
const (
	Pro  = "pro"
	Free = "free"
)

// MeterName is the name of a rule's meter of final costs.
const MeterName = "billed"

// Rule is the budget of one domain, whose customers have the key `org`.
type Rule struct {
	Algorithm  Algorithm
	LocalFirst bool
	// With Plans, Pro has Limit and Free has FreeLimit, and they share a counter.
	Plans            bool
	Limit, FreeLimit int64
	// StandingPercent is the `standing_share`, or 0 for the default.
	StandingPercent int64
	Metered         bool

	renames, counterRenames int
	// removedAs has the accountName at each removal of the rule.
	removedAs []string
}

// HasPeriods reports whether the export divides the usage into periods. Only such a budget can be local-first.
func (r *Rule) HasPeriods() bool { return r.Algorithm == FixedWindow || r.Algorithm == Prepaid }

func (r *Rule) isBucket() bool { return r.Algorithm == TokenBucket || r.Algorithm == LeakyBucket }

// Unit returns the period of the limit. Buckets are yearly, so that they refill little during a scenario.
func (r *Rule) Unit() string {
	if r.HasPeriods() {
		return "month"
	}
	return "year"
}

// Name returns the name of the budget. It has none until it is renamed, or gets a meter beside it.
func (r *Rule) Name() string {
	if r.renames == 0 && !r.Metered {
		return ""
	}
	return fmt.Sprintf("plan-%d", r.renames)
}

// accountName returns the name under which usage is counted.
func (r *Rule) accountName() string {
	if r.Plans {
		return fmt.Sprintf("calls-%d", r.counterRenames)
	}
	return r.Name()
}

func (r *Rule) limitOf(plan string) int64 {
	switch {
	case r.Algorithm == Prepaid:
		return 0
	case plan == Free:
		return r.FreeLimit
	}
	return r.Limit
}

// Edit applies a step that edits the rule.
func (r *Rule) Edit(s Step) {
	switch s.Op {
	case Resize:
		r.Limit = s.N
	case ResizeFree:
		r.FreeLimit = s.N
	case Rename:
		r.renames++
	case RenameCounter:
		r.counterRenames++
	case SwitchMode:
		r.LocalFirst = !r.LocalFirst
	case SwitchAlgorithm:
		r.Algorithm = withoutPeriods[s.N]
	case SetStanding:
		r.StandingPercent = s.N
	case AddMeter:
		r.Metered = true
	case RemoveAndRestore:
		r.removedAs = append(r.removedAs, r.accountName())
	default:
		panic("not an edit of a rule: " + s.Op)
	}
}

// Document returns the rule as a YAML document.
func (r *Rule) Document(domain string) string {
	text := fmt.Sprintf("---\ndomain: %s\ndescriptors:\n", domain)
	if !r.Plans {
		return text + "- " + r.descriptor(Pro) + "\n"
	}
	for _, plan := range []string{Free, Pro} {
		text += fmt.Sprintf("- {key: plan, value: %s, descriptors: [%s]}\n", plan, r.descriptor(plan))
	}
	return text
}

func (r *Rule) descriptor(plan string) string {
	budget := "quota: {" + r.quota() + "}"
	if r.Algorithm != Prepaid {
		budget = fmt.Sprintf("unit: %s, requests_per_unit: %d, %s", r.Unit(), r.limitOf(plan), budget)
	}
	if r.Name() == "" {
		return "{key: org, rate_limit: {" + budget + "}}"
	}
	limits := fmt.Sprintf("{name: %s, %s}", r.Name(), budget)
	if r.Metered {
		meter := "meter: true, counts: final"
		if r.Plans {
			meter += ", counter: " + MeterName
		}
		limits += fmt.Sprintf(", {name: %s, unit: month, quota: {%s}}", MeterName, meter)
	}
	return "{key: org, rate_limits: [" + limits + "]}"
}

func (r *Rule) quota() string {
	keys := []string{"algorithm: " + string(r.Algorithm)}
	if r.Algorithm == Prepaid {
		keys = []string{"prepaid: true"}
	}
	if r.LocalFirst {
		keys = append(keys, "enforcement: local_first")
	}
	if r.StandingPercent > 0 {
		keys = append(keys, fmt.Sprintf("standing_share: %v", float64(r.StandingPercent)/100))
	}
	if r.Plans {
		keys = append(keys, "counter: "+r.accountName())
	}
	return strings.Join(keys, ", ")
}
