package caseless

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"unicode"
)

func TestSpellings(t *testing.T) {
	for reason, c := range map[string]struct{ text, want string }{
		"capitals":                {"A@Example.COM", "a@example.com"},
		"space around":            {" \t a b\r\n", "a b"},
		"space of other scripts":  {"\u00a0\u3000a\u2028\ufeff\u200b\x00", "a"},
		"a sharp s":               {"Straße STRAẞE", "strasse strasse"},
		"a final sigma":           {"ΟΔΟΣ οδος", "οδοσ οδοσ"},
		"an accent by itself":     {"RENE\u0301", "rené"},
		"wide letters, ligatures": {"Ａﬁ\u212a", "afik"},
		"Cherokee":                {"\u13a0\uab70", "\u13a0\u13a0"},
		"accents stay":            {"É", "é"},
		"bytes that are no text":  {"A\xffÄ\xc3", "a\xffä\xc3"},
		"a capital of Unicode 16": {"A\U00010d50", "a\U00010d50"},
		"nothing but space":       {"  ", ""},
	} {
		if have := Value(c.text); have != c.want {
			t.Errorf("%s: have %+q, want %+q", reason, have, c.want)
		}
	}
}

// Keys and stored rules depend on these results. If a Go or x/text upgrade breaks this test, fix the package rather
// than the digest.
func TestNoSpellingEverChanges(t *testing.T) {
	const want = "d3509801f7d9549b56dc848c69e92a97"
	sum := sha256.New()
	for r := range rune(0x30000) { // no character above has a case or a decomposition
		folded := Value(string(r))
		if again := Value(folded); again != folded {
			t.Errorf("%U is spelled %+q, and that %+q", r, folded, again)
		}
		if other := unicode.SimpleFold(r); unicode.Version == "15.0.0" && Value(string(other)) != folded {
			t.Errorf("%U and %U differ", r, other)
		}
		sum.Write([]byte(folded + "\n"))
	}
	if have := fmt.Sprintf("%.16x", sum.Sum(nil)); have != want {
		t.Errorf("the spellings have the digest %s, want %s", have, want)
	}
}

func TestOnlyAStarIsAStar(t *testing.T) {
	if have, ok := Pattern(" *@Example.com "); have != "*@example.com" || !ok {
		t.Errorf("have %q, %t", have, ok)
	}
	if _, ok := Pattern("a＊"); ok {
		t.Error("a wide star has become a wildcard")
	}
}

func FuzzASpellingIsItsOwn(f *testing.F) {
	for _, text := range []string{"Ann", " \u00a8a", "\u0345\u0301", "İ\xff", "a" + strings.Repeat("\u0301", 70)} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if folded := Value(text); Value(folded) != folded {
			t.Errorf("%+q is spelled %+q, and that %+q", text, folded, Value(folded))
		}
	})
}
