package limitview

import (
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Block is a blocked or banned key. Scripts depend on the JSON names.
type Block struct {
	Domain     string            `json:"domain"`
	Descriptor string            `json:"descriptor"`
	Entries    map[string]string `json:"entries"`
	Until      *string           `json:"until"` // null if it never expires
	Time       *string           `json:"time"`
	Who        string            `json:"who"`
	Proven     bool              `json:"proven"` // Who was authenticated by a certificate
	Reason     string            `json:"reason"`
	Ban        bool              `json:"ban,omitempty"` // Who names the rule

	message *quoratev1.Block
}

func (b Block) who() string { return temporaryLimit{Who: b.Who, Proven: b.Proven}.who() }

// Rule returns the ID of the rule that issued a ban.
func (b Block) Rule() string { return strings.TrimPrefix(b.Who, "rule ") }

// Stays returns a warning that the block still denies requests.
func (b Block) Stays() string {
	text := b.Descriptor + " stays blocked"
	if b.Ban {
		text = b.Descriptor + " stays banned"
	}
	if b.Until != nil {
		text += " until " + *b.Until
	}
	return text + ", regardless of its limits; use quoratectl unblock to lift it"
}

func ToBlock(m *quoratev1.Block) Block {
	b := Block{
		Domain: m.GetDomain(), Descriptor: m.GetDescriptor_(), Entries: map[string]string{},
		Until: show.Until(m.GetUntil().GetSeconds()),
		Time:  show.Until(m.GetTime().GetSeconds()), Who: m.GetWho(), Proven: m.GetProven(), Reason: m.GetReason(),
		Ban: m.GetBan(), message: m,
	}
	for _, e := range m.GetEntries() {
		b.Entries[e.GetKey()] = e.GetValue()
	}
	return b
}

// BlockList is the output of `blocks`.
type BlockList struct {
	Blocks []Block `json:"blocks"`
}

func (result BlockList) Draw(w io.Writer) error {
	var rows [][]string
	for _, b := range result.Blocks {
		rows = append(rows, []string{b.Domain, b.Descriptor, show.OrEmpty(b.Time), show.OrEmpty(b.Until), b.who(), b.Reason})
	}
	return output.Columns(w, []string{"DOMAIN", "KEY", "SINCE", "UNTIL", "WHO", "REASON"}, rows)
}

// BlocksChange is the result of block and unblock. Scripts depend on the JSON names.
type BlocksChange struct {
	Domain string `json:"domain"`
	// Changed counts the keys that were newly blocked or unblocked, and Unchanged the rest.
	Changed   int32 `json:"changed"`
	Unchanged int32 `json:"unchanged"`
	// Descriptors are the first 100 keys.
	Descriptors    []string `json:"descriptors"`
	Until          *string  `json:"until"` // null if the block never expires
	DryRun         bool     `json:"dry_run"`
	Warnings       []string `json:"warnings"`
	PendingRegions []string `json:"pending_regions"`
	// ShadowAgentRegions have agents in shadow mode, at which a new block has no effect.
	ShadowAgentRegions []string `json:"shadow_agent_regions,omitempty"`
	// Rule is the rule whose bans were to be lifted.
	Rule string `json:"rule,omitempty"`
	// LiftedBans counts the bans that were lifted, and RemainingBans those that can still deny these clients.
	LiftedBans    int32 `json:"lifted_bans,omitempty"`
	RemainingBans int32 `json:"remaining_bans,omitempty"`
}

// Text describes the outcome. command is "block" or "unblock".
func (r BlocksChange) Text(command string) string {
	subject := strings.Join(r.Descriptors[:min(1, len(r.Descriptors))], "")
	if more := r.Changed + r.Unchanged - 1; more > 0 { // the first key shows whether a file was parsed correctly
		subject += fmt.Sprintf(" and %d more", more)
	}
	if r.Rule != "" {
		subject = "rule " + strings.TrimPrefix(r.Rule, "rule ")
	}
	subject = r.Domain + ", " + subject + ": "
	outcome := command + "ed"
	unchanged := "already blocked"
	if command == "unblock" {
		unchanged = "not blocked"
	}
	if r.Until != nil {
		outcome += " until " + *r.Until
	}
	switch {
	case r.Rule != "" && r.Changed == 0:
		return subject + "has no bans"
	case r.Rule != "":
		outcome = fmt.Sprintf("lifted (%s)", formatBans(r.LiftedBans))
	case r.RemainingBans > 0 && r.Changed == 0:
		return subject + "nothing was lifted; see the warning for " + formatBans(r.RemainingBans) + " still in effect"
	case r.RemainingBans > 0:
		outcome = fmt.Sprintf("only partly lifted (%s still in effect)", formatBans(r.RemainingBans))
	case command == "unblock" && r.Changed == 0:
		return subject + unchanged
	case r.LiftedBans > 0:
		outcome += fmt.Sprintf(" (%s lifted)", formatBans(r.LiftedBans))
	case r.Unchanged > 0 && len(r.Descriptors) == 1:
		outcome += " (it was " + unchanged + ")"
	case r.Unchanged > 0:
		outcome += fmt.Sprintf(" (%d repeated or %s)", r.Unchanged, unchanged)
	}
	switch {
	case r.DryRun:
		return subject + "would be " + outcome + "; nothing was changed"
	case len(r.ShadowAgentRegions) > 0:
		return subject + outcome + ", but without effect at the agents in " + strings.Join(r.ShadowAgentRegions, ", ") +
			" that have the setting shadow_mode. Blocks do deny under `quoratectl shadow on`, so use that instead"
	case len(r.PendingRegions) > 0:
		return subject + outcome + ", " + notYetIn(r.PendingRegions)
	}
	return subject + outcome + ", in effect in all regions"
}

// notYetIn says that some regions have not confirmed a change of the blocks or the shadow switches.
func notYetIn(regions []string) string {
	return "not yet in effect in " + strings.Join(regions, ", ") +
		". No action is needed: a region catches up when it reaches the coordinators"
}

func formatBans(n int32) string {
	if n == 1 {
		return "1 ban"
	}
	return fmt.Sprintf("%d bans", n)
}
