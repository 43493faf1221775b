package listing

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

func TestJSONAndYAMLKeepControlCharactersEscaped(t *testing.T) {
	const controls = "\x00\r\x1b\x7f\u0085\u009b\u2028\u202e\ufeff\uffff"
	alphabet := rapid.OneOf(rapid.RuneFrom([]rune(controls)), rapid.RuneFrom([]rune("\n\t a\\\"#😀")), rapid.Just('\n'))
	type row struct {
		Key string `json:"key"`
	}
	type document struct {
		Rows []row `json:"rows"`
	}
	decoders := map[output.Format]func([]byte, any) error{output.JSON: json.Unmarshal, output.YAML: yaml.Unmarshal}
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOfN(rapid.StringOfN(alphabet, 1, 4, -1), 1, 20).Draw(t, "keys")
		for format, decode := range decoders {
			var text bytes.Buffer
			list := List[row]{W: &text, Format: format, Head: document{Rows: []row{}}}
			var want []row
			for _, key := range keys {
				want = append(want, row{key})
				list.Add(row{key})
			}
			if err := list.End(map[string]bool{"complete": true}); err != nil {
				t.Fatal(err)
			}
			var have struct {
				Rows     []row
				Complete bool
			}
			err := decode(text.Bytes(), &have)
			if err != nil || !have.Complete || !slices.Equal(have.Rows, want) || strings.ContainsAny(text.String(), controls) {
				t.Fatalf("%s: %q reads as %q, %v", format, &text, have.Rows, err)
			}
		}
	})
}

func TestCSVEncodesOnlyHarmfulKeys(t *testing.T) {
	guards := []Guard{{Audience: sheet.Program}, {}, {Audience: sheet.Program, Terminal: true}}
	for key, want := range map[string][]string{
		"a%00b":      {"a%00b", "a%00b", "a%00b"},
		"a%\x00":     {"a%25%00", "a%25%00", "a%25%00"},
		"a\n\\.\nb":  {`a%0A\.%0Ab`, `a%0A\.%0Ab`, `a%0A\.%0Ab`},
		"a\n\\.b":    {"a\n\\.b", "a\n\\.b", `a%0A\.b`},
		"a\x1b[31mb": {"a\x1b[31mb", "a%1B[31mb", "a%1B[31mb"},
		"=\u009b":    {"=\u009b", "'=%C2%9B", "=%C2%9B"},
	} {
		for i, g := range guards {
			have := g.KeyCells([]string{"k"}, map[string]string{"k": key})[0]
			var warning strings.Builder
			g.Warn(&warning)
			if have != want[i] || strings.Contains(warning.String(), "percent-encoded") != (have != key) {
				t.Errorf("%q for %+v: have %q and %q, want %q", key, g, have, &warning, want[i])
			}
		}
	}
}
