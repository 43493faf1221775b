package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/typed"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) limitsCommand() *cobra.Command {
	c := cli.Group("limits", "Set temporary limits, or reset a customer's usage",
		t.limitsSet(), t.limitsLs(), t.limitsReset(), t.limitsRm())
	c.Long = "Temporarily changes the limit of individual keys, without editing the rules. With mTLS, this\n" +
		"requires the support or operator role.\n\n" +
		"A key is one client or customer. A network or a pattern needs a rule, and a permanent limit for one\n" +
		"customer is set with quoratectl customers set."
	return c
}

// keyFlags are the flags that name a key, and why its limit changes.
type keyFlags struct{ domain, limit, reason string }

func (k *keyFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&k.domain, "domain", "", "domain of the requests")
	c.Flags().StringVar(&k.limit, "limit", "", "name of the limit, if the rule has several")
	c.Flags().StringVar(&k.reason, "reason", "", "reason, shown by limits ls and in the coordinators' log")
}

// name returns the key that the flags and arguments name.
func (k *keyFlags) name(c *cobra.Command, args []string) (*quoratev1.KeyName, error) {
	if k.domain == "" || len(args) == 0 {
		return nil, cli.Fail(cli.Usage, errors.New("expected --domain and at least one key=value"),
			"See "+c.CommandPath()+" --help.")
	}
	entries, err := toEntries(args)
	return &quoratev1.KeyName{Domain: k.domain, Entries: entries, LimitName: k.limit}, err
}

// withKey returns a command that changes the key which its flags and arguments name.
func (t *tool) withKey(k *keyFlags, change func(*cobra.Command, *quoratev1.KeyName) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		if err := t.load(); err != nil {
			return err
		}
		name, err := k.name(c, args)
		if err != nil {
			return err
		}
		return change(c, name)
	}
}

func (t *tool) limitsSet() *cobra.Command {
	var k keyFlags
	var lasts lasting
	c := &cobra.Command{
		Use:   "set --domain DOMAIN key=value... REQUESTS/PERIOD {--for TIME|--until DATE}",
		Short: "Set a temporary limit",
		Long: "Sets a temporary limit for one customer. It takes effect in all regions within seconds, and\n" +
			"reverts to the rule when it expires. The burst scales with the limit; the period and the rest of\n" +
			"the rule are unchanged. For a permanent limit, use quoratectl customers set.\n\n" +
			"A budget (a usage quota of a day or more) keeps its usage, so the customer immediately has the new\n" +
			"limit minus that usage.\n\n" +
			"For rate limits there are two caveats. If you lower a token bucket's rule, before or after this\n" +
			"command, the customer can have fewer tokens than their limit; limits reset refills the bucket.\n" +
			"In a sliding window, part of an increase can take effect one window later. The command then says\n" +
			"when, and limits reset applies it immediately.",
		Example: "  quoratectl limits set --domain shop user=bob 200/minute --for 3d --reason 'big sale until Friday'\n" +
			"  quoratectl limits set --domain shop user=bob 200/minute --until 2027-01-01T18:00",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			last := len(args) - 1
			if len(args) > 1 && strings.EqualFold(args[last], "unlimited") {
				return cli.Fail(cli.Usage, errors.New("a temporary limit needs a number, like 200/minute"), unlimitedHint)
			}
			if len(args) < 2 || time.Duration(lasts) < time.Second {
				hint := "See " + c.CommandPath() + " --help."
				if lasts == 0 {
					hint = permanentLimitHint(k.domain, args)
				}
				return cli.Fail(cli.Usage, errors.New("expected key=value, a limit like 200/minute, "+
					"and either --for with a duration like 3d or 90m, or --until"), hint)
			}
			name, err := k.name(c, args[:last])
			if err != nil {
				return err
			}
			if end := c.Flag("until"); end.Changed {
				fmt.Fprintf(c.ErrOrStderr(), "--until is %s, in this machine's time zone\n", end.Value)
			}
			return changeLimit(t, c, quoratev1.AdminClient.SetLimit,
				&quoratev1.SetLimitRequest{Key: name, Limit: args[last], ForS: int64(math.Ceil(time.Duration(lasts).Seconds())), Reason: k.reason})
		},
	}
	k.add(c)
	c.Flags().Var(&lasts, "for", "duration, like 90m, 24h or 3d")
	c.Flags().Var(&moment{lasts: &lasts}, "until",
		"expiry, like 2027-01-01T18:00:00Z; 2027-01-01 and 2027-01-01T18:00 are in local time")
	c.MarkFlagsMutuallyExclusive("for", "until")
	return c
}

