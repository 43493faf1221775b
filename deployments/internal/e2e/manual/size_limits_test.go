package manual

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

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// sizeLimits has the constant of each row, as DIR.NAME, and then the unit of the page if there is one.
var sizeLimits = []struct{ what, constant string }{
	{"all rule files together", "coordinator/rules.MaxBytes MiB"},
	{"all rule files together, with YAML aliases written out", "coordinator/rules.expandedBytes MiB"},
	{"the full names of all descriptors in the rules", "coordinator/rules.idBytes MiB"},
	{"limits in the rules", "coordinator/rules.limitCount"},
	{"domains and descriptors in the rules", "coordinator/rules.descriptorCount"},
	{"list items and keys in the YAML", "coordinator/rules/strictyaml.MaxSeparators"},
	{"values that YAML aliases stand for", "coordinator/rules/strictyaml.MaxAliased"},
	{"similar patterns under one key, like `/a/*/b` and `/a/*/b*`",
		"coordinator/rules.patternPairs pairs"},
	{"bytes of a name or key in rules", "coordinator/rules.maxName"},
	{"bytes of a value in rules", "coordinator/rules.maxRuleValue"},
	{"levels of descriptors", "coordinator/rules.MaxDepth"},
	{"limits in `rate_limits`", "coordinator/rules.MaxLimits"},
	{"`requests_per_unit`", "coordinator/quota.MaxWhole"},
	{"days of a period", "coordinator/rules.MaxPeriod days"},
	{"days of a temporary limit", "coordinator/internal/rpc/adminapi.maxLimitTime days"},
	{"temporary limits and resets", "coordinator/core/ledger.MaxKeyLimits"},
	{"keys of local-first rates at the leader", "coordinator/core/planner.DefaultLocalFirstKeys"},
	{"keys in an agent's report of local-first rates", "regional/core/decider/internal/uses.maxReported"},
	{"blocks", "coordinator/core/ledger.MaxBlocks"},
	{"bans, in addition to blocks", "coordinator/internal/rpc/agentapi.maxBans"},
	{"`key=value` pairs in one block", "coordinator/rules.maxBlockEntries"},
	{"a file of blocks", "cmd/quoratectl/internal/blocklist.maxFileSize MiB"},
	{"customers' records", "coordinator/core/budget.MaxRecords"},
	{"custom rate limits", "coordinator/core/ledger.MaxOwnRates"},
	{"the keys of all custom rate limits together", "coordinator/core/ledger.maxOwnRateBytes MiB"},
	{"characters of a reason", "coordinator/internal/billing.maxReason"},
	{"bytes of a top-up's id", "coordinator/internal/billing.maxIDBytes"},
	{"bytes of an `Idempotency-Key`", "regional/internal/httpapi.maxKeyBytes"},
	{"a body of the billing API", "coordinator/internal/webapi.maxBodyBytes MiB"},
	{"rows of one import call", "coordinator/internal/billing.maxRows"},
	{"`key=value` pairs in `/v1/check`", "regional/internal/httpapi.maxEntries"},
	{"seconds of `wait`", "regional/internal/httpapi.maxWait"},
	{"descriptors in gRPC and `/json`", "regional/enforce.MaxDescriptors"},
	{"`key=value` pairs in gRPC and `/json`", "regional/internal/envoyrls.maxEntries"},
	{"budgets of one request", "regional/redisbucket.maxBudgetAsks"},
	{"URL and headers", "regional/internal/httpapi.MaxHeaderBytes KiB"},
	{"a body of `/v1/check` or `/v1/settle`", "regional/internal/httpapi.maxBodyBytes KiB"},
	{"a body of `/json`", "regional/internal/httpapi.cfg.MaxBodyBytes MiB"},
	{"a reservation", "regional/internal/httpapi.maxReservation KiB"},
	{"a gRPC message to an agent", "regional/internal/envoyrls.maxRequest MiB"},
	{"a gRPC message to a coordinator", "coordinator/internal/rpc/grpcserver.maxRecvBytes MiB"},
	{"a file of settings", "cmd/internal/smallfile.Settings MiB"},
	{"a file with a secret", "cmd/internal/smallfile.Secret KiB"},
	{"a file of certificates", "cmd/internal/smallfile.PEM MiB"},
	{"a result file of `quorate-sim sweep`", "cmd/quorate-sim.maxSweep MiB"},
	{"edits in the history, of rules and of regions", "coordinator/core/ledger.MaxEdits"},
	{"the journal of edits", "coordinator/core/ledger.maxJournalBytes MiB"},
	{"keys of edited strict limits that one region has in use", "coordinator/quota.MaxScannedKeys"},
	{"the same, for all regions and recent edits together", "coordinator/core/ledger.maxCensusKeys"},
	{"patterns of one rate limit whose keys were reset at another time than the rest",
		"coordinator/rules.maxGenerationExceptions"},
	{"keys with leases", "coordinator/core/ledger.MaxAccounts"},
	{"keys of one budget", "coordinator/core/budget.MaxAccounts"},
	{"a customer's closed periods", "coordinator/core/budget.KeptPeriods"},
	{"a customer's top-up ids", "coordinator/core/budget.KeptTopUps"},
	{"the edits of a record", "coordinator/core/budget.KeptEdits"},
	{"days that an account is kept after its rule is removed", "coordinator/core/budget.keepUncounted days"},
	{"the same, if it has closed periods", "coordinator/core/budget.KeepUninvoiced days"},
	{"events", "coordinator/core/budget.MaxEvents"},
	{"days that an event is kept", "coordinator/core/budget.KeepEvents days"},
	{"a request's value, in bytes", "coordinator/rules.maxValue"},
	{"waiting requests of an agent", "regional/internal/waiting.Places"},
	{"deferred settlements of an agent", "regional/core/settle.maxDeferredBytes MiB"},
	{"values of one rule in metrics", "regional/internal/telemetry.maxValues"},
	{"values of all rules in metrics", "regional/internal/telemetry.maxAllValues"},
	{"limits whose metrics exist from the start", "regional/internal/telemetry.maxIdleLimits"},
	{"a line of an access log that `quorate-sim` reads", "sim/traffic/accesslog.maxLine MiB"},
	{"a line that `quorate-sim` can skip", "sim/traffic/accesslog.maxSkipped MiB"},
}

// The tables of size limits have the values of the constants.
func TestReferenceHasTheSizeLimits(t *testing.T) {
	const path = "../docs/capacity.md"
	page := map[string]string{}
	for _, row := range readPage(t, path).table(t, "Size limits") {
		page[row[0]] = row[1]
	}
	for _, limit := range sizeLimits {
		if want := written(t, limit.constant); page[limit.what] != want {
			t.Errorf("%s: %s is at most %s, not %q", path, limit.what, want, page[limit.what])
		}
		delete(page, limit.what)
	}
	for what := range page {
		t.Errorf("%s: name the constant of the size limit %q in this test", path, what)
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
	"enforce.MaxDescriptors", fmt.Sprint(enforce.MaxDescriptors), "rules.MaxDepth", fmt.Sprint(rules.MaxDepth),
	"MaxRecords", fmt.Sprint(budget.MaxRecords))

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
