package manual

import (
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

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
			t.Errorf("%s: `%s` under %q is not known: correct it, or run `make record-names` if it is new", p.path, name, section)
		}
	}
}

// recorded returns the lines of a list of the compatibility check, as words. `make record-names` keeps the lists complete.
func recorded(t *testing.T, list string) (lines [][]string) {
	t.Helper()
	for line := range strings.Lines(readPage(t, "../cmd/internal/compat/lists/"+list+".txt").text) {
		lines = append(lines, strings.Fields(line))
	}
	return lines
}

// namesOf returns the second words of the lines that begin with this one.
func namesOf(lines [][]string, first string) (names []string) {
	for _, words := range lines {
		if words[0] == first {
			names = append(names, words[1])
		}
	}
	return slices.Compact(names)
}

func TestReferenceHasEveryRuleKey(t *testing.T) {
	p, keys := readPage(t, referenceDir+"rules.md"), recorded(t, "rules")
	p.lists(t, "Keys of a document", namesOf(keys, "document"))
	p.lists(t, "Keys of a descriptor", namesOf(keys, "descriptor"))
	p.lists(t, "Keys of a limit", append(namesOf(keys, "rate_limit"), namesOf(keys, "rate_limits")...))
	p.lists(t, "Keys of quota", namesOf(keys, "quota"))
	for _, words := range keys {
		if len(words) != 3 {
			continue
		}
		key, value := words[1], words[2]
		if !strings.Contains(p.text, asCode(value)) && !strings.Contains(p.text, asCode(key+": "+value)) {
			t.Errorf("%s: add the value `%s` to the row of `%s`", p.path, value, key)
		}
	}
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

// The generators do not see deprecated settings, or the metrics that a binary adds to those of its package.
func TestReferenceHasWhatIsNotGenerated(t *testing.T) {
	settings := readPage(t, referenceDir+"settings.md")
	metrics := readPage(t, referenceDir+"metrics.md")
	for _, program := range []string{"quorate-agent", "quorate-coordinator"} {
		settings.mentions(t, namesOf(recorded(t, "settings"), program))
		metrics.mentions(t, namesOf(recorded(t, "metrics"), program))
	}
}

// The console and the profiles have one row each, for all that is below them.
func TestReferenceHasEveryRoute(t *testing.T) {
	below := regexp.MustCompile(`^(/console/|/debug/pprof/).*`)
	var paths []string
	for _, words := range recorded(t, "routes") {
		path := strings.Replace(words[len(words)-1], "//", "/", 1) // the ports redirect one to the other
		paths = append(paths, below.ReplaceAllString(path, "$1"))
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
	p.lists(t, "Headers", append(inSource(t, "regional/headers", header), inSource(t, "regional/httpapi", header)...))
}

func TestReferenceHasEveryReason(t *testing.T) {
	reasons := inSource(t, "regional/enforce", `^\t\w+ +Reason = "(\w+)"`)
	reasons = append(reasons, inSource(t, "regional/httpapi", `\bReason: "(\w+)"`)...)
	readPage(t, referenceDir+"reasons.md").lists(t, "Reasons", reasons)
}
