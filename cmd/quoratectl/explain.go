package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// explained is the answer for one limit. Scripts depend on the JSON names.
type explained struct {
	Rule      string `json:"rule"`
	LimitName string `json:"limit_name"`
	Unlimited bool   `json:"unlimited"`
	// Algorithm is empty if there is no limit, or if the server is too old to send it.
	Algorithm string `json:"algorithm"`
	Shape     bool   `json:"shape"`
	// Enforcement is absent for a strict limit.
	Enforcement string `json:"enforcement,omitempty"`
	// AccountOpen says that the key has an account: the standing shares were not enough.
	AccountOpen bool     `json:"account_open"`
	Account     *account `json:"account"` // null when unlimited
	Demand      []demand `json:"demand"`
	// Left is what all regions together have left, null if some region does not say it.
	Left *tokens `json:"left_tokens"`
	// Temporary has the temporary limit of the key, and its reset.
	Temporary []temporaryLimit `json:"temporary"`
	// Budget is what `usage` shows, and absent for a limit on leases. With it, the leases of Account are the allowances, and Left does not
	// know what the regions in Away have spent.
	Budget *budgetUse   `json:"budget,omitempty"`
	Away   []awayRegion `json:"away,omitempty"`
}

// demand is the last report of a region.
type demand struct {
	Region   string  `json:"region"`
	Arrivals float64 `json:"arrivals_per_s"`
	Admitted float64 `json:"admitted_per_s"`
	Denied   float64 `json:"denied_per_s"`
	Level    tokens  `json:"level_tokens"`
	// BeforeLease says that the level is older than the region's lease.
	BeforeLease bool   `json:"level_before_lease"`
	ReportedMS  *int64 `json:"reported_ms"` // age; null when there is no report
	// Reason says why the region denies requests now. It is empty if it admits them.
	Reason string `json:"reason"`
	// Allowance is what the region may spend of a budget without asking the coordinators.
	Allowance tokens `json:"allowance_tokens,omitempty"`
}

func toExplained(l *quoratev1.ExplainedLimit) explained {
	e := explained{
		Rule: l.GetRule(), LimitName: l.GetLimitName(), Unlimited: l.GetUnlimited(), AccountOpen: l.GetAccountOpen(), Demand: []demand{},
		Algorithm: l.GetAlgorithm(), Shape: l.GetShape(), Temporary: []temporaryLimit{}, Away: toAway(l.GetAway()),
	}
	e.Budget = toBudget(l.GetBudget())
	e.Enforcement = l.GetEnforcement()
	for _, one := range l.GetTemporary() {
		e.Temporary = append(e.Temporary, toTemporaryLimit(one))
	}
	if l.LeftMicrotokens != nil {
		left := tokens(l.GetLeftMicrotokens())
		e.Left = &left
	}
	if a := l.GetAccount(); a != nil {
		to := toAccount(a)
		e.Account = &to
	}
	for _, d := range l.GetDemand() {
		e.Demand = append(e.Demand, demand{
			d.GetRegion(), d.GetArrivalsPerS(), d.GetAdmittedPerS(), d.GetDeniedPerS(),
			tokens(d.GetLevelMicrotokens()), d.GetLevelBeforeLease(), milliseconds(d.GetReportedUs()), d.GetReason(),
			tokens(d.GetAllowanceMicrotokens()),
		})
	}
	return e
}

