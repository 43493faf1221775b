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
	// Advice suggests rule changes that would keep some of them in use.
	Advice []string `json:"advice"`
}

// ToStranded converts m. It returns nil if no records are stranded.
func ToStranded(m *quoratev1.Stranded) *Stranded {
	if m.GetAccounts() == 0 {
		return nil
	}
	return &Stranded{m.GetAccounts(), Tokens(m.GetBalanceMicrotokens()), NotNull(m.GetAdvice())}
}

// Sum describes the number of records and their total balance.
func (s *Stranded) Sum() string {
	return fmt.Sprintf("%s with a total balance of %s", Plural(int(s.Accounts), "record"), s.Balance)
}

// String describes what an edit would strand.
func (s *Stranded) String() string {
	lines := []string{fmt.Sprintf("the edit strands %s with a total balance of %s: no budget counts them afterwards",
		Plural(int(s.Accounts), "account"), s.Balance)}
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
	return cli.Fail(cli.No, errors.New("nothing was changed; "+s.String()),
		"To apply it anyway, add --strand-accounts. Records are kept: "+MoveHint+".")
}
