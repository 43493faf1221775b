package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// block is a key that is blocked. Scripts depend on the JSON names.
type block struct {
	Domain     string            `json:"domain"`
	Descriptor string            `json:"descriptor"`
	Entries    map[string]string `json:"entries"`
	Until      *string           `json:"until"` // null without an end
	Time       *string           `json:"time"`
	Who        string            `json:"who"`
	Proven     bool              `json:"proven"` // by a certificate
	Reason     string            `json:"reason"`
}

func (b block) who() string { return temporaryLimit{Who: b.Who, Proven: b.Proven}.who() }

// listBlocks returns all pages of an answer.
func (t *tool) listBlocks(ctx context.Context, domain string, entries []*quoratev1.Entry) ([]block, error) {
	all := []block{}
	for q := (&quoratev1.ListBlocksRequest{Domain: domain, Entries: entries}); ; {
		a, err := askService(ctx, t, reads, quoratev1.NewBlocksClient, quoratev1.BlocksClient.ListBlocks, q)
		for _, m := range a.GetBlocks() {
			all = append(all, toBlock(m))
		}
		if q.Page = a.GetNextPage(); q.GetPage() == "" {
			return all, err
		}
	}
}

func (t *tool) blocksCommand() *cobra.Command {
	var domain string
	c := &cobra.Command{
		Use: "blocks [--domain DOMAIN [key=value...]]", Short: "List who is blocked, by whom and why",
		Long: "Lists the blocks, or those that deny a descriptor. A name with a question mark is what quoratectl has sent,\n" +
			"and not proven by a certificate.",
		Example: "  quoratectl blocks\n  quoratectl blocks --domain shop ip=203.0.113.7",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if len(args) == 1 && (args[0] == "ls" || args[0] == "list") { // as other lists are asked for
				args = nil
			}
			entries, err := toEntries(args)
			if err != nil {
				return err
			}
			if domain == "" && len(entries) > 0 {
				return cli.Usagef("key=value needs --domain")
			}
			var result blockList
			if result.Blocks, err = t.listBlocks(c.Context(), domain, entries); err != nil {
				return err
			}
			return t.print(c, result, result.draw)
		},
	}
	c.Flags().StringVar(&domain, "domain", "", "only blocks of this domain")
	return c
}

func orEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// blocksOf returns the blocks that deny a descriptor, for explain. Coordinators of an older release have none.
func (t *tool) blocksOf(ctx context.Context, domain string, entries []*quoratev1.Entry) ([]block, error) {
	all, err := t.listBlocks(ctx, domain, entries)
	if errors.Is(err, errUnknownRequest) {
		return nil, nil
	}
	return all, err
}

// drawBlocks prints the lines with which an explanation begins.
func drawBlocks(w io.Writer, all []block) {
	for _, b := range all {
		line := "BLOCKED: the request is denied whatever its limits say, because " + b.who() + " has blocked " + b.Descriptor
		if b.Until != nil {
			line += " until " + *b.Until
		}
		if b.Reason != "" {
			line += ": " + b.Reason
		}
		fmt.Fprintln(w, line)
	}
}

func toBlock(m *quoratev1.Block) block {
	b := block{
		Domain: m.GetDomain(), Descriptor: m.GetDescriptor_(), Entries: map[string]string{}, Until: until(m.GetUntil().GetSeconds()),
		Time: until(m.GetTime().GetSeconds()), Who: m.GetWho(), Proven: m.GetProven(), Reason: m.GetReason(),
	}
	for _, e := range m.GetEntries() {
		b.Entries[e.GetKey()] = e.GetValue()
	}
	return b
}

// blockList is the answer of `blocks`.
type blockList struct {
	Blocks []block `json:"blocks"`
}

func (result blockList) draw(w io.Writer) error {
	var rows [][]string
	for _, b := range result.Blocks {
		rows = append(rows, []string{b.Domain, b.Descriptor, orEmpty(b.Time), orEmpty(b.Until), b.who(), b.Reason})
	}
	return output.Columns(w, []string{"DOMAIN", "KEY", "SINCE", "UNTIL", "WHO", "REASON"}, rows)
}
