package show

import (
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Stranded summarizes the customer records and balances that no rule applies to. Scripts depend on the JSON names.
type Stranded struct {
	Accounts int64  `json:"accounts"`
	Balance  Tokens `json:"balance"`
	// CustomRates counts the custom rate limits that an edit leaves without effect.
	CustomRates int64 `json:"custom_rates,omitempty"`
	// Advice suggests rule changes that would keep some of them in use.
	Advice []string `json:"advice"`
}

// ToStranded converts m. It returns nil if nothing is stranded.
func ToStranded(m *quoratev1.Stranded) *Stranded {
	if m.GetAccounts() == 0 && m.GetCustomRates() == 0 {
		return nil
	}
	return &Stranded{m.GetAccounts(), Tokens(m.GetBalanceMicrotokens()), m.GetCustomRates(), NotNull(m.GetAdvice())}
}

// Sum describes the number of records and their total balance.
func (s *Stranded) Sum() string {
	return fmt.Sprintf("%s with a total balance of %s", Plural(int(s.Accounts), "record"), s.Balance)
}

// String describes what an edit would strand.
func (s *Stranded) String() string {
	var lines []string
	if s.Accounts > 0 {
		lines = append(lines, fmt.Sprintf("the edit strands %s with a total balance of %s: no budget counts them afterwards",
			Plural(int(s.Accounts), "account"), s.Balance))
	}
	if s.CustomRates > 0 {
		lines = append(lines, "the edit leaves "+Plural(int(s.CustomRates), "custom rate limit")+" without effect")
	}
	for _, text := range s.Advice {
		lines = append(lines, output.Line(text))
	}
	return strings.Join(lines, "\n")
}

// MoveHint explains how to migrate stranded records.
const MoveHint = "`quoratectl customers ls -o csv` lists them, and `quoratectl customers import` moves them " +
	"to other keys"

// Refusal returns the error for an edit that would strand records.
func (s *Stranded) Refusal() error {
	hint := "To apply it anyway, add --strand-accounts."
	if s.Accounts > 0 {
		hint += " Records are kept: " + MoveHint + "."
	}
	return cli.Fail(cli.No, errors.New("nothing was changed; "+s.String()), hint)
}
