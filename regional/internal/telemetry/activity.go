package telemetry

import (
	"cmp"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// activityEvery is how often an agent says what it has decided.
	activityEvery = time.Second
	// maxActivityPause is how often it does at least, however busy it is. That is when an operator looks.
	maxActivityPause = 2 * time.Second
	// maxActivityRules bounds the rules in one message.
	maxActivityRules = 500
)

// activity says what this agent has decided, for people who look at the coordinators. It reads the counters
// of the metrics, so decisions cost no more. Only the sync loop uses it.
type activity struct {
	metrics *metrics
	denials *budgetDenials // may be nil
	latest  *latestDenials // may be nil
	heavy   *heavyHitters  // may be nil
	version string

	reported, now decided   // as last delivered, and as last collected
	pause         time.Time // collect nothing before
}

// decided are counts since the start of the agent.
type decided struct {
	at      time.Time
	rules   map[string]quota.RuleActivity
	answers uint64
	seconds float64 // that the answers took together
}

// Collect returns what was decided since the last activity that was delivered, nil if it is too early or
// there was nothing.
func (a *activity) Collect() *quota.Activity {
	began := time.Now()
	if began.Before(a.pause) {
		a.heavy.postpone(max(a.pause.Sub(began), hittersWait)) // the next renewal usually comes sooner
		return nil
	}
	a.now = a.metrics.read(began)
	pause := max(activityEvery, 200*time.Since(began)) // half a percent of a core
	a.pause = began.Add(min(pause, maxActivityPause))
	out := &quota.Activity{Window: a.now.at.Sub(a.reported.at), Version: a.version, HeavyHitters: a.heavy.take(began)}
	for id, n := range a.now.rules {
		before := a.reported.rules[id]
		n.Admitted, n.Denied = max(0, n.Admitted-before.Admitted), max(0, n.Denied-before.Denied)
		if n.Admitted+n.Denied > 0 {
			out.Rules = append(out.Rules, n)
		}
	}
	if len(out.Rules)+len(out.HeavyHitters) == 0 {
		a.reported.at = a.now.at
		return nil
	}
	slices.SortFunc(out.Rules, func(x, y quota.RuleActivity) int {
		return cmp.Or(cmp.Compare(y.Admitted+y.Denied, x.Admitted+x.Denied), cmp.Compare(x.Rule, y.Rule))
	})
	out.Rules = out.Rules[:min(len(out.Rules), maxActivityRules)]
	if a.denials != nil {
		out.Denials = a.denials.take()
	}
	if a.latest != nil {
		out.Latest = a.latest.collect(began)
	}
	if n := a.now.answers - a.reported.answers; n > 0 {
		out.Answer = time.Duration((a.now.seconds - a.reported.seconds) / float64(n) * float64(time.Second))
	}
	return out
}

// Delivered says that the coordinator has got what Collect returned last.
func (a *activity) Delivered() {
	a.reported = a.now
	if a.latest != nil {
		a.latest.delivered()
	}
}

// read returns the counts of all decisions so far.
func (m *metrics) read(now time.Time) decided {
	d := decided{at: now, rules: map[string]quota.RuleActivity{}}
	all := make(chan prometheus.Metric, 64)
	go func() { // until everything is read
		m.decisions.Collect(all)
		close(all)
	}()
	for one := range all {
		var v dto.Metric
		if one.Write(&v) != nil {
			continue
		}
		var rule, decision string
		for _, l := range v.GetLabel() {
			switch l.GetName() {
			case "rule":
				rule = l.GetValue()
			case "decision":
				decision = l.GetValue()
			}
		}
		r := d.rules[rule]
		r.Rule = rule
		if n := int64(v.GetCounter().GetValue()); decision == "over" {
			r.Denied += n
		} else {
			r.Admitted += n
		}
		d.rules[rule] = r
	}
	var took, prefetched dto.Metric
	if m.duration.Write(&took) == nil && m.prefetched.Write(&prefetched) == nil {
		d.seconds = took.GetHistogram().GetSampleSum()
		// A prefetched decision takes no time that counts.
		d.answers = took.GetHistogram().GetSampleCount() + uint64(prefetched.GetCounter().GetValue())
	}
	return d
}
