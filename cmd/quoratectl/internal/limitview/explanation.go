package limitview

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Explanation is the output of `explain`.
type Explanation struct {
	Matched      bool   `json:"matched"`
	RulesVersion uint64 `json:"rules_version"`
	// Keys lists the request's keys in the rule's order.
	Keys       []string    `json:"keys"`
	Limits     []explained `json:"limits"`
	Considered []string    `json:"considered"`
	// Blocks deny the request regardless of its limits.
	Blocks []Block `json:"blocks,omitempty"`
	// Denials are the customer's most recent denials.
	Denials []denial `json:"denials,omitempty"`
	// DenialsSince is since when the leader has all denials by these rules.
	DenialsSince time.Time `json:"denials_complete_since,omitzero"`
	// Verdicts are the regions' dry runs of each descriptor alone.
	Verdicts []dryRun `json:"verdicts,omitempty"`
	// RequestVerdicts are their dry runs of the whole request.
	RequestVerdicts []dryRun `json:"request_verdicts,omitempty"`
	// Incomplete is set if a descriptor would match a rule with further keys.
	Incomplete bool `json:"incomplete,omitempty"`

	answers []verdict.Answer
	records records
	// mayBeSeveral is set if the request is one descriptor with several keys, which the user may have meant as several.
	mayBeSeveral bool
}

// Descriptor is what the leader knows about one descriptor of a request.
type Descriptor struct {
	Entries  []*quoratev1.Entry
	Response *quoratev1.ExplainResponse
	Blocks   []Block
}

// ToExplanation merges the responses for the descriptors of one request. Matched is set if every descriptor matches a
// rule.
func ToExplanation(descriptors []Descriptor) Explanation {
	result := Explanation{Matched: true, Keys: []string{}, Limits: []explained{}, Considered: []string{}}
	request := judge(descriptors)
	result.answers = request.Answers
	for _, v := range request.DryRuns {
		result.RequestVerdicts = append(result.RequestVerdicts, toRequestDryRun(v))
	}
	var denials []*quoratev1.Denial
	for i, d := range descriptors {
		a := d.Response
		result.Blocks = append(result.Blocks, d.Blocks...)
		for _, v := range a.GetVerdicts() {
			result.Verdicts = append(result.Verdicts, toDryRun(i+1, v))
		}
		result.Incomplete = result.Incomplete || a.GetIncomplete()
		if len(a.GetLimits()) == 0 {
			result.Matched = false
		}
		result.RulesVersion = a.GetRulesVersion()
		result.Keys = append(result.Keys, a.GetKeys()...)
		result.Considered = append(result.Considered, a.GetConsidered()...)
		for _, l := range a.GetLimits() {
			e := toExplained(l)
			e.LiftedBy = request.LiftedBy[i]
			result.Limits = append(result.Limits, e)
		}
		denials = append(denials, a.GetDenials()...)
	}
	result.Denials = toDenials(denials)
	result.records = toRecords(descriptors)
	result.DenialsSince = result.records.latest()
	result.mayBeSeveral = len(descriptors) == 1 && len(descriptors[0].Entries) > 1
	return result
}

// NoteKeyOrder prints a note if the matching rule expects the keys in a different order.
func NoteKeyOrder(w io.Writer, entries []*quoratev1.Entry, a *quoratev1.ExplainResponse) {
	hasKey := func(e *quoratev1.Entry, key string) bool { return e.GetKey() == key }
	if len(a.GetLimits()) == 0 || slices.EqualFunc(entries, a.GetKeys(), hasKey) {
		return
	}
	order := strings.Join(a.GetKeys(), ", ")
	fmt.Fprintf(w, "the rule expects the keys in the order %s; Envoy must send them in this order\n", order)
}

// Extras selects the optional parts of an Explanation's text.
type Extras struct {
	Trace   bool // how the rules were matched
	Details bool // how each limit is divided among the regions
}

// Draw prints the verdicts, the limits and the latest denials.
func (result Explanation) Draw(w io.Writer, extras Extras) error {
	if err := drawAnswers(w, result.answers); err != nil {
		return err
	}
	result.drawTrace(w, extras)
	for _, e := range result.Limits {
		fmt.Fprintln(w)
		if err := e.draw(w, result.RulesVersion, extras.Details); err != nil {
			return err
		}
	}
	return drawDenials(w, result.Denials, result.records)
}

