package verdict

import (
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The reasons of agents that change the form of a verdict.
const (
	reasonExhausted     = "global_exhausted"
	reasonHeld          = "quota_held"
	reasonLeaseEmpty    = "lease_empty"
	reasonUnlimited     = "unlimited"
	reasonZeroLimit     = "zero_limit"
	reasonBlocked       = "blocked"
	reasonUnmatched     = "unmatched"
	reasonStoreDegraded = "store_degraded"
	reasonShadow        = "shadow"
	reasonNoRule        = "no_rule"
)

const (
	adviceDoctor      = "check the regions with `quoratectl doctor`"
	adviceIncomplete  = "add the other keys of a request to see whether it is admitted now"
	adviceWholeKey    = "explain those keys to see whether they are admitted now"
	adviceAnotherRule = "explain those keys to see their limit"

	adviceBalanceDiffers = "a top-up or the latest usage is still on its way, so explain again in a few seconds"
)

// reason words one reason for a denial.
type reason struct {
	now    string // for a dry run
	then   string // for a recorded denial
	advice string
	// dependsOnRequest is set if a dry run of one hit can be admitted while such denials go on.
	dependsOnRequest bool
}

var reasons = map[string]reason{
	reasonExhausted: {
		now: "the limit is used up", then: "too little of the limit was left",
		advice: "raise it for good with `quoratectl customers set --rate`, or for a while with `quoratectl limits set`",
	},
	reasonHeld: {
		now: "running calls hold what is left", then: "running calls held what was left",
		advice: "retry when they are settled, or reserve smaller estimates", dependsOnRequest: true,
	},
	"burst_exceeded": {
		now: "a request costs more than the whole limit", then: "the request cost more than the whole limit",
		advice: "send fewer hits in one request, or raise the limit", dependsOnRequest: true,
	},
	reasonLeaseEmpty: {
		now: "the region has used its share", then: "the region had used its share, and got no more in time",
		advice: "give the caller a longer timeout, or use `enforcement: local_first`", dependsOnRequest: true,
	},
	"delay_too_long": {
		now: "the request would be delayed for too long", then: "the request would have been delayed for too long",
		advice: "let the caller wait longer, or raise the limit", dependsOnRequest: true,
	},
	"coordinator_unreachable": {
		now:    "the region is partitioned from the coordinators",
		then:   "the region was partitioned from the coordinators, and had used its share",
		advice: adviceDoctor,
	},
	"region_unreachable": {
		now: "an unreachable region holds what is left", then: "an unreachable region held what was left",
		advice: adviceDoctor,
	},
	reasonStoreDegraded: {
		now: "the region's Redis is unavailable", then: "the region's Redis was unavailable",
		advice: "restore Redis, and " + adviceDoctor,
	},
	"unknown_region": {
		now: "the region is not registered", then: "the region was not registered",
		advice: "register it with `quoratectl regions add`",
	},
	reasonZeroLimit: {
		now: "the limit is 0", then: "the limit was 0", advice: "change the rule with `quoratectl rules apply`",
	},
	reasonBlocked: {
		now: "it is blocked or banned", then: "a block or a ban denied it", advice: "lift it with `quoratectl unblock`",
	},
	reasonUnmatched: {
		now:    "no rule matches, and the domain is strict",
		then:   "no rule matches this descriptor (check its spelling and case)",
		advice: "correct the descriptor, or add a rule for it",
	},
}

// admissions words the reasons for an admission that say more than the remaining tokens do.
var admissions = map[string]string{
	reasonNoRule:        "no rule matches",
	reasonUnlimited:     "the rule is unlimited",
	reasonShadow:        "it would be denied without shadow mode",
	"cold_start":        "its share is empty, but on_cold_start admits it",
	reasonStoreDegraded: "Redis is unavailable, so on_store_failure decides",
}

// reasonOf also words the reasons of later releases.
func reasonOf(name string) reason {
	if r, known := reasons[name]; known {
		return r
	}
	return reason{now: "the agent answers " + name, then: "the agent answered " + name}
}

// adviceFor is the function of that name, unless a region that gives no verdict explains an empty share. Then no
// timeout is long enough, because the leader cannot take back what that region holds.
func (x explanation) adviceFor(name string, l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) string {
	away := x.withOutcome(outcomeUnknown)
	if name == reasonLeaseEmpty && len(away) > 0 {
		return "the share of " + regionsOf(away) + " is out of reach, so " + adviceDoctor
	}
	return adviceFor(name, l, v)
}

// adviceFor says what an operator can do about a denial. l and v may be nil.
func adviceFor(name string, l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) string {
	temporary := temporaryOf(l)
	switch {
	case v.GetNoWait() && name == reasonLeaseEmpty:
		return "raise the limit's `cold_start_wait` above 0, or use `enforcement: local_first`"
	case (name == reasonHeld || name == reasonExhausted) && len(l.GetHoldsAwait()) > 0:
		return adviceDoctor
	case name != reasonExhausted && name != reasonZeroLimit:
	case v.GetOverride():
		return "the caller chooses this limit"
	case temporary.GetOwnRate():
		return "raise it with `quoratectl customers set --rate`"
	case temporary != nil:
		return "change it with `quoratectl limits set`, or end it with `quoratectl limits rm`"
	case l.GetBudget().GetPrepaid():
		return "add credit with `quoratectl customers top-up`"
	case l.GetBudget() != nil:
		return "raise it with `quoratectl customers set --limit`, or add credit with `quoratectl customers top-up`"
	}
	return reasonOf(name).advice
}

// Cause says in a sentence why a recorded request was denied.
func Cause(d *quoratev1.Denial) string { return capitalize(reasonOf(d.GetReason()).then) + "." }

// DenyingLimit returns the limit of a recorded denial. That is nil for a block, or if the rules no longer have it.
func DenyingLimit(set *rules.Set, d *quoratev1.Denial) *rules.Limit {
	for _, r := range set.Rules() {
		for i := range r.Limits {
			if r.ID == d.GetRule() && r.Limits[i].Name == d.GetLimitName() {
				return &r.Limits[i]
			}
		}
	}
	return nil
}

// IsRecent reports whether a recorded denial is young enough to be part of the verdict.
func IsRecent(d *quoratev1.Denial) bool { return ageOf(d) < 5*time.Minute }

// ageOf returns the time since a denial, by the leader's clock.
func ageOf(d *quoratev1.Denial) time.Duration {
	return time.Duration(d.GetAgeUs()) * time.Microsecond
}