func (t *tool) explainCommand() *cobra.Command {
	var domain, override string
	var more []string
	var trace bool
	c := &cobra.Command{
		Use: "explain --domain DOMAIN key=value...", Short: "Explain which limits apply to a request, and what each region has of them",
		Long: "Explains a request: which rule matches it, the limit and its pool, and for each region the lease,\n" +
			"the standing share, the last report, and why it denies requests now. Of a budget it shows what is used\n" +
			"and left, and each region's allowance: what it may spend without asking the coordinators.\n" +
			"If the request has several descriptors, give each further one with --descriptor.\n" +
			"The order of the keys has no meaning here and in /v1/check, but it has in Envoy's descriptors.\n" +
			"Exit code 1 means that no rule matches one of the descriptors.\n\n" + explainFields,
		Example: "  quoratectl explain --domain api user=alice path=/login\n" +
			"  quoratectl explain --domain budgets organisation=acme --descriptor team=search --descriptor user=alice",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if domain == "" || len(args) == 0 {
				return cli.Fail(cli.Usage, fmt.Errorf("explain needs a domain and at least one key=value"),
					"For example: quoratectl explain --domain api user=alice")
			}
			if override != "" {
				if _, err := rules.ParseOverride(override); err != nil {
					return cli.Usagef("--override: %v", err)
				}
			}
			all, matched := &quoratev1.ExplainResponse{}, true
			var blocks []block
			descriptors := [][]string{args}
			for _, d := range more {
				descriptors = append(descriptors, strings.Split(d, "&"))
			}
			for _, pairs := range descriptors {
				entries, err := toEntries(pairs)
				if err != nil {
					return err
				}
				q := &quoratev1.ExplainRequest{Domain: domain, Entries: entries, Override: override}
				a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.Explain, q)
				if err != nil {
					return err
				}
				denying, err := t.blocksOf(c.Context(), domain, entries)
				if err != nil {
					return err
				}
				blocks = append(blocks, denying...)
				printNotes(c, a.GetNotes())
				found := len(a.GetLimits()) > 0
				if found && !slices.EqualFunc(q.GetEntries(), a.GetKeys(), func(e *quoratev1.Entry, key string) bool { return e.GetKey() == key }) {
					fmt.Fprintf(c.ErrOrStderr(), "the rule takes the keys in the order %s; Envoy must send them in this order\n", strings.Join(a.GetKeys(), ", "))
				}
				all.RulesVersion = a.GetRulesVersion()
				all.Keys, all.Limits = append(all.Keys, a.GetKeys()...), append(all.Limits, a.GetLimits()...)
				all.Considered = append(all.Considered, a.GetConsidered()...)
				matched = matched && found
			}
			return t.printExplanation(c, all, blocks, matched, trace)
		},
	}
	c.Flags().StringVar(&domain, "domain", "", "domain of the request")
	c.Flags().StringArrayVar(&more, "descriptor", nil, "one more descriptor of the request, like team=search or country=de&city=ulm; may be repeated")
	c.Flags().StringVar(&override, "override", "", "limit that the request brings, like 10/minute")
	c.Flags().BoolVar(&trace, "trace", false, "also print how the rule was found")
	return c
}

// toEntries reads arguments like user=alice. Commands print several of them with commas in between, so these can stay.
func toEntries(args []string) (all []*quoratev1.Entry, err error) {
	for i, a := range args {
		if i < len(args)-1 {
			a = strings.TrimSuffix(a, ",")
		}
		key, value, valued := strings.Cut(a, "=")
		if key == "" {
			return nil, cli.Usagef("%q is not key=value", a)
		}
		if k, v, colon := strings.Cut(a, ":"); colon && !valued {
			return nil, cli.Usagef("%q is not key=value: write %s=%s, or %s= for a key without value", a, k, v, a)
		}
		all = append(all, &quoratev1.Entry{Key: key, Value: value})
	}
	return all, nil
}

func (t *tool) printExplanation(c *cobra.Command, a *quoratev1.ExplainResponse, blocks []block, matched, trace bool) error {
	result := toExplanation(a, blocks, matched)
	err := t.print(c, result, func(w io.Writer) error { return result.draw(w, trace) })
	if err == nil && !result.Matched {
		return cli.Answer(cli.No)
	}
	return err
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
			lines = append(lines, []string{"own rate", l.Limit + ", by the customer's record; the rule has " + l.RuleLimit})
			continue
		}
		text := fmt.Sprintf("%s, by %s", l.what(), l.who())
		if l.Reason != "" {
			text += ": " + l.Reason
		}
		lines = append(lines, []string{"temporary", text})
	}
	return lines
}

