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
	var extras limitview.Extras
	c := &cobra.Command{
		Use: "explain --domain DOMAIN key=value...", Short: "Explain which limits apply to a request, and why it is denied",
		Long: "Says whether a request would be admitted or denied now, by which limit, until when, and what you can do.\n" +
			"An agent of each region makes a dry run with one hit, which charges nothing. A row for each region\n" +
			"follows, then the matching limits, and the key's latest denials.\n\n" +
			"Pass the request's other descriptors with --descriptor. They are judged together, so a rule that lifts\n" +
			"another one, by replaces or quota_mode, counts. A line on each descriptor follows the verdict.\n" +
			"Key order does not matter here or in /v1/check, but it does in Envoy's descriptors.\n" +
			"Exit code 1 means that a descriptor matches no rule.\n\n" + explainFields,
		Example: "  quoratectl explain --domain api user=alice path=/login\n" +
			"  quoratectl explain --domain api organisation=acme --descriptor team=search --descriptor user=alice",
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
			return t.printExplanation(c, result, extras)
		},
	}
	c.Flags().StringVar(&domain, "domain", "", "domain of the request")
	c.Flags().StringArrayVar(&more, "descriptor", nil,
		"additional descriptor of the request, like team=search or country=de&city=ulm; may be repeated")
	c.Flags().StringVar(&override, "override", "", "the request's override of the limit, like 10/minute")
	c.Flags().BoolVar(&extras.Trace, "trace", false, "also print how the rule was matched")
	c.Flags().BoolVar(&extras.Details, "details", false, "also print how each limit is divided among the regions")
	return c
}

// explain asks about each descriptor of a request, and prints the notes on it at once. The first question also has the
// other descriptors, for the verdict on the whole request.
func (t *tool) explain(
	c *cobra.Command, domain, override string, descriptors [][]string,
) (limitview.Explanation, error) {
	var questions []*quoratev1.ExplainRequest
	for i, pairs := range descriptors {
		entries, err := toEntries(pairs)
		if err != nil {
			return limitview.Explanation{}, err
		}
		questions = append(questions, &quoratev1.ExplainRequest{Domain: domain, Entries: entries, Override: override})
		if i > 0 {
			questions[0].Further = append(questions[0].Further, &quoratev1.FurtherDescriptor{Entries: entries})
		}
	}
	var all []limitview.Descriptor
	for _, q := range questions {
		entries := q.GetEntries()
		a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.Explain, q)
		if err != nil {
			return limitview.Explanation{}, err
		}
		denying, err := t.listBlocks(c.Context(), &quoratev1.ListBlocksRequest{Domain: domain, Entries: entries})
		if err != nil {
			return limitview.Explanation{}, err
		}
		if len(denying) == 0 { // the client may be banned under further keys
			t.warnOfBlocks(c, domain, keysIn(entries))
		}
		printNotes(c, a.GetNotes())
		limitview.NoteKeyOrder(c.ErrOrStderr(), entries, a)
		all = append(all, limitview.Descriptor{Entries: entries, Response: a, Blocks: denying})
	}
	return limitview.ToExplanation(all), nil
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
		all = append(all, &quoratev1.Entry{Key: key, Value: rules.ShortDigest(value)})
	}
	return all, nil
}

func (t *tool) printExplanation(c *cobra.Command, result limitview.Explanation, extras limitview.Extras) error {
	err := t.print(c, result, func(w io.Writer) error { return result.Draw(w, extras) })
	if err == nil && !result.Matched {
		return cli.Answer(cli.No)
	}
	return err
}

const explainFields = `With --details:
  pool                    the part of a strict limit that no region holds, and its tokens (level)
  LEASE, STANDING SHARE   the region's share: the lease, unless that is "-". "none": it has lent out everything
  IN FLIGHT               a pending lease change
  LEVEL                   the region's tokens; as of its last report if it does not answer
  DEMAND/S, ADMITTED/S,   ten-second averages: exact for the 64 busiest and the 64 most denied keys;
  DENIED/S                otherwise denied tokens can show as admitted
  REPORTED                the age of these figures
  DRY RUN                 the region's verdict on this limit alone (docs/troubleshooting.md#reasons)`
