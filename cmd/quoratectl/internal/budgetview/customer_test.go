package budgetview

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/output"
)

func TestACustomRateIsListedInTheOrderOfItsRuleAndWithoutAmounts(t *testing.T) {
	c := Customer{
		Account: "edge|route=export|api_key=globex", Keys: map[string]string{"api_key": "globex", "route": "export"},
		Rate: "10/minute",
	}
	have := strings.Join(CustomerListing(nil, output.Table, nil, nil).Cells(c), ";")
	if want := "route=export, api_key=globex;;;;;;;0;10/minute"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}
