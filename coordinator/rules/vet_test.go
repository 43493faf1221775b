package rules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestStricterChecksAreForNewRulesOnly(t *testing.T) {
	defer func(was []func(*Rule) string) { stricter = was }(stricter)
	stricter = append(slices.Clip(stricter), func(r *Rule) string { return r.ID + " is out of fashion" })
	stored := oneRule("", "rate_limit: {unit: hour, requests_per_unit: 1}")
	if _, err := Parse(stored); err == nil || err.Error() != "a.yaml:3: a/user is out of fashion" {
		t.Errorf("Parse: have %v", err)
	}
	if _, err := AcceptedHere(stored); err != nil {
		t.Errorf("AcceptedHere: %v", err)
	}
	old, err := Accepted(stored)
	if err != nil {
		t.Fatalf("Accepted: %v", err)
	}
	for reason, c := range map[string]struct {
		edit    []quota.Source
		refused bool
	}{
		"another domain is added": {append(slices.Clip(stored), quota.Source{Name: "b.yaml", Text: "domain: b"}), false},
		"the rule is changed":     {oneRule("", "rate_limit: {unit: hour, requests_per_unit: 2}"), true},
	} {
		next, _ := Accepted(c.edit)
		if err := Vet(old, next); (err != nil) != c.refused {
			t.Errorf("%s: have %v", reason, err)
		}
	}
}

// The corpus cannot cover every document that a new check might reject, so the parser's checks are also allowlisted.
func TestTheReaderHasNoNewChecks(t *testing.T) {
	const list = "testdata/stored/refusals.txt"
	text, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	allowed := strings.Split(string(text), "\n")
	ruleFiles, _ := filepath.Glob("*.go")
	yamlFiles, _ := filepath.Glob("strictyaml/*.go")
	for _, name := range slices.Concat(ruleFiles, yamlFiles) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		for _, message := range problemMessages(t, name) {
			i := slices.Index(allowed, message)
			if i < 0 {
				t.Errorf("%s has a new check, which stored rules must pass, too. Move it to vet.go. If it cannot refuse a document "+
					"that a release has accepted, add this line to %s:\n%s", name, list, message)
				continue
			}
			allowed = slices.Delete(allowed, i, i+1)
		}
	}
}

// problemMessages returns the message prefix of every call in a file that reports a problem.
func problemMessages(t *testing.T, name string) (messages []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(file) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			continue
		}
		if f, ok := call.Fun.(*ast.SelectorExpr); !ok || !slices.Contains([]string{"Problem", "KeyProblem", "Want", "Report"}, f.Sel.Name) {
			continue
		}
		message := "(computed)"
		for n := range ast.Preorder(call) {
			if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING {
				message = strings.TrimSpace(text.Value[1:min(len(text.Value)-1, 60)])
				break
			}
		}
		messages = append(messages, message)
	}
	return messages
}
