package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Several rules can count the same client: one for remote_address, and a stricter one for anonymous and remote_address.
// So a command can succeed on one limit, while another one goes on denying. This file warns about that. A failed lookup
// never fails the command, whose change is already applied.

// maxDenialWarnings is how many other limits are named.
const maxDenialWarnings = 3

// changedLimits selects the limits of a descriptor that a command has changed.
type changedLimits struct {
	rates, budgets bool
	// name, if it is set, selects one further limit or counter.
	name string
}

// limitsChangedBy returns what `limits set` or `limits reset` has changed.
func limitsChangedBy(key *quoratev1.KeyName, a *quoratev1.LimitChange, isReset bool) changedLimits {
	name := cmp.Or(key.GetLimitName(), a.GetLimit().GetLimitName())
	if isReset && key.GetLimitName() == "" {
		keepsBudgets := slices.ContainsFunc(a.GetNotes(), isKeptBudget)
		return changedLimits{rates: true, budgets: !keepsBudgets}
	}
	return changedLimits{rates: name == "", budgets: name == "", name: name}
}

// limitsChangedByRow returns what `customers set` has changed.
func limitsChangedByRow(row *quoratev1.CustomerRow, customer *quoratev1.Customer) changedLimits {
	changed := changedLimits{rates: row.Rate != nil}
	changesRecord := row.Limit != nil || row.GetClearLimit() || row.Anchor != nil
	if changesRecord || row.Rate == nil { // without any flag, the command sets the plan
		changed.name = customer.GetBudget()
		changed.budgets = changed.name == ""
	}
	return changed
}

func (c changedLimits) includes(l *quoratev1.ExplainedLimit) bool {
	if c.name != "" && (c.name == l.GetLimitName() || c.name == l.GetBudget().GetCounter()) {
		return true
	}
	if l.GetBudget() != nil {
		return c.budgets
	}
	return c.rates
}

// warnOfOtherLimits names the limits that have recently denied a client, and that a command has not changed.
func (t *tool) warnOfOtherLimits(c *cobra.Command, domain string, entries []*quoratev1.Entry, changed changedLimits) {
	all, err := t.denialsByOtherLimits(c.Context(), domain, entries, changed)
	if cli.CodeOf(err) == cli.NotPermitted { // the role billing may change a record, but may not call Explain
		return
	}
	if err != nil {
		fmt.Fprintln(c.ErrOrStderr(), "warning: cannot check for denials by other rules; see quoratectl explain:",
			output.Line(err.Error()))
	}
	for _, d := range all[:min(len(all), maxDenialWarnings)] {
		fmt.Fprintln(c.ErrOrStderr(), "warning:", output.Line(otherLimitWarning(domain, d)))
	}
	if more := len(all) - maxDenialWarnings; more > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "warning: quoratectl explain lists %s\n", plural(more, "more limit"))
	}
}

// denialsByOtherLimits returns the latest denial of each such limit, the newest first.
func (t *tool) denialsByOtherLimits(
	ctx context.Context, domain string, entries []*quoratev1.Entry, changed changedLimits,
) (others []*quoratev1.Denial, err error) {
	// Most clients have no denials, and this question waits for no region.
	q := &quoratev1.ExplainRequest{Domain: domain, Entries: entries, NoDryRun: true, OnlyDenials: true}
	x, err := ask(ctx, t, reads, quoratev1.AdminClient.Explain, q)
	if err != nil || !slices.ContainsFunc(x.GetDenials(), verdict.IsRecent) {
		return nil, err
	}
	q.OnlyDenials = false
	if x, err = ask(ctx, t, reads, quoratev1.AdminClient.Explain, q); err != nil {
		return nil, err
	}
	_, set, err := t.currentRules(ctx)
	if err != nil {
		return nil, err
	}

	// skipped has the limits that are changed, or already named.
	skipped := map[limitID]bool{{counter: changed.name}: true}
	for _, l := range x.GetLimits() {
		if changed.includes(l) {
			skipped[idOfLimit(l.GetRule(), l.GetLimitName(), l.GetBudget().GetCounter())] = true
		}
	}
	for _, d := range x.GetDenials() {
		l := verdict.DenyingLimit(set, d)
		if l == nil || !verdict.IsRecent(d) {
			continue
		}
		if id := idOfLimit(d.GetRule(), l.Name, l.Counter); !skipped[id] {
			skipped[id] = true
			others = append(others, d)
		}
	}
	return others, nil
}

// limitID identifies a limit in a domain. A counter is one limit, whichever of its plans has denied.
type limitID struct{ rule, name, counter string }

func idOfLimit(rule, name, counter string) limitID {
	if counter != "" {
		return limitID{counter: counter}
	}
	return limitID{rule: rule, name: name}
}

func otherLimitWarning(domain string, d *quoratev1.Denial) string {
	limit := "the rule " + d.GetRule()
	if d.GetLimitName() != "" {
		limit = "the limit " + d.GetLimitName() + " of " + limit
	}
	args := []string{domain}
	for _, key := range slices.Sorted(maps.Keys(d.GetKeys())) {
		args = append(args, key+"="+d.GetKeys()[key])
	}
	return fmt.Sprintf("this does not change %s, which has denied these keys in the last five minutes. "+
		"To see that limit: quoratectl explain --domain %s", limit, shell.Join(args...))
}
