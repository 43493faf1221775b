package main

import (
	"strings"
	"testing"
)

func TestFilesOfBlocks(t *testing.T) {
	for _, c := range []struct{ why, key, text, want string }{
		{"pairs", "", "# fraud\n\nuser=a\n  team=red, user=b \n", "user=a; team=red user=b"},
		{"a column from a spreadsheet", "user", "\uFEFFUser\r\nann lee\r\n\"Lee, \"\"Bo\"\"\"\r\n", `user=ann lee; user=Lee, "Bo"`},
		{"from PowerShell", "ip", "\xff\xfe:\x00:\x001\x00\r\x00\n\x00", "ip=::1"},
		{"empty columns", "user", "a;;\n;;\n\"b,\",\n", "user=a; user=b,"},
		{"old line ends", "user", "a\rb", "user=a; user=b"},
		{"padding is a part of a value", "token", "YWI=\n", "token=YWI="},
		{"values without a key", "", "user=a\n192.0.2.1\n", "line 2: want key=value"},
		{"pairs with a key", "user", "user=a\n", "line 1: it begins with user="},
		{"two columns", "user", "a\nb;fraud\n", "line 2: it has several columns"},
		{"two columns in quotes", "user", `"a","b"`, "line 1: it has several columns"},
		{"a comment after the value", "ip", "192.0.2.1 # scraper", "line 1: it has several columns or a comment"},
		{"Latin-1", "user", "a\nJos\xe9\n", "line 2: it has characters that do not print"},
		{"a space without width", "user", "ann\u200b\n", "line 1: it has characters that do not print"},
		{"no value", "", "user=\n", "line 1: the key cannot be blocked"},
		{"only a heading", "user", "user\n", "it has no keys"},
		{"too large", "user", strings.Repeat("#", maxBlockFile+1), "more than 4 MiB"},
	} {
		keys, err := readBlockFile("-", strings.NewReader(c.text), c.key)
		var lines []string
		for _, k := range keys {
			var pairs []string
			for _, e := range k.GetEntries() {
				pairs = append(pairs, e.GetKey()+"="+e.GetValue())
			}
			lines = append(lines, strings.Join(pairs, " "))
		}
		if have := strings.Join(lines, "; "); have != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: have %q, %v; want %q", c.why, have, err, c.want)
		}
	}
}

func FuzzFilesOfBlocks(f *testing.F) {
	f.Add("a=b c=d\n#\n", "")
	f.Add("\"a\"\n", "k")
	f.Fuzz(func(t *testing.T, text, key string) {
		if keys, err := parseBlockLines(text, key); (err == nil) == (len(keys) == 0) {
			t.Errorf("have %d keys and %v", len(keys), err)
		}
	})
}
