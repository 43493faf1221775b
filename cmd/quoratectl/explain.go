package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) explainCommand() *cobra.Command {
	var domain, override string
	var more []string
	var trace bool
	c := &cobra.Command{
		Use: "explain --domain DOMAIN key=value...", Short: "Explain which limits apply to a request, and why it is denied",
		Long: "Asks an agent of each region for a dry run of a request with one hit, which charges nothing.\n\n" +
			"Also shows the rule that matches a request, its limit and pool, and each region's lease, standing\n" +
			"share (what it may use without coordination), last report and reason for denials. For a budget\n" +
			"(usage quota), it shows the usage, the remainder and each region's allowance (what it may spend\n" +
			"before it has to report).\n\n" +
			"Pass additional descriptors with --descriptor. Key order does not matter here or in /v1/check,\n" +
			"but it does in Envoy's descriptors. Exit code 1 means that a descriptor matches no rule.\n\n" + explainFields,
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
			descriptors := [][]string{args}
			for _, d := range more {
				descriptors = append(descriptors, strings.Split(d, "&"))
			}
			result, err := t.explain(c, domain, override, descriptors)
			if err != nil {
				return err
			}
			return t.printExplanation(c, result, trace)
		},
	}
	c.Flags().StringVar(&domain, "domain", "", "domain of the request")
	c.Flags().StringArrayVar(&more, "descriptor", nil,
		"additional descriptor of the request, like team=search or country=de&city=ulm; may be repeated")
	c.Flags().StringVar(&override, "override", "", "the request's override of the limit, like 10/minute")
	c.Flags().BoolVar(&trace, "trace", false, "also print how the rule was matched")
	return c
}

// explain asks about each descriptor of a request, and prints the notes on it at once.
func (t *tool) explain(
	c *cobra.Command, domain, override string, descriptors [][]string,
) (limitview.Explanation, error) {
	var answers []*quoratev1.ExplainResponse
	var blocks []limitview.Block
	for _, pairs := range descriptors {
		entries, err := toEntries(pairs)
		if err != nil {
			return limitview.Explanation{}, err
		}
		q := &quoratev1.ExplainRequest{Domain: domain, Entries: entries, Override: override}
		a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.Explain, q)
		if err != nil {
			return limitview.Explanation{}, err
		}
		denying, err := t.blocksOf(c.Context(), &quoratev1.ListBlocksRequest{Domain: domain, Entries: entries})
		if err != nil {
			return limitview.Explanation{}, err
		}
		if len(denying) == 0 { // the client may be banned under further keys
			t.warnOfBlocks(c, domain, keysIn(entries))
		}
		printNotes(c, a.GetNotes())
		limitview.NoteKeyOrder(c.ErrOrStderr(), entries, a)
		answers = append(answers, a)
		blocks = append(blocks, denying...)
	}
	return limitview.ToExplanation(answers, blocks), nil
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
			return nil, cli.Usagef("%q is not key=value: use %s=%s, or %s= for a key without a value", a, k, v, a)
		}
		all = append(all, &quoratev1.Entry{Key: key, Value: value})
	}
	return all, nil
}

func (t *tool) printExplanation(c *cobra.Command, result limitview.Explanation, trace bool) error {
	err := t.print(c, result, func(w io.Writer) error { return result.Draw(w, trace) })
	if err == nil && !result.Matched {
		return cli.Answer(cli.No)
	}
	return err
}

const explainFields = `Fields:
  DRY RUN                 the region's verdict on each descriptor by itself. A dry run never waits for a lease,
                          so an empty share "would ask for more"
  left                    the remainder across all regions; for a rate limit, unknown while one is unavailable
  pool                    the part that no region holds, and its tokens (level)
  LEASE, STANDING SHARE   the region's share: the lease, unless that is "-". "none": it has lent out everything
  IN FLIGHT               a pending lease change
  LEVEL                   the region's tokens; as of its last report if it does not answer
  WANTS/S, ADMITS/S,      ten-second averages: exact for the 64 busiest and the 64 most denied keys;
  DENIES/S                otherwise denied tokens can show as admitted
  REPORTED                the age of these figures
  DENIES BECAUSE          the dry run's reason (docs/reference.md#reasons); in brackets, a recent denial or an outage
  LAST DENIED             the customer's latest denials, even under other plans or with additional keys. The leader
                          keeps them for up to a day, and a new leader starts without them`