// draw prints the limit and a line for each region.
func (e explained) draw(w io.Writer, version uint64) error {
	name := e.Rule
	if e.LimitName != "" {
		name += ", limit " + e.LimitName
	}
	head := [][]string{{"rule", fmt.Sprintf("%s (rules version %d)", name, version)}}
	if e.Unlimited || e.Account == nil {
		head = append(head, []string{"limit", "unlimited"})
		return output.Columns(w, nil, head)
	}
	if e.Budget != nil {
		return e.drawBudget(w, head)
	}
	if e.Enforcement != "" {
		return e.drawWhole(w, head)
	}
	a := e.Account
	pool := a.Pool.of(a.Limit) + ", level " + a.PoolLevel.String()
	if a.Overflow > 0 {
		pool += ", and " + a.Overflow.String() + " more because the limit was raised"
	}
	if !e.AccountOpen {
		pool += " (no leases: every region serves its standing share)"
	}
	left := "unknown: some region has not answered; try again in a few seconds"
	if e.Left != nil {
		left = fmt.Sprintf("%s of %s", e.Left, a.Limit.Burst)
	}
	head = append(head, []string{"key", a.Key}, []string{"limit", a.Limit.String() + e.algorithm()}, []string{"left", left})
	head = append(append(head, e.temporaryLines()...), []string{"pool", pool})
	if err := output.Columns(w, nil, head); err != nil {
		return err
	}
	fmt.Fprintln(w)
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
				reason = e.Demand[i].Reason
			}
			rows = append(rows, append(row, "", "", "", "", "never", reason))
			continue
		}
		d := e.Demand[i]
		level := strconv.FormatInt(int64(d.Level)/1e6, 10)
		if d.BeforeLease {
			level += ", before the lease"
		}
		rows = append(rows, append(row, level, perSecond(d.Arrivals), perSecond(d.Admitted),
			perSecond(d.Denied), ago(d.ReportedMS), d.Reason))
	}
	return output.Columns(w, []string{
		"REGION", "LEASE", "STANDING SHARE", "IN FLIGHT", "LEVEL", "WANTS/S", "ADMITS/S", "DENIES/S", "REPORTED", "DENIES BECAUSE",
	}, rows)
}

const explainFields = `Fields:
  left                    the remainder over all regions; for a rate, unknown while one is away
  pool                    the part that no region holds, and its tokens (level)
  LEASE, STANDING SHARE   the region's part: the lease, unless that is "-". "none": it has lent out everything
  IN FLIGHT               a lease change on its way
  LEVEL                   the region's tokens; as of its last report if it does not answer
  WANTS/S, ADMITS/S,      ten-second averages: exact for the 64 busiest and the 64 most denied keys;
  DENIES/S                otherwise denied tokens can show as admitted
  REPORTED                the age of these figures
  DENIES BECAUSE          the reason (docs/reference.md#reasons)`

// explanation is the answer of `explain`.
type explanation struct {
	Matched      bool   `json:"matched"`
	RulesVersion uint64 `json:"rules_version"`
	// Keys has the keys of the request in the order of the rule.
	Keys       []string    `json:"keys"`
	Limits     []explained `json:"limits"`
	Considered []string    `json:"considered"`
	// Blocks deny the request whatever its limits say.
	Blocks []block `json:"blocks,omitempty"`
}

func toExplanation(a *quoratev1.ExplainResponse, blocks []block, matched bool) explanation {
	result := explanation{
		matched, a.GetRulesVersion(), append([]string{}, a.GetKeys()...), []explained{},
		append([]string{}, a.GetConsidered()...), blocks,
	}
	for _, l := range a.GetLimits() {
		result.Limits = append(result.Limits, toExplained(l))
	}
	return result
}

// draw prints the blocks and the limits. With trace, it also says how the rules were found.
func (result explanation) draw(w io.Writer, trace bool) error {
	drawBlocks(w, result.Blocks)
	if !result.Matched {
		fmt.Fprintf(w, "no rule matches (rules version %d)\n", result.RulesVersion)
	}
	if trace || !result.Matched {
		for _, line := range result.Considered {
			fmt.Fprintln(w, "  "+output.Line(line))
		}
	}
	for i, e := range result.Limits {
		if i > 0 || trace {
			fmt.Fprintln(w)
		}
		if err := e.draw(w, result.RulesVersion); err != nil {
			return err
		}
	}
	return nil
}
