package show

import (
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Stranded are records and balances that no rule counts. Scripts depend on the JSON names.
type Stranded struct {
	Accounts int64  `json:"accounts"`
	Balance  Tokens `json:"balance"`
	// Advice says how the rules can keep some of them.
	Advice []string `json:"advice"`
}

// ToStranded returns nil if there are none.
func ToStranded(m *quoratev1.Stranded) *Stranded {
	if m.GetAccounts() == 0 {
		return nil
	}
	return &Stranded{m.GetAccounts(), Tokens(m.GetBalanceMicrotokens()), NotNull(m.GetAdvice())}
}

// Sum says how many there are.
func (s *Stranded) Sum() string {
	return fmt.Sprintf("%s with a total balance of %s", Plural(int(s.Accounts), "record"), s.Balance)
}

// String says what an edit strands.
func (s *Stranded) String() string {
	lines := []string{"the edit strands " + s.Sum() + ": no rule applies to them afterwards"}
	for _, text := range s.Advice {
		lines = append(lines, output.Line(text))
	}
	return strings.Join(lines, "\n")
}

// MoveHint says what to do with stranded records.
const MoveHint = "`quoratectl customers ls -o csv` lists them, and `quoratectl customers import` moves them " +
	"to other keys"

// Refusal is the error of an edit that would strand them.
func (s *Stranded) Refusal() error {
	return cli.Fail(cli.No, errors.New("nothing was changed; "+s.String()),
		"To apply it anyway, add --strand-accounts. The records are kept: "+MoveHint+".")
}