const unlimitedHint = "To exempt a customer or a network, give it a rule with `rate_limit: {unlimited: true}`."

// permanentLimitHint returns the command that does what the arguments of limits set say, but without an expiry.
func permanentLimitHint(domain string, args []string) string {
	keys := "key=value"
	flag := "--rate 200/minute"
	if last := len(args) - 1; last > 0 && !strings.Contains(args[last], "=") {
		keys = shell.Join(args[:last]...)
		if n, period, err := typed.Rate(args[last]); err == nil && period >= 24*time.Hour {
			flag = fmt.Sprint("--limit ", n)
		} else if err == nil {
			flag = "--rate " + shell.Quote(args[last])
		}
	}
	return fmt.Sprintf("For a permanent limit, use: quoratectl customers set --domain %s %s %s",
		shell.Quote(cmp.Or(domain, "DOMAIN")), keys, flag)
}

// lasting is a flag for a time that can be days: 90m, 24h, 3d or 1d12h.
type lasting time.Duration

// String implements pflag.Value.
func (l *lasting) String() string { return time.Duration(*l).String() }

// Type implements pflag.Value.
func (*lasting) Type() string { return "duration" }

// Set implements pflag.Value.
func (l *lasting) Set(text string) error {
	d, err := typed.Duration(text)
	*l = lasting(d)
	return err
}

// moment is a flag for the end of a time. It sets how long that is from now.
type moment struct {
	at    time.Time
	lasts *lasting
}

// String implements pflag.Value.
func (m *moment) String() string {
	if m.at.IsZero() {
		return ""
	}
	return m.at.Format("2006-01-02 15:04 MST")
}

// Type implements pflag.Value.
func (*moment) Type() string { return "date" }

// Set implements pflag.Value.
func (m *moment) Set(text string) (err error) {
	if m.at, err = typed.Time(text, time.Local); err != nil {
		return err
	}
	m.at = m.at.Local()
	left := time.Until(m.at)
	if left <= 0 {
		return fmt.Errorf("%s is in the past", m)
	}
	*m.lasts = lasting(left)
	return nil
}

func (t *tool) limitsReset() *cobra.Command {
	var k keyFlags
	var rule string
	resetKey := t.withKey(&k, func(c *cobra.Command, name *quoratev1.KeyName) error {
		return changeLimit(t, c, quoratev1.AdminClient.ResetLimit, &quoratev1.ResetLimitRequest{Key: name, Reason: k.reason})
	})
	c := &cobra.Command{
		Use: "reset {--domain DOMAIN key=value...|--rule RULE}", Short: "Reset a customer's usage, or a whole rate limit",
		Long: "Resets one customer's usage, so that their next request finds a full bucket. It resets and lists\n" +
			"the rule's rate limits, or only the limit named by --limit. A budget is reset only if --limit\n" +
			"names it, or the rule has no rate limit. That cannot be undone, and exports still include what\n" +
			"was charged. The budget of a request's override is named by its unit, like --limit month.\n\n" +
			"With --rule, it gives every key of that rule's rate limits one more burst, for example after a\n" +
			"limit was lowered by mistake. This cannot be undone, and does not apply to budgets or to the\n" +
			"overrides of requests. With mTLS, it requires the operator role.\n" +
			"quoratectl rules history lists these resets.",
		Example: "  quoratectl limits reset --domain shop user=bob --reason 'our client looped'\n" +
			"  quoratectl limits reset --rule 'shop/plan=pro|user' --reason 'typo in version 7'",
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flag("rule").Changed {
				return t.resetRule(c, rule, k, args)
			}
			return resetKey(c, args)
		},
	}
	k.add(c)
	c.Flags().StringVar(&rule, "rule", "", "reset all keys of this rule, as shown by rules diff and explain")
	return c
}

