package redisbucket

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"
)

// everyScript returns the scripts of a single server, those of a cluster, and those that are the same in both.
func everyScript() []*script {
	single, cluster := build(false, stripShebang), build(true, stripShebang)
	return slices.Concat(single.all, cluster.all, []*script{
		single.trial, cluster.trial, readBlocksScript, swapBlocksScript, claimScript, partitionsScript, markScript,
		deniedCostScript, rosterScript, claimSweepScript, finishSweepScript,
	})
}

// providedGlobals are the names that Redis gives a script, as far as the scripts use them.
var providedGlobals = strings.Fields(`ARGV KEYS cjson redis struct
	assert error ipairs math next pairs pcall select string table tonumber tostring type unpack`)

// undefinedNames returns the globals that a source reads although Redis has none such, and all that it writes. Redis
// notices either only when it runs that line.
func undefinedNames(t *testing.T, source string) []string {
	t.Helper()
	chunk, err := parse.Parse(strings.NewReader(source), "script")
	if err != nil {
		t.Fatal(err)
	}
	compiled, err := lua.Compile(chunk, "script")
	if err != nil {
		t.Fatal(err)
	}
	return undefinedIn(compiled)
}

func undefinedIn(function *lua.FunctionProto) (names []string) {
	const opcodeShift, constantMask = 26, 1<<18 - 1 // of an instruction
	for _, instruction := range function.Code {
		opcode := int(instruction >> opcodeShift)
		if opcode != lua.OP_GETGLOBAL && opcode != lua.OP_SETGLOBAL {
			continue
		}
		name := function.Constants[instruction&constantMask].String()
		if opcode == lua.OP_SETGLOBAL || !slices.Contains(providedGlobals, name) {
			names = append(names, name)
		}
	}
	for _, inner := range function.FunctionPrototypes {
		names = append(names, undefinedIn(inner)...)
	}
	return names
}

func TestSomePartDefinesEachNameOfAScript(t *testing.T) {
	for _, s := range everyScript() {
		if names := undefinedNames(t, s.source); len(names) > 0 {
			t.Errorf("%v uses %v, which no earlier part defines", s.parts, names)
		}
	}
}

func TestUndefinedNamesAreFound(t *testing.T) {
	const source = `
local function f() return later, KEYS[1] end
local later = 1
do local hidden = later end
written = hidden`
	if have, want := undefinedNames(t, source), []string{"hidden", "written", "later"}; !slices.Equal(have, want) {
		t.Errorf("want %v, have %v", want, have)
	}
}

// madeOf returns the sentence that lists the parts of the scripts that end with the same file. Brackets mark those that
// only some of them have.
func madeOf(variants []*script) string {
	var all []string
	for _, s := range variants {
		next := 0
		for _, part := range s.parts {
			if !slices.Contains(all, part) {
				all = slices.Insert(all, next, part)
			}
			next = slices.Index(all, part) + 1
		}
	}
	all = all[:len(all)-1]
	for i, part := range all {
		if slices.ContainsFunc(variants, func(s *script) bool { return !slices.Contains(s.parts, part) }) {
			all[i] = "[" + part + "]"
		}
	}
	return "The script is " + strings.Join(all, ", ") + " and this file."
}

// headComment returns the text of the comment with which a file begins, in one line.
func headComment(source string) string {
	var words []string
	for line := range strings.Lines(source) {
		text, isComment := strings.CutPrefix(line, "--")
		if !isComment {
			break
		}
		words = append(words, strings.Fields(text)...)
	}
	return strings.Join(words, " ")
}

func TestTheLastFileOfAScriptListsItsParts(t *testing.T) {
	byName := map[string][]*script{}
	for _, s := range everyScript() {
		byName[s.name] = append(byName[s.name], s)
	}
	for name, variants := range byName {
		source, err := files.ReadFile("scripts/" + name + ".lua")
		if err != nil {
			t.Fatal(err)
		}
		if want := madeOf(variants); !strings.Contains(headComment(string(source)), want) {
			t.Errorf("the comment at the top of %s.lua must say: %s", name, want)
		}
	}
}

func TestEachFileIsPartOfAScript(t *testing.T) {
	var parts []string
	for _, s := range everyScript() {
		parts = append(parts, s.parts...)
	}
	all, err := fs.ReadDir(files, "scripts")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range all {
		if !slices.Contains(parts, strings.TrimSuffix(file.Name(), ".lua")) {
			t.Errorf("no script in everyScript has %s", file.Name())
		}
	}
}
