package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// stranded are records and balances that no rule counts. Scripts depend on the JSON names.
type stranded struct {
	Accounts int64  `json:"accounts"`
	Balance  tokens `json:"balance"`
	// Advice says how the rules can keep some of them.
	Advice []string `json:"advice"`
}

// toStranded returns nil if there are none.
func toStranded(m *quoratev1.Stranded) *stranded {
	if m.GetAccounts() == 0 {
		return nil
	}
	return &stranded{m.GetAccounts(), tokens(m.GetBalanceMicrotokens()), notNull(m.GetAdvice())}
}

func (s *stranded) sum() string {
	return fmt.Sprintf("%s of customers, with balances of %s in all", plural(int(s.Accounts), "record"), s.Balance)
}

// String says what an edit strands.
func (s *stranded) String() string {
	lines := []string{"the edit strands " + s.sum() + ": no rule counts them afterwards"}
	for _, text := range s.Advice {
		lines = append(lines, output.Line(text))
	}
	return strings.Join(lines, "\n")
}

const moveHint = "`quoratectl customers ls -o csv` lists them, and `quoratectl customers import` brings them " +
	"to other keys"

func (s *stranded) refusal() error {
	return cli.Fail(cli.No, errors.New("nothing has changed; "+s.String()),
		"To apply it anyway, add --strand-accounts. The records are kept: "+moveHint+".")
}

// checkStranded is the check of `doctor` for records that no rule counts. It returns none while all are counted.
func (t *tool) checkStranded(ctx context.Context) []check {
	a, _ := ask(ctx, t, reads, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{}) // other checks say why not
	s := toStranded(a.GetStranded())
	if s == nil {
		return nil
	}
	return []check{result("customers", "", []string{"no rule counts " + s.sum()},
		"Bring their rule back, or give its former name as `was`. Otherwise "+moveHint+"; then remove them")}
}