func (t *tool) limitsRm() *cobra.Command {
	var k keyFlags
	c := &cobra.Command{
		Use: "rm --domain DOMAIN key=value...", Short: "End a temporary limit now",
		Long: "Ends a customer's temporary limit early. If they have only a reset, it is undone, and the\n" +
			"previous bucket applies again. The reset of a budget is final.",
		RunE: t.withKey(&k, func(c *cobra.Command, name *quoratev1.KeyName) error {
			q := &quoratev1.RemoveLimitRequest{Key: name, Reason: k.reason}
			err := changeLimit(t, c, quoratev1.AdminClient.RemoveLimit, q)
			var missing notFound
			if errors.As(err, &missing) {
				return cli.Fail(cli.Usage, missing, "quoratectl customers set --rate rule removes a custom rate limit, "+
					"and quoratectl unblock lifts a block or a ban.")
			}
			return err
		}),
	}
	k.add(c)
	return c
}

// patience is how long a changed limit may take to reach all regions. An idle region asks every 6 seconds or so.
const patience = 10 * time.Second

// awaitRegions waits until nothing is outstanding, or for patience. It returns what is.
func (t *tool) awaitRegions(ctx context.Context, o show.Outstanding) show.Outstanding {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	// The leader looks at all accounts for each answer, so ask less and less often.
	for pause := 200 * time.Millisecond; (len(o.Regions) > 0 || o.OverdrawnAccounts > 0) && sleep(ctx, pause); pause = min(2*pause, time.Second) {
		a, err := ask(ctx, t, reads, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{})
		if err != nil {
			break // the limit is changed
		}
		o = show.ToOutstanding(a.GetOutstanding())
	}
	return o
}

// printNotes says which keys the typed values have named.
func printNotes(c *cobra.Command, notes []string) {
	for _, note := range notes {
		if !isWarning(note) {
			note = "note: " + note
		}
		fmt.Fprintln(c.ErrOrStderr(), output.Line(note))
	}
}

// isWarning reports whether one of the leader's notes is about a value that no request has.
func isWarning(note string) bool { return strings.HasPrefix(note, "warning: ") }

// isKeptBudget reports whether one of the leader's notes names a budget that a reset has left alone.
func isKeptBudget(note string) bool { return strings.HasPrefix(note, "the budget of ") }

// limitRequest is a request that changes the limit of a key.
type limitRequest interface{ GetKey() *quoratev1.KeyName }

// changeLimit changes the limit of a key and prints the result.
func changeLimit[Q limitRequest](t *tool, c *cobra.Command, call adminCall[Q, *quoratev1.LimitChange], q Q) error {
	a, err := ask(c.Context(), t, changes, call, q)
	if err != nil {
		return err
	}
	printNotes(c, a.GetNotes())
	if c.Name() == "reset" && slices.ContainsFunc(a.GetNotes(), isWarning) {
		printNotes(c, []string{"`quoratectl limits reset --rule` resets the rate limits of all keys of a rule; " +
			"a budget is reset for one customer at a time"})
	}
	result := limitview.ToLimitChange(a, t.awaitRegions(c.Context(), show.ToOutstanding(a.GetOutstanding())))
	t.awaitCensus(c, patience, "")
	t.warnOfBlocks(c, q.GetKey().GetDomain(), keysIn(q.GetKey().GetEntries()))
	result.Removed = c.Name() == "rm"
	if key := q.GetKey(); !result.Removed {
		t.warnOfOtherLimits(c, key.GetDomain(), key.GetEntries(), limitsChangedBy(key, a, c.Name() == "reset"))
	}
	return t.print(c, result, result.Draw)
}

func (t *tool) limitsLs() *cobra.Command {
	q := &quoratev1.ListLimitsRequest{}
	c := &cobra.Command{
		Use: "ls", Short: "List the temporary limits", Args: cobra.NoArgs, SuggestFor: []string{"list"},
		Long: "Lists temporary limits and recent resets. A user name with a question mark was supplied by\n" +
			"quoratectl, and not authenticated by a certificate. quoratectl customers ls lists the permanent\n" +
			"custom limits.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListLimits, q)
			if err != nil {
				return err
			}
			var set *rules.Set
			if len(a.GetLimits()) > 0 {
				_, set, _ = t.currentRules(c.Context()) // without the rules, the list only lacks its warnings
			}
			result := limitview.ToLimitList(a, set)
			for _, warning := range result.Warnings {
				fmt.Fprintln(c.ErrOrStderr(), "warning:", output.Line(warning))
			}
			return t.print(c, result, result.Draw)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "only limits in this domain")
	return c
}
