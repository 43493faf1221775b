package doctor

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestOnlyAClusterBeyondTheSupportedSizesGetsAWarning(t *testing.T) {
	for _, tt := range []struct {
		regions, rates, budgets int
		want                    string
	}{
		{0, 1, 0, ""},
		{30, 4800, 200, ""},
		{3, 5000, 1, "5001 limits exceed the supported 5000"},
		{1, 0, 2001, "2001 budgets exceed the supported 2000"},
		{31, 0, 200, "31 regions exceed the supported 30; 200 budgets exceed the supported 193 for 31 regions"},
	} {
		var text strings.Builder
		text.WriteString("domain: api\ndescriptors:\n")
		for unit, n := range map[string]int{"minute": tt.rates, "month": tt.budgets} {
			for i := range n {
				fmt.Fprintf(&text, "- {key: %s%d, rate_limit: {unit: %[1]s, requests_per_unit: 900}}\n", unit, i)
			}
		}
		set, err := rules.Accepted([]quota.Source{{Name: "api.yaml", Text: text.String()}})
		if err != nil {
			t.Fatal(err)
		}
		regions := []*quoratev1.Region{{Name: "gone", Removed: true}}
		for i := range tt.regions {
			regions = append(regions, &quoratev1.Region{Name: fmt.Sprint("r", i), Weight: 1})
		}
		if have := strings.TrimSuffix(SizeWarning(set, regions), ". "+sizeAdvice); have != tt.want {
			t.Errorf("%+v: have %q", tt, have)
		}
	}
}

func TestTheManualHasTheSupportedSizes(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/capacity.md")
	if err != nil {
		t.Fatal(err)
	}
	for row, size := range map[string]int{
		"regions": supportedRegions, "limits of all kinds": supportedLimits,
		"budgets": supportedBudgets, "budgets × regions": supportedBudgetRegions,
	} {
		if want := fmt.Sprintf("| %s | %d |", row, size); !strings.Contains(strings.ReplaceAll(string(page), ",", ""), want) {
			t.Errorf("docs/capacity.md lacks the row %s", want)
		}
	}
}