// drawTrace prints how the rules were matched, on request or if none matches. Keys that only name a customer need no
// rule, if they have found that customer's denials.
func (result Explanation) drawTrace(w io.Writer, extras Extras) {
	namesCustomer := result.Incomplete && len(result.Denials) > 0 && len(result.answers) == 1
	if !extras.Trace && (result.Matched || namesCustomer) {
		return
	}
	fmt.Fprintln(w)
	if !result.Matched {
		fmt.Fprintf(w, "no rule matches (rules version %d)\n", result.RulesVersion)
	}
	for _, line := range result.Considered {
		fmt.Fprintln(w, "  "+output.Line(line))
	}
	if !result.Matched && result.mayBeSeveral {
		fmt.Fprintln(w, "These keys form one descriptor. If your gateway sends several, pass the others with --descriptor.")
	}
}

// explained is the explanation of one limit. Scripts depend on the JSON names.
type explained struct {
	Rule      string `json:"rule"`
	LimitName string `json:"limit_name"`
	Unlimited bool   `json:"unlimited"`
	// Algorithm is empty if there is no limit, or if the server is too old to send it.
	Algorithm string `json:"algorithm"`
	Shape     bool   `json:"shape"`
	// Enforcement is absent for a strict limit.
	Enforcement string `json:"enforcement,omitempty"`
	// AccountOpen is set if the key has an account, because its demand exceeded the standing shares.
	AccountOpen bool     `json:"account_open"`
	Account     *account `json:"account"` // null when unlimited
	Demand      []demand `json:"demand"`
	// Left is the remainder across all regions, or null if any region has not reported.
	Left *show.Tokens `json:"left_tokens"`
	// Temporary lists the key's temporary limit and its reset, if any.
	Temporary []temporaryLimit `json:"temporary"`
	// Budget is the same as in `usage`, and is omitted for a rate limit. If it is set, the leases in Account are
	// allowances, and Left ignores the unreported usage of the regions in Away.
	Budget *budgetview.BudgetUse   `json:"budget,omitempty"`
	Away   []budgetview.AwayRegion `json:"away,omitempty"`
	// LiftedBy is the rule of another descriptor that keeps this limit from denying the request.
	LiftedBy string `json:"lifted_by,omitempty"`

	amount string // like "5 per minute"
}

// demand is the last report of a region.
type demand struct {
	Region   string      `json:"region"`
	Arrivals float64     `json:"arrivals_per_s"`
	Admitted float64     `json:"admitted_per_s"`
	Denied   float64     `json:"denied_per_s"`
	Level    show.Tokens `json:"level_tokens"`
	// BeforeLease is set if Level predates the region's current lease.
	BeforeLease bool   `json:"level_before_lease"`
	ReportedMS  *int64 `json:"reported_ms"` // age; null when there is no report
	// Reason is why the region is currently denying requests, or empty if it admits them.
	Reason string `json:"reason"`
	// Allowance is how much of a budget the region may spend without contacting the coordinators.
	Allowance show.Tokens `json:"allowance_tokens,omitempty"`
	// Outcome is that of the region's dry run, for this limit.
	Outcome string `json:"outcome,omitempty"`
}

func toExplained(l *quoratev1.ExplainedLimit) explained {
	e := explained{
		Rule: l.GetRule(), LimitName: l.GetLimitName(), Unlimited: l.GetUnlimited(), AccountOpen: l.GetAccountOpen(),
		Demand:    []demand{},
		Algorithm: l.GetAlgorithm(), Shape: l.GetShape(), Temporary: []temporaryLimit{}, Away: budgetview.ToAway(l.GetAway()),
	}
	e.Budget = budgetview.ToBudget(l.GetBudget())
	e.Enforcement = l.GetEnforcement()
	e.amount = verdict.AmountOf(l)
	for _, temporary := range l.GetTemporary() {
		e.Temporary = append(e.Temporary, toTemporaryLimit(temporary))
	}
	if l.LeftMicrotokens != nil {
		left := show.Tokens(l.GetLeftMicrotokens())
		e.Left = &left
	}
	if a := l.GetAccount(); a != nil {
		acct := toAccount(a)
		e.Account = &acct
	}
	for _, d := range l.GetDemand() {
		e.Demand = append(e.Demand, demand{
			d.GetRegion(), d.GetArrivalsPerS(), d.GetAdmittedPerS(), d.GetDeniedPerS(),
			show.Tokens(d.GetLevelMicrotokens()), d.GetLevelBeforeLease(), show.Milliseconds(d.GetReportedUs()), d.GetReason(),
			show.Tokens(d.GetAllowanceMicrotokens()), outcomeOf(d.GetVerdict()),
		})
	}
	return e
}

// rateLimit describes a rate limit and its algorithm. Windows and limits of 0 have no burst to show.
func (e explained) rateLimit() string {
	if e.Account.Limit.Rate == 0 {
		return e.amount + e.algorithm()
	}
	return e.Account.Limit.String() + e.algorithm()
}

