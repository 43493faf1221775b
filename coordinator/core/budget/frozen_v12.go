package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 12 and older must keep their meaning.

// version12 is the behaviour of cluster version 12, as overrides of version14 (see version.go).
type version12 struct{ version14 }

// assumesPlan takes the smallest plan for a fact, so imported usage can reach its thresholds.
func (version12) assumesPlan(*accountContext, *account) bool { return false }

// storePlan does not date the plan, so a request from before the change can replace it.
func (version12) storePlan(_ *accountContext, a *account, _ *Change, p usage.PlanLimit) { a.setPlan(p) }

func (version12) noteImported(*account, quota.Tokens) {}

// indexFinalMeters finds none, so estimates count towards all thresholds.
func (version12) indexFinalMeters(*rules.Set) finalMeters { return finalMeters{} }

// evictFromTimeline also removes a stretch that reaches into a later period, so a refund can miss a late charge.
func (version12) evictFromTimeline(a *account, oldest Period) { a.trimTimeline(oldest) }

// endOfLatePeriods ignores the entry, so usage that is more than maxLatePeriods old is not covered.
func (version12) endOfLatePeriods(a *account, _ quota.Micros) quota.Micros { return a.period.Start }
