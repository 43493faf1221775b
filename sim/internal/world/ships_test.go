package world

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// notDrawn lists the product features that no run exercises, each with the reason.
var notDrawn = map[string]string{
	"algorithm: sliding_window_counter": "another name of sliding_window_log",
	"hits_per_request":                  "another way to write the number of a limit",
	"ledger.Lead":                       "the leader's address, for redirects",
	"ban":                               "it only sets blocks",
	"ledger.SetBlocks":                  "a block denies before any limit is asked",
	"ledger.ResetRule":                  "the model test in onecounter/edits draws it, but without faults",
	"Command.Delivered":                 "how far the webhook has got; the auditor reads the events themselves",
	"Command.Done":                      "the same for single events",
	"Command.Forget":                    "only with more keys than the books can hold; the guarantees have its row",
	"on_store_failure: bounded":         "the default, which worlds have by naming no policy",
	"Change.Version":                    "only refuses a change",
	"Change.Revises":                    "only numbers a record anew",
	"Change.MovesLonger":                "no world sells a year beside a month; the tests of billing dates cover it",
}

// The feature list is derived from the product's source: the keys and values of `quota`, the log operations, and the
// fields of commands and record changes. A new one fails this test until some run exercises it.
func TestAllThatShipsIsDrawn(t *testing.T) {
	t.Parallel()
	seen := coverage{}
	played := map[string]int{}
	isNew := func(feature string) bool { return played[feature] == 0 }
	ships := slices.Concat(wordsOfQuota(t), operations(t), fieldsOf[budget.Command](), fieldsOf[budget.Change]())
	isMissing := func(what string) bool { return !seen[what] && notDrawn[what] == "" }
	// Gaps need two restores, for which few short worlds have the time.
	for seed := uint64(1); seed < 3000 && isMissing("Command.Gaps"); seed++ {
		p := draw.Plan(seed, draw.Switches{draw.Long: true, draw.Restores: true})
		if !p.Company {
			continue
		}
		if _, err := Run(p, seed, Options{Witness: seen}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for seed := uint64(1); seed < 3000 && slices.ContainsFunc(ships, isMissing); seed++ {
		// Most runs add no coverage. Whatever no single feature covers needs a company with outages and shutdowns.
		p := draw.Plan(seed, draw.Switches{draw.Long: false})
		isTroubled := p.Company && p.Faults.Outages > 0 && slices.Contains(p.Features, draw.PlannedStops.Name)
		if !isTroubled && !slices.ContainsFunc(p.Features, isNew) {
			continue
		}
		for _, feature := range p.Features {
			played[feature]++
		}
		if _, err := Run(p, seed, Options{Witness: seen}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for _, what := range ships {
		if seen[what] == (notDrawn[what] != "") {
			t.Errorf("%s: some world has it: %v; the reason why none has: %q", what, seen[what], notDrawn[what])
		}
	}
	for what := range notDrawn {
		if !slices.Contains(ships, what) {
			t.Errorf("%s does not ship", what)
		}
	}
}

// coverage is a Witness that records the operations, settings and fields seen in the log.
type coverage map[string]bool

func (coverage) Decided(quota.Micros, *enforce.Decision, bool) {}

var setting = regexp.MustCompile(`(\w+):( \w+)?`)

func (s coverage) Applied(b ledger.Batch, after *ledger.Ledger) {
	for _, op := range b.Ops {
		s[reflect.TypeOf(op).String()] = true
		switch op := op.(type) {
		case ledger.SetRules:
			for _, source := range after.Current().Sources {
				for _, found := range setting.FindAllStringSubmatch(source.Text, -1) {
					s[found[0]] = true
					s[found[1]] = true
				}
			}
		case ledger.Post:
			s.noteFields(op.Command)
			for i := 0; op.Amendment != nil && i < len(op.Amendment.Changes); i++ {
				s.noteFields(op.Amendment.Changes[i])
			}
		}
	}
}

func (s coverage) noteFields(of any) {
	v := reflect.ValueOf(of)
	for field, value := range v.Fields() {
		if !value.IsZero() {
			s[v.Type().Name()+"."+field.Name] = true
		}
	}
}

func fieldsOf[T any]() (names []string) {
	typ := reflect.TypeFor[T]()
	for field := range typ.Fields() {
		names = append(names, typ.Name()+"."+field.Name)
	}
	return names
}

// nodesOf returns all AST nodes of a product package.
func nodesOf(t *testing.T, dir string) (nodes []ast.Node) {
	t.Helper()
	files, _ := filepath.Glob("../../../" + dir + "/*.go")
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		nodes = slices.AppendSeq(nodes, ast.Preorder(file))
	}
	return nodes
}

// operations returns the types of package ledger that have a method apply.
func operations(t *testing.T) (names []string) {
	t.Helper()
	for _, n := range nodesOf(t, "coordinator/core/ledger") {
		f, isFunc := n.(*ast.FuncDecl)
		if !isFunc || f.Recv == nil || f.Name.Name != "apply" {
			continue
		}
		if receiver, ok := f.Recv.List[0].Type.(*ast.Ident); ok && receiver.IsExported() {
			names = append(names, "ledger."+receiver.Name)
		}
	}
	return names
}

// wordsOfQuota returns the keys of `quota`, and their non-default enum values.
func wordsOfQuota(t *testing.T) (all []string) {
	t.Helper()
	nodes := nodesOf(t, "coordinator/rules")
	for key, list := range map[string]string{
		"algorithm": "algorithmNames", "enforcement": "enforcementNames", "align": "alignNames",
		"on_disconnect": "onDisconnectNames", "on_store_failure": "onStoreFailureNames", "on_cold_start": "onColdStartNames",
	} {
		for _, word := range stringsIn(t, nodes, list)[1:] {
			all = append(all, key+": "+word)
		}
	}
	return append(all, stringsIn(t, nodes, "quotaKeys")...)
}

// stringsIn returns the string literals in a variable's declaration.
func stringsIn(t *testing.T, nodes []ast.Node, variable string) (texts []string) {
	t.Helper()
	for _, n := range nodes {
		spec, isSpec := n.(*ast.ValueSpec)
		if !isSpec || spec.Names[0].Name != variable {
			continue
		}
		for part := range ast.Preorder(spec) {
			if literal, ok := part.(*ast.BasicLit); ok {
				text, _ := strconv.Unquote(literal.Value)
				texts = append(texts, text)
			}
		}
	}
	if len(texts) == 0 {
		t.Fatalf("package rules no longer lists its words in %s", variable)
	}
	return texts
}
