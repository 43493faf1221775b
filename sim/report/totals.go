package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/check/findings"
)

// totals prints the sums of all keys, and whether every promise was kept.
func (p *page) totals() {
	overshoot := p.sums()
	p.item("waited", waited(p.result))
	p.windows()
	p.steady()
	p.item("log entries", fmt.Sprintf("%.1f a second", float64(p.result.Entries)/p.result.SimSeconds))
	p.item("messages", fmt.Sprintf("%.1f a second", float64(p.result.Messages)/p.result.SimSeconds))
	p.item("overshoot", fmt.Sprintf("%v tokens in the worst window", overshoot))
	p.counts()
	p.item("ledger", p.result.Hash)
	p.verdict()
}

// windows prints what was admitted in each window of the first key.
func (p *page) windows() {
	var parts []string
	for _, admitted := range p.result.Keys[0].Windows {
		parts = append(parts, whole(admitted))
	}
	if len(parts) > 0 {
		p.item("windows", parts...)
	}
}

// sums prints the results of all requests, and returns the worst overshoot of a key.
func (p *page) sums() quota.Tokens {
	var sum findings.KeyReport
	for _, k := range p.result.Keys {
		sum.Offered += k.Offered
		sum.Admitted += k.Admitted
		sum.Denied += k.Denied
		sum.GivenBack += k.GivenBack
		sum.Uncharged += k.Uncharged
		sum.Ideal += k.Ideal
		sum.WrongDenials += k.WrongDenials
		sum.Overshoot = max(sum.Overshoot, k.Overshoot)
	}
	p.line("")
	p.item("offered", whole(sum.Offered))
	p.item("admitted", whole(sum.Admitted))
	p.item("denied", whole(sum.Denied))
	p.item("wrong denials", wrongDenials(sum))
	if sum.GivenBack > 0 {
		p.item("given back", whole(sum.GivenBack)+" of what was admitted")
	}
	if sum.Uncharged > 0 {
		p.item("uncharged", whole(sum.Uncharged)+" of what was settled")
	}
	if lost := sum.Offered - sum.Admitted - sum.Denied - sum.Uncharged; lost > 0 {
		p.item("no decision", whole(lost))
	}
	p.item("ideal", whole(sum.Ideal)+" by one central bucket")
	p.item("utilization", fmt.Sprintf("%.1f %%", 100*sum.Utilization()))
	return sum.Overshoot
}

// verdict says whether every promise was kept.
func (p *page) verdict() {
	p.line("")
	if !p.result.Broken() && len(p.result.Known) == 0 {
		p.line("every promise kept")
		return
	}
	for _, v := range p.result.Known {
		p.line("KNOWN FINDING: %s, at %v: %s", v.Promise, (v.At - p.plan.Start).Duration(), v.What)
	}
	for _, v := range p.result.Violations {
		p.line("BROKEN: %s at %v: %s", v.Promise, (v.At - p.plan.Start).Duration(), v.What)
	}
}

// counts prints the denials by reason, and the faults that happened.
func (p *page) counts() {
	var faults, denials []string
	for _, what := range slices.Sorted(maps.Keys(p.result.Counts)) {
		n := p.result.Counts[what]
		switch {
		case sim.IsFault(what):
			faults = append(faults, fmt.Sprintf("%d %s", n, what))
		case strings.HasPrefix(what, "denied: "):
			denials = append(denials, fmt.Sprintf("%d %s", n, what))
		}
	}
	if len(denials) > 0 {
		p.item("requests", denials...)
	}
	if len(faults) > 0 {
		p.item("faults fired", faults...)
	}
}

// wrongDenials returns how many tokens were denied although one central bucket would have admitted
// them.
func wrongDenials(sum findings.KeyReport) string {
	if sum.WrongDenials == 0 {
		return "0"
	}
	return fmt.Sprintf("%s (%.3g %% of offered): one central bucket had the tokens", whole(sum.WrongDenials), 100*float64(sum.WrongDenials)/float64(sum.Offered))
}

// waited says how many requests were not decided in their own region alone.
func waited(r sim.Report) string {
	if r.Waited == 0 {
		return "0"
	}
	return fmt.Sprintf("%s (%.3g %%) for another region", count(r.Waited, "request"), 100*r.WaitedShare)
}

func whole(t quota.Tokens) string { return fmt.Sprint(t.Floor()) }
