package deployments

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"math"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// sizeLimits has the constants of each row, as DIR.NAME, and then the unit of the page if there is one.
var sizeLimits = map[string][]string{
	"all rule files; with aliases written out; their descriptors' full names": {
		"coordinator/rules.MaxBytes MiB", "coordinator/rules.expandedBytes MiB", "coordinator/rules.idBytes MiB",
	},
	"limits; domains and descriptors; list items and keys; values from aliases": {
		"coordinator/rules.limitCount", "coordinator/rules.descriptorCount",
		"coordinator/rules/strictyaml.MaxSeparators", "coordinator/rules/strictyaml.MaxAliased",
	},
	"patterns that share their rarest part between stars": {"coordinator/rules.patternPairs pairs"},
	"bytes of a name or key in rules; of a value":         {"coordinator/rules.maxName", "coordinator/rules.maxRuleValue"},
	"levels of descriptors; limits in `rate_limits`":      {"coordinator/rules.MaxDepth", "coordinator/rules.MaxLimits"},
	"`requests_per_unit`":                                 {"coordinator/quota.MaxWhole"},
	"days of a period; of a temporary limit":              {"coordinator/rules.MaxPeriod days", "coordinator/rpc.maxLimitTime days"},
	"temporary limits and resets":                         {"coordinator/ledger.MaxKeyLimits"},
	"blocks; entries of one; a file of blocks":            {"coordinator/ledger.MaxBlocks", "coordinator/rules.maxBlockEntries", "cmd/quoratectl.maxBlockFile MiB"},
	"customers' records":                                  {"coordinator/budget.MaxRecords"},
	"own rates; their keys together": {
		"coordinator/ledger.MaxOwnRates", "coordinator/ledger.maxOwnRateBytes MiB",
	},
	"characters of a reason; bytes of a top-up's id; of `Idempotency-Key`": {
		"coordinator/internal/billing.maxReason", "coordinator/internal/billing.maxID", "regional/httpapi.maxKeyBytes",
	},
	"a body of the billing API; rows of one import call": {"coordinator/internal/webapi.maxBody MiB",
		"coordinator/internal/billing.maxRows"},
	"entries in `/v1/check`; seconds of `wait`": {"regional/httpapi.maxEntries", "regional/httpapi.maxWait"},
	"descriptors in gRPC and `/json`; their entries; budgets of one request": {
		"regional/enforce.MaxDescriptors", "regional/envoyrls.maxEntries", "regional/redisbucket.maxBudgetAsks",
	},
	"URL and headers; a body of `/v1/check` or `/v1/settle`; of `/json`; a reservation": {
		"regional/httpapi.MaxHeaderBytes KiB", "regional/httpapi.maxBodyBytes KiB", "regional/httpapi.cfg.MaxBodyBytes MiB", "regional/httpapi.maxReservation KiB",
	},
	"a gRPC message to an agent; to a coordinator": {"regional/envoyrls.maxRequest MiB", "coordinator/rpc.maxRecvBytes MiB"},
	"a file of settings; a secret; certificates; a sweep": {
		"cmd/internal/smallfile.Settings MiB", "cmd/internal/smallfile.Secret KiB", "cmd/internal/smallfile.PEM MiB", "cmd/quorate-sim.maxSweep MiB",
	},
	"edits in the history, of rules and of regions": {"coordinator/ledger.MaxEdits"},
	"keys with leases":   {"coordinator/ledger.MaxAccounts"},
	"keys of one budget": {"coordinator/budget.MaxAccounts"},
	"a customer's closed periods; top-up ids; edits":         {"coordinator/budget.KeptPeriods", "coordinator/budget.KeptTopUps", "coordinator/budget.KeptEdits"},
	"days that usage outlives its rule; with closed periods": {"coordinator/budget.keepUncounted days", "coordinator/budget.keepUninvoiced days"},
	"events; their age in days":                              {"coordinator/budget.MaxEvents", "coordinator/budget.KeepEvents days"},
	"a request's value, in bytes":                            {"coordinator/rules.maxValue"},
	"waiting requests of an agent":                           {"regional/internal/waiting.Places"},
	"deferred settlements of an agent":                       {"regional/internal/once.maxDeferredBytes MiB"},
	"values in metrics, of a rule; of all":                   {"regional.maxValues", "regional.maxAllValues"},
	"limits with gauges before their first request":          {"regional.maxIdleLimits"},
	"a line of an access log; an unreadable one":             {"sim/traffic/accesslog.maxLine MiB", "sim/traffic/accesslog.maxSkipped MiB"},
}

