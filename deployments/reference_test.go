package deployments

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/httpapi"
	"github.com/quorate/quorate/regional/problem"
)

const reference = "../docs/reference.md"

// lists fails unless the first columns of a section's tables have exactly the names that the code has.
func (p page) lists(t *testing.T, section string, want []string) {
	t.Helper()
	if len(want) == 0 {
		t.Fatalf("found nothing in the code for %q: tell this test where it has moved", section)
	}
	have := p.names(t, section)
	for _, name := range want {
		if !have[name] {
			t.Errorf("%s: add `%s` to the first column of a table under %q", p.path, name, section)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(have)) {
		if !slices.Contains(want, name) {
			t.Errorf("%s: the code has no `%s`; correct or remove it under %q", p.path, name, section)
		}
	}
}

// inSource returns the first group of each match in the Go files of a package, without its tests.
func inSource(t *testing.T, dir, pattern string) (found []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	wanted := regexp.MustCompile("(?m)" + pattern)
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		for _, m := range wanted.FindAllStringSubmatch(readPage(t, path).text, -1) {
			found = append(found, m[1])
		}
	}
	return found
}

func TestReferenceHasEveryField(t *testing.T) {
	p := readPage(t, reference)
	for section, body := range map[string]any{
		"The fields of a 200":       httpapi.Allowed{},
		"The fields of a 429":       problem.Problem{},
		"The fields of /v1/settle":  httpapi.Settled{},
		"The fields of /v1/explain": regional.Explanation{},
	} {
		var names []string
		for _, f := range reflect.VisibleFields(reflect.TypeOf(body)) {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			names = append(names, name)
		}
		p.lists(t, section, names)
	}
	p.lists(t, "Headers", inSource(t, "regional/headers", `^\t\w+ += "([\w-]*(?:RateLimit|Retry)[\w-]*)"`))
	p.lists(t, "Reasons", inSource(t, "regional/enforce", `^\t\w+ +Reason = "(\w+)"`))
}

// The table of size limits has the values of the constants. Durations count in seconds.
func TestReferenceHasTheSizeLimits(t *testing.T) {
	const number, kib, mib, days = 1, 1 << 10, 1 << 20, 86400
	limits := map[string]struct {
		dir, name string
		unit      int64
	}{
		"all rule files together":                       {"coordinator/rules", "MaxBytes", mib},
		"levels of descriptors":                         {"coordinator/rules", "MaxDepth", number},
		"values that YAML aliases expand to":            {"coordinator/rules/strictyaml", "maxAliased", number},
		"limits in `rate_limits`":                       {"coordinator/rules", "MaxLimits", number},
		"`requests_per_unit`":                           {"coordinator/quota", "MaxWhole", number},
		"a limit's period, in days":                     {"coordinator/rules", "MaxPeriod", days},
		"edits in the history, of rules and of regions": {"coordinator/ledger", "MaxEdits", number},
		"temporary limits, blocks and resets":           {"coordinator/ledger", "MaxKeyLimits", number},
		"a temporary limit, in days":                    {"coordinator/rpc", "maxLimitTime", days},
		"keys with leases":                              {"coordinator/ledger", "MaxAccounts", number},
		"entries in `/v1/check`":                        {"regional/httpapi", "maxEntries", number},
		"descriptors in gRPC and `/json`":               {"regional/enforce", "MaxDescriptors", number},
		"entries in all of these descriptors":           {"regional/envoyrls", "maxEntries", number},
		"a value, in bytes":                             {"coordinator/rules", "maxValue", number},
		"`wait`, in seconds":                            {"regional/httpapi", "maxWait", number},
		"the body of `/json`":                           {"regional/httpapi", "cfg.MaxBodyBytes", mib},
		"the body of `/v1/settle`":                      {"regional/httpapi", "maxSettleBytes", kib},
		"URL and headers":                               {"regional/httpapi", "MaxHeaderBytes", kib},
		"a gRPC message to an agent":                    {"regional/envoyrls", "maxRequest", mib},
		"a gRPC message to a coordinator":               {"coordinator/rpc", "maxRecvBytes", mib},
		"values of a rule in metrics":                   {"regional", "maxValues", number},
		"a line of an access log":                       {"sim/traffic/accesslog", "maxLine", mib},
	}
	suffix := map[int64]string{kib: " KiB", mib: " MiB"}
	for _, row := range readPage(t, reference).table(t, "Size limits") {
		l, ok := limits[row[0]]
		if !ok {
			t.Errorf("%s: name the constant of the size limit %q in this test", reference, row[0])
			continue
		}
		delete(limits, row[0])
		if want := grouped(fmt.Sprint(valueOf(t, l.dir, l.name)/l.unit)) + suffix[l.unit]; row[1] != want {
			t.Errorf("%s: %s is at most %s, not %s", reference, row[0], want, row[1])
		}
	}
	for what := range limits {
		t.Errorf("%s: add the size limit %q", reference, what)
	}
}

// operands has the values of the names that size limits are computed from.
var operands = strings.NewReplacer("time.Second", "1", "time.Hour", "3600", "day", "86400",
	"enforce.MaxDescriptors", fmt.Sprint(enforce.MaxDescriptors), "rules.MaxDepth", fmt.Sprint(rules.MaxDepth))

// valueOf computes a constant of a package, also one that is not exported.
func valueOf(t *testing.T, dir, name string) int64 {
	t.Helper()
	found := inSource(t, dir, `^\s*(?:const )?`+regexp.QuoteMeta(name)+`(?: +=|:) +([^,\n]+)`)
	if len(found) != 1 {
		t.Fatalf("%s defines %s %d times: tell this test where it has moved", dir, name, len(found))
	}
	v, err := types.Eval(token.NewFileSet(), nil, token.NoPos, operands.Replace(found[0]))
	if err != nil {
		t.Fatalf("%s.%s: %v; add the name to operands", dir, name, err)
	}
	n, _ := constant.Int64Val(v.Value)
	return n
}