// algorithm returns ", " and the algorithm, or nothing for a token bucket.
func (e explained) algorithm() string {
	text := ""
	if e.Algorithm != "" && e.Algorithm != rules.TokenBucket.String() {
		text = ", " + e.Algorithm
	}
	if e.Shape {
		text += ", shaped"
	}
	return text
}

func (e explained) temporaryLines() (lines [][]string) {
	for _, l := range e.Temporary {
		if l.OwnRate {
			lines = append(lines, []string{"custom rate limit", l.Limit + "; the rule allows " + l.RuleLimit})
			continue
		}
		text := fmt.Sprintf("%s, by %s", l.summary(), l.who())
		if l.Reason != "" {
			text += ": " + l.Reason
		}
		lines = append(lines, []string{"temporary", text})
	}
	return lines
}

// draw prints the facts of the limit and, with details, each region's part of it.
func (e explained) draw(w io.Writer, version uint64, details bool) error {
	name := e.Rule
	if e.LimitName != "" {
		name += ", limit " + e.LimitName
	}
	facts := [][]string{{"rule", fmt.Sprintf("%s (rules version %d)", name, version)}}
	if e.LiftedBy != "" {
		facts = append(facts, []string{"lifted", "by the rule " + e.LiftedBy})
	}
	if e.Unlimited || e.Account == nil {
		return output.Columns(w, nil, append(facts, []string{"limit", "unlimited"}))
	}
	key := e.Account.Descriptor
	if details || key == "" {
		key = e.Account.Key
	}
	facts = append(facts, []string{"key", key})
	var drawRegions func(io.Writer) error
	switch {
	case e.Budget != nil:
		facts = append(facts, e.budgetFacts(details)...)
		drawRegions = e.drawAllowances
	case e.Enforcement != "":
		facts = append(facts, e.undividedFacts()...)
		drawRegions = e.drawLevels
	default:
		facts = append(facts, e.strictFacts(details)...)
		drawRegions = e.drawShares
	}
	if err := output.Columns(w, nil, facts); err != nil || !details {
		return err
	}
	fmt.Fprintln(w)
	return drawRegions(w)
}

// strictFacts describes a strict rate limit.
func (e explained) strictFacts(details bool) [][]string {
	a := e.Account
	left := "unknown: a region has not responded; try again in a few seconds"
	if e.Left != nil {
		left = fmt.Sprintf("%d of %s", max(0, quota.Tokens(*e.Left).Floor()), a.Limit.Burst)
	}
	facts := [][]string{{"limit", e.rateLimit()}, {"left", left}}
	facts = append(facts, e.temporaryLines()...)
	if !details {
		return facts
	}
	pool := a.Pool.Of(a.Limit) + ", level " + a.PoolLevel.String()
	if a.Overflow > 0 {
		pool += ", and " + a.Overflow.String() + " more because the limit was raised"
	}
	if !e.AccountOpen {
		pool += " (no leases: every region serves its standing share)"
	}
	return append(facts, []string{"pool", pool})
}

// drawShares prints how a strict rate limit is divided among the regions.
func (e explained) drawShares(w io.Writer) error {
	a := e.Account
	var rows [][]string
	for _, h := range a.Holders {
		share := h.StandingShare.String()
		if share == "none" {
			share = ""
		}
		if h.OldShare != nil {
			share = h.OldShare.String() + " of the old limit"
		}
		row := []string{h.Region, h.lease(a.Limit), share, h.inFlight(a.Limit)}
		i := slices.IndexFunc(e.Demand, func(d demand) bool { return d.Region == h.Region })
		if i < 0 || e.Demand[i].ReportedMS == nil {
			reason := ""
			if i >= 0 {
				reason = e.Demand[i].dryRun()
			}
			rows = append(rows, append(row, "", "", "", "", "never", reason))
			continue
		}
		d := e.Demand[i]
		level := strconv.FormatInt(int64(d.Level)/1e6, 10)
		if d.BeforeLease {
			level += ", before the lease"
		}
		rows = append(rows, append(row, level, show.PerSecond(d.Arrivals), show.PerSecond(d.Admitted),
			show.PerSecond(d.Denied), show.Ago(d.ReportedMS), d.dryRun()))
	}
	return output.Columns(w, []string{
		"REGION", "LEASE", "STANDING SHARE", "IN FLIGHT", "LEVEL", "DEMAND/S", "ADMITTED/S", "DENIED/S", "REPORTED",
		"DRY RUN",
	}, rows)
}
