package manual

import (
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules/rulestest"
	"github.com/quorate/quorate/regional"
)

const referenceDir = "../docs/reference/"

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
			t.Errorf("%s: `%s` under %q is not known: correct or remove it", p.path, name, section)
		}
	}
}

func TestReferenceHasEveryRuleKey(t *testing.T) {
	p := readPage(t, referenceDir+"rule-keys.md")
	names := map[string][]string{}
	for _, key := range rulestest.Keys(t, "..") {
		names[key.Mapping] = append(names[key.Mapping], key.Name)
		for _, value := range key.Choices {
			if !strings.Contains(p.text, asCode(value)) && !strings.Contains(p.text, asCode(key.Name+": "+value)) {
				t.Errorf("%s: add the value `%s` to the row of `%s`", p.path, value, key.Name)
			}
		}
	}
	p.lists(t, "Keys of a document", names["document"])
	p.lists(t, "Keys of a descriptor", names["descriptor"])
	p.lists(t, "Keys of a limit", slices.Concat(names["rate_limit"], names["rate_limits"]))
	p.lists(t, "Keys of quota", names["quota"])
}

// mentions fails unless the page has each of the names as code.
func (p page) mentions(t *testing.T, names []string) {
	t.Helper()
	if len(names) == 0 {
		t.Fatalf("found nothing in the code for %s: tell this test where it has moved", p.path)
	}
	for _, name := range names {
		if !strings.Contains(p.text, asCode(name)) {
			t.Errorf("%s: add `%s`", p.path, name)
		}
	}
}

// The generator does not see the metrics that a binary adds to those of its package.
func TestReferenceHasWhatIsNotGenerated(t *testing.T) {
	readPage(t, referenceDir+"metrics.md").mentions(t, inSource(t, "cmd/internal/tlsfiles", `"(quorate_\w+)"`))
}

// The console and the profiles have one row each, for all that is below them. The routes of the coordinators' API are
// generated.
func TestReferenceHasEveryRoute(t *testing.T) {
	const route = `\.Handle(?:Func)?\("(?:[A-Z]+ )?(/[^"{]*)`
	paths := slices.Concat(inSource(t, "coordinator", route), inSource(t, "regional/internal/httpapi", route))
	if len(paths) == 0 {
		t.Fatal("found no routes in the code: tell this test where they have moved")
	}
	slices.Sort(paths)
	p := readPage(t, referenceDir+"http-api.md")
	for _, path := range slices.Compact(paths) {
		isHeading := strings.Contains(p.text, " "+path+"\n")
		if !isHeading && !strings.Contains(p.text, asCode(path)) {
			t.Errorf("%s: add the route %s", p.path, path)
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

// These fields and headers are not all in openapi.yaml, which the tests of its package compare with the code.
func TestReferenceHasEveryFieldAndHeader(t *testing.T) {
	p := readPage(t, referenceDir+"http-api.md")
	var fields []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[regional.Explanation]()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields = append(fields, name)
	}
	p.lists(t, "The fields of /v1/explain", fields)
	const header = `^(?:\t|const )\w+ += "([\w-]*(?:RateLimit|Retry)[\w-]*)"`
	p.lists(t, "Headers",
		append(inSource(t, "regional/headers", header), inSource(t, "regional/internal/httpapi", header)...))
}

func TestReferenceHasEveryReason(t *testing.T) {
	reasons := inSource(t, "regional/enforce", `^\t\w+ +Reason = "(\w+)"`)
	reasons = append(reasons, inSource(t, "regional/internal/httpapi", `\bReason: "(\w+)"`)...)
	readPage(t, "../docs/troubleshooting.md").lists(t, "Reasons", reasons)
}
