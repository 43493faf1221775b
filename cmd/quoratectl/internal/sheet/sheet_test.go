package sheet

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"
)

func isKnown(name string) bool {
	return slices.Contains([]string{"org", "limit"}, strings.ToLower(name))
}

var options = Options{Known: isKnown, Paths: []string{"plan.limit"}}

// read returns the rows of a file as text.
func read(file string) string {
	var all []string
	for row, err := range Rows(strings.NewReader(file), options) {
		switch {
		case err != nil:
			all = append(all, err.Error())
		case row.Problem != nil:
			all = append(all, fmt.Sprintf("%d: %v", row.Line, row.Problem))
		case !row.Header:
			line := fmt.Sprint(row.Line, ":")
			for _, c := range row.Cells {
				line += " " + c.Name + "=" + strings.TrimSpace(c.text)
			}
			all = append(all, line)
		}
	}
	return strings.Join(all, " / ")
}

func TestFilesAsTheyAreSaved(t *testing.T) {
	const plain, rows = "org,limit\nnørd,5\nsüd,6\n", "2: org=nørd limit=5 / 3: org=süd limit=6"
	utf16 := func(order unicode.Endianness, bom unicode.BOMPolicy) string {
		text, _ := unicode.UTF16(order, bom).NewEncoder().String(strings.NewReplacer(",", "\t", "\n", "\r\n").Replace(plain))
		return text
	}
	for _, tt := range []struct{ reason, file, want string }{
		{"a byte order mark", "\ufeff" + plain, rows},
		{"UTF-16 with tabs", utf16(unicode.LittleEndian, unicode.UseBOM), rows},
		{"UTF-16 without a mark", utf16(unicode.BigEndian, unicode.IgnoreBOM), "the file is not UTF-8"},
		{"carriage returns", strings.ReplaceAll(plain, "\n", "\r"), rows},
		{"a title, and semicolons", "Plans, \"all\n\nlimit;org\n5;a,b\n;\n", "4: limit=5 org=a,b"},
		{"joined files", plain + "org,limit\nx,7", rows + " / 5: org=x limit=7"},
		{"a cell of two lines", "org,limit,note\na,1,\"x\ny\"\nb,2,\n", "2: org=a limit=1 note=x\ny / 4: org=b limit=2 note="},
		{"a separator at the end", "org,limit\na,1,\n", "2: org=a limit=1"},
		{"a file that is cut off", "org,limit,note\na,10", "2: the row has 2 of the header's 3 cells"},
		{"thousands without quotes", "org,limit\na,20,000\n", "2: the row has 3 cells"},
		{"the same before an empty cell", "org,limit,note\na,20,000,\n", "2: the row has 4 cells"},
		{"an open quote", "org,limit\nb,2\n\"a,1\n", "2: org=b limit=2 / 3: a quote is not closed"},
		{
			"JSON lines", "{\"org\":\"a\",\"limit\":5}\r\n\r\n{\"keys\":{\"org\":7},\"limit\":null}\n3",
			"1: org=a limit=5 / 3: key:org=7 limit= / 4: expected an object",
		},
		{"a JSON list", "[\n {\n  \"org\": \"a\"\n },\n {\"org\": \"b\"}\n]\n", "2: org=a / 5: org=b"},
		{"a list that is cut off", "[{\"org\":\"a\"}\n", "1: org=a / line 2: invalid JSON"},
		{"broken JSON", "{\"org\":\"a\"}\n{\"org\":}\n", "1: org=a / line 2: invalid JSON"},
		{"a stray brace", "{\"org\":\"a\"}}\n{\"org\":\"b\"}\n", "1: org=a / line 1: invalid JSON"},
		{"a workbook", "PK\x03\x04...", "the file is a workbook"},
		{"nothing", "\ufeff\n", "the file is empty"},
	} {
		if have := read(tt.file); !strings.HasPrefix(have, tt.want) || strings.Count(have, " / ") != strings.Count(tt.want, " / ") {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

// outcome returns a result, or "! " and the error.
func outcome[T any](v T, err error) string {
	if err != nil {
		return "! " + err.Error()
	}
	return fmt.Sprint(v)
}

// checkCells maps each input to its expected result. "! text" expects an error that contains text.
func checkCells(t *testing.T, k kind, parse func(Cell) string, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		have := parse(newCell("", text, k))
		if part, fails := strings.CutPrefix(want, "! "); have != want && !(fails && have[0] == '!' && strings.Contains(have, part)) {
			t.Errorf("%q: have %q, want %q", text, have, want)
		}
	}
}

func TestNumbers(t *testing.T) {
	number := func(c Cell) string { return outcome(c.Number(1 << 32)) }
	checkCells(t, typedText, number, map[string]string{
		"0": "0", " 35,000 ": "35000", "35000.0": "35000", "35000,00": "35000", "1,350,000.00": "1350000", "1.350.000": "1350000", "35.000,00": "35000",
		"35\u202f000": "35000", "35'000": "35000", "35_000": "35000", "13,50,000": "1350000", "0.000": "0", "1350.000": "1350",
		"35.000": "! could be 35000, or 35", "35.5": "! non-negative integer", "3,50": "! non-negative integer",
		"0,500": "! non-negative integer", "-1": "! non-negative integer", "35k": "! non-negative integer",
		"3.5E+07": "! rounded", "99999999999": "! too large",
	})
	checkCells(t, decimalComma, number, map[string]string{"35,000": "! could be 35000, or 35", "35000,0": "35000"})
	checkCells(t, jsonNumber, number,
		map[string]string{"35.000": "35", "1e6": "1000000", "1E+6": "1000000", "1.500": "! non-negative integer"})
}

func TestDates(t *testing.T) {
	const day = "2027-03-25"
	checkCells(t, typedText, func(c Cell) string { return outcome(c.Date()) }, map[string]string{
		day: day, "2027/3/25": day, "20270325": day, "2027-03-25 23:59:59.5": day + "T23:59:59", "25/03/2027": day,
		"3/25/2027 4:05 PM": day + "T16:05:00", "25.3.2027": day,
		"Mar 25, 2027": day, "25-MAR-2027": day, "25 March 2027": day, "05.06.2027": "2027-06-05", "5/5/2027": "2027-05-05",
		"2027-03-25T01:00:00+09:00": "2027-03-24T16:00:00Z", "2027-03-25 01:00:00+00": "2027-03-25T01:00:00Z", "2027-03-25 01:00:00 UTC": "2027-03-25T01:00:00Z",
		"1800000000": "2027-01-15T08:00:00Z", "1800000000123": "2027-01-15T08:00:00Z",
		"05/06/2027": "! could be 2027-05-06 or 2027-06-05", "2027-02-29": "! not a valid date",
		"31/31/2027": "! not a valid date",
		"46471":      "! spreadsheet serial", "25/03/21": "! its year has two digits", "17": "! not a date",
		"1.8E+09": "! not a date",
	})
}

func TestValues(t *testing.T) {
	value := func(c Cell) string { return outcome(c.Value()) }
	checkCells(t, typedText, value, map[string]string{
		" org-1 ": "org-1", "007": "007", "12e45": "12e45", "'=A1": "=A1", "'twas": "'twas", "'Total": "Total", "'4.1E+12": "4.1E+12",
		"4.1E+12": "! rounded", "4,1E+12": "! rounded",
		"4711.0": "4711.0", "',07\t'+": ",07\t+", "m\xfcller": "! --encoding",
	})
	checkCells(t, jsonString, value, map[string]string{" Total": " Total", "'=A1": "'=A1"})
	checkCells(t, jsonNumber, value, map[string]string{"12345678901234567890": "12345678901234567890", "1.5": "! in quotes"})
}

func TestTextEscapesFormulasAndRoundTrips(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		value := strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{"=", "+", "-", "@", "\t", " ", "'", "\"",
			",", "\n", "a", "1E+5", ";", "07"}), 1, 5).Draw(t, "pieces"), "")
		audience := rapid.SampledFrom([]Audience{Anybody, Spreadsheet}).Draw(t, "audience")
		var file bytes.Buffer
		if err := Write(&file, [][]string{{"limit", "org"}, {"1", audience.Text(value)}}); err != nil {
			t.Fatal(err)
		}
		for _, separator := range ",;\t" {
			r := csv.NewReader(bytes.NewReader(file.Bytes()))
			r.Comma = separator
			r.FieldsPerRecord = -1
			r.LazyQuotes = true
			rows, _ := r.ReadAll()
			for _, cell := range slices.Concat(rows...) {
				if strings.IndexAny(strings.TrimLeft(cell, " "), "=+-@") == 0 {
					t.Fatalf("between %q, a spreadsheet finds the formula %q in %q", separator, cell, &file)
				}
			}
		}
		var have []string
		for row := range Rows(&file, options) {
			have = append(have, outcome(row.Cells[1].Value()))
		}
		if !slices.Equal(have, []string{"org", value}) {
			t.Fatalf("have %q, want %q", have, value)
		}
	})
}

func FuzzRows(f *testing.F) {
	for _, seed := range []string{"org;limit\r\na;1.000,0\r\n", "[{\"keys\":{\"org\":1}}]",
		"\xff\xfeo\x00r\x00g\x00", "x\n\"org\",limit\n1/2/2027,\"",
		"| org | limit |\n|--|--|\n| a|b | 1 |\n(1 row)", "org\tlimit\n\"a\\\"\t17-Jan-26 9:30 PM +02"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, file string) {
		last := 0
		for row, err := range Rows(strings.NewReader(file), options) {
			if err == nil && row.Line < max(1, last) {
				t.Fatalf("line %d follows line %d", row.Line, last)
			}
			last = row.Line
			for _, c := range row.Cells {
				_, _ = c.Value()
				_, _ = c.Date()
				if n, err := c.Number(99); err == nil && n > 99 {
					t.Fatalf("have %d", n)
				}
			}
		}
	})
}