// The tables of size limits have the values of the constants.
func TestReferenceHasTheSizeLimits(t *testing.T) {
	seen := map[string]bool{}
	for _, row := range readPage(t, reference).table(t, "Size limits") {
		seen[row[0]] = true
		var want []string
		for _, limit := range sizeLimits[row[0]] {
			want = append(want, written(t, limit))
		}
		if len(want) == 0 {
			t.Errorf("%s: name the constants of the size limit %q in this test", reference, row[0])
		} else if all := strings.Join(want, "; "); row[1] != all {
			t.Errorf("%s: %s is at most %s, not %s", reference, row[0], all, row[1])
		}
	}
	for what := range sizeLimits {
		if !seen[what] {
			t.Errorf("%s: add the size limit %q", reference, what)
		}
	}
}

// written returns an entry of sizeLimits as the page must have it.
func written(t *testing.T, limit string) string {
	t.Helper()
	place, unit, _ := strings.Cut(limit, " ")
	dir, name, _ := strings.Cut(place, ".")
	n, suffix := valueOf(t, dir, name), ""
	switch unit {
	case "KiB":
		n, suffix = n>>10, " KiB"
	case "MiB":
		n, suffix = n>>20, " MiB"
	case "days":
		n /= 86400
	case "pairs":
		n = int64(math.Sqrt(float64(n)))
	}
	return grouped(fmt.Sprint(n)) + suffix
}

// operands has the values of the names that size limits are computed from. Durations count in seconds.
var operands = strings.NewReplacer("time.Second", "1", "quota.Second", "1", "time.Hour", "3600", "day", "86400",
	"enforce.MaxDescriptors", fmt.Sprint(enforce.MaxDescriptors), "rules.MaxDepth", fmt.Sprint(rules.MaxDepth), "MaxRecords", fmt.Sprint(budget.MaxRecords))

// wholeFile is a pattern for inSource.
const wholeFile = `(?s)\A(.+)`

// valueOf computes a constant of a package, also one that is not exported.
func valueOf(t *testing.T, dir, name string) int64 {
	t.Helper()
	var found []ast.Expr
	for _, text := range inSource(t, dir, wholeFile) {
		if !strings.Contains(text, name) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), dir, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if value := given(n, name); value != nil {
				found = append(found, value)
			}
		}
	}
	if len(found) != 1 {
		t.Fatalf("%s defines %s %d times: tell this test where it has moved", dir, name, len(found))
	}
	if bound, ok := found[0].(*ast.CompositeLit); ok { // a number with its refusal
		found[0] = bound.Elts[0]
	}
	v, err := types.Eval(token.NewFileSet(), nil, token.NoPos, operands.Replace(types.ExprString(found[0])))
	if err != nil {
		t.Fatalf("%s.%s: %v; add the name to operands", dir, name, err)
	}
	n, _ := constant.Int64Val(v.Value)
	return n
}

// given returns the value that a declaration, an assignment or a key of a literal gives to name, or nil.
func given(n ast.Node, name string) ast.Expr {
	switch n := n.(type) {
	case *ast.ValueSpec:
		for i, value := range n.Values {
			if n.Names[i].Name == name {
				return value
			}
		}
	case *ast.AssignStmt:
		if n.Tok == token.ASSIGN && types.ExprString(n.Lhs[0]) == name {
			return n.Rhs[0]
		}
	case *ast.KeyValueExpr:
		if types.ExprString(n.Key) == name {
			return n.Value
		}
	}
	return nil
}
