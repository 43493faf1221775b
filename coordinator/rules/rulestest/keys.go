// Package rulestest finds the keys of the rule language, for tests that must cover all of them.
package rulestest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Key is a key that the parser accepts.
type Key struct {
	// Mapping is where the key can stand, like "document" or "quota".
	Mapping, Name string
	// Choices are the values of an enum key, and nil for any other.
	Choices []string
}

// limitStart is a document up to the last key of a limit.
const limitStart = `{domain: d, descriptors: [{key: k, rate_limit: {unit: hour, requests_per_unit: 9, `

// templates has a document for each YAML mapping of the rule format, with a placeholder for one key.
var templates = map[string]string{
	"document":    `{%s}`,
	"descriptor":  `{domain: d, descriptors: [{%s}]}`,
	"rate_limit":  `{domain: d, descriptors: [{key: k, rate_limit: {%s}}]}`,
	"rate_limits": `{domain: d, descriptors: [{key: k, rate_limits: [{%s}]}]}`,
	"replaces":    limitStart + `replaces: [{%s}]}}]}`,
	"quota":       limitStart + `quota: {%s}}}]}`,
	"ban":         limitStart + `quota: {ban: {%s}}}}]}`,
}

// nonsense is neither a valid key nor a valid enum value.
const nonsense = "xyzzy"

// Keys tries every word that the parser's source quotes as a key in every mapping. repository is the path of the
// module's root.
func Keys(t testing.TB, repository string) (found []Key) {
	t.Helper()
	words := quotedWords(t, filepath.Join(repository, "coordinator/rules"))
	for _, mapping := range slices.Sorted(maps.Keys(templates)) {
		document := templates[mapping]
		if isKnown(document, nonsense) {
			t.Fatalf("the parser does not call %s in %s an unknown key, so its keys cannot be found", nonsense, mapping)
		}
		for _, word := range words {
			if isKnown(document, word) {
				found = append(found, Key{Mapping: mapping, Name: word, Choices: choices(document, word, words)})
			}
		}
	}
	return found
}

var quotedWord = regexp.MustCompile(`"([a-z][a-z0-9_]*)"`)

// quotedWords returns the words in quotes in the files of a package and of those directly below it, without tests.
func quotedWords(t testing.TB, dir string) (words []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no Go files in %s: %v", dir, err)
	}
	below, _ := filepath.Glob(filepath.Join(dir, "*", "*.go")) // the pattern is as valid as the one above
	for _, file := range slices.Concat(files, below) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range quotedWord.FindAllSubmatch(text, -1) {
			words = append(words, string(m[1]))
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

func isKnown(document, key string) bool {
	return !strings.Contains(parseErrors(document, key, nonsense), "unknown key")
}

// choices returns the words that an enum key accepts, or nil if the key is not an enum.
func choices(document, key string, words []string) (accepted []string) {
	accepts := func(word string) bool { return !strings.Contains(parseErrors(document, key, word), `"`+word+`"`) }
	if accepts(nonsense) {
		return nil
	}
	for _, word := range words {
		if accepts(word) {
			accepted = append(accepted, word)
		}
	}
	return accepted
}

func parseErrors(document, key, value string) string {
	text := fmt.Sprintf(document, fmt.Sprintf("%q: %q", key, value))
	_, err := rules.Parse([]quota.Source{{Name: "rules.yaml", Text: text}})
	return fmt.Sprint(err)
}
