package budgetview

import (
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Erasure is the output of `customers erase`. Scripts depend on the JSON names.
type Erasure struct {
	DryRun        bool        `json:"dry_run"`
	Accounts      uint32      `json:"accounts"`
	Records       uint32      `json:"records"`
	ClosedPeriods uint32      `json:"closed_periods"`
	Events        uint32      `json:"events"`
	Limits        uint32      `json:"limits"`
	Blocks        uint32      `json:"blocks"`
	Balance       show.Tokens `json:"balance"`
	// Descriptors lists the first 20 matches.
	Descriptors []string `json:"descriptors"`
	// PendingRegions have not confirmed all erasures.
	PendingRegions []string `json:"pending_regions"`
	Warnings       []string `json:"warnings"`
	// Resent is set if the request was retried. The counts then exclude what an earlier attempt erased.
	Resent bool `json:"resent,omitempty"`
}

func (e Erasure) Warn(w io.Writer) {
	for _, text := range e.Warnings {
		fmt.Fprintln(w, "warning:", output.Line(text))
	}
	for _, region := range e.PendingRegions {
		fmt.Fprintf(w, "warning: %s has not confirmed an erasure yet; its Redis is purged when it reconnects\n",
			output.Line(region))
	}
}

func (e Erasure) Text() string {
	if e.Resent {
		return "erased: all data with these keys; the request was retried, so the counts are unknown\n"
	}
	if e.Accounts+e.Events+e.Limits+e.Blocks == 0 {
		return "the coordinators have no data with these keys\n"
	}
	var b strings.Builder
	verb := "erased"
	if e.DryRun {
		verb = "would erase"
	}
	fmt.Fprintf(&b, "%s: accounts %d, records %d, closed periods %d, events %d, limits %d, blocks %d, balance %s\n",
		verb, e.Accounts, e.Records, e.ClosedPeriods, e.Events, e.Limits, e.Blocks, e.Balance)
	for _, descriptor := range e.Descriptors {
		fmt.Fprintln(&b, " ", output.Line(descriptor))
	}
	return b.String()
}

func ToErasure(a *quoratev1.EraseCustomerResponse, dryRun bool) Erasure {
	return Erasure{
		DryRun: dryRun, Accounts: a.GetAccounts(), Records: a.GetRecords(), ClosedPeriods: a.GetClosedPeriods(),
		Events: a.GetEvents(), Limits: a.GetLimits(), Blocks: a.GetBlocks(), Balance: fromRequests(a.GetBalance()),
		Descriptors: show.NotNull(a.GetDescriptors()), PendingRegions: show.NotNull(a.GetPendingRegions()),
		Warnings: show.NotNull(a.GetWarnings()),
	}
}
