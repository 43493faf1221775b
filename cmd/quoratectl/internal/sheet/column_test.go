package sheet

import (
	"io"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/charmap"

	"github.com/quorate/quorate/coordinator/text/textfile/dates"
)

func TestTablesOfDatabases(t *testing.T) {
	const rows = "3: org=a limit=5 / 4: org=b|c limit="
	for _, tt := range []struct{ reason, file, want string }{
		{"psql", " org | limit \n-----+-------\n a   |     5\n b|c |      \n(2 rows)\n\nTime: 0,4 ms\n", rows},
		{"psql in German, with lines of Unicode", " org │ limit\n─────┼──────\n a   │ 5\n b|c │\n(2 Zeilen)\n", rows},
		{"psql -A", "org|limit\na|5\n(1 row)\n", "2: org=a limit=5"},
		{
			"a table that has lost a row", " org | limit\n-----+------\n a   | 5\n(2 rows)\n",
			"3: org=a limit=5 / line 4: the footer says",
		},
		{"a cell of two lines", " org | limit\n-----+------\n a  +| 5\n b   |\n", "3: a cell continues / 4: org=b"},
		{"psql -x", "-[ RECORD 1 ]\norg   | a\nlimit | 5\n", "the table has one line per cell"},
		{
			"mysql",
			"mysql> select org, `limit` from plans;\n+-----+-------+\n| org | limit |\n+-----+-------+\n" +
				"| \"a  |     5 |\n+-----+-------+\n1 row in set (0.01 sec)\n\nmysql> ",
			`5: = org="a limit=5 =`,
		},
		{
			"a quote in a cell", "org,limit,note\na,5,3\" disk\nb,6,\"Big\" One\n",
			`2: org=a limit=5 note=3" disk / 3: org=b limit=6 note="Big" One`,
		},
		{
			"quotes that would swallow a row", "org\tlimit\tnote\na\t5\t\"so\nb\t6\t3\"\n",
			`2: org=a limit=5 note="so / 3: org=b limit=6 note=3"`,
		},
		{"two lines between tabs", "org\tlimit\tnote\na\t5\t\"x\ny\"\n", "2: org=a limit=5 note=x\ny"},
		{
			"INTO OUTFILE", `"org","note","limit"` + "\n" + `"a","the \"big\", 3\"","5"`,
			`2: org=a note=the "big", 3" limit=5`,
		},
		{"a backslash before the closing quote", `org,note,limit` + "\n" + `a,"C:\",5`, `2: org=a note=C:\ limit=5`},
		{"a block of Markdown", "```csv\norg,limit\na,5\n```\n", "3: org=a limit=5"},
		{"a comment above JSON", "// plans\n{\"org\": \"a\"}\n", "the file has other text before the JSON"},
		{"a path", `{"org":"a","plan":{"limit":"5"}}`, `1: org=a plan={"limit":"5"} plan.limit=5`},
		{"a listing", "{\"customers\": [\n{\"keys\": {\"org\": \"a\"}}\n], \"count\": 1}", "2: key:org=a"},
		{"a listing that is cut off", "{\"customers\": [\n{\"org\": \"a\"}\n]", "2: org=a / line 3: invalid JSON"},
	} {
		want := strings.Split(tt.want, " / ")
		have := strings.Split(read(tt.file), " / ")
		for i := range have {
			if len(have) != len(want) || !strings.HasPrefix(have[i], want[i]) {
				t.Errorf("%s: have %q, want %q", tt.reason, have, want)
				break
			}
		}
	}
}

func TestRowsCrossTheWindow(t *testing.T) {
	const rows = 5000
	note := strings.Repeat("x", 500)
	file := "org,note,limit\r\n" + strings.Repeat(`a,"`+note+"\r\n"+note+"\",5\r\n", rows)
	have := 0
	for row, err := range Rows(strings.NewReader(file), options) {
		if err != nil || row.Problem != nil || !row.Header && (row.Line != 2*have || !row.Cells[2].Is("5")) {
			t.Fatalf("row %d: have %v, %v in line %d", have, err, row.Problem, row.Line)
		}
		have++
	}
	if have != 1+rows {
		t.Errorf("have %d rows", have)
	}
}

// endlessReader repeats a byte forever, and counts the bytes read.
type endlessReader struct {
	b    byte
	read int
}

func (e *endlessReader) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = e.b
	}
	e.read += len(p)
	return len(p), nil
}

func TestALongRowIsRefusedBeforeItsEnd(t *testing.T) {
	for start, b := range map[string]byte{
		"": 'x', "org,limit\n": ',', "org,limit\na,\"": 'x', `{"org": "`: 'x', `[{"org": "a"},`: ' ', `{"org": `: '1',
	} {
		rest := &endlessReader{b: b}
		var last error
		for _, err := range Rows(io.MultiReader(strings.NewReader(start), io.LimitReader(rest, 1<<30)), options) {
			last = err
		}
		if last == nil || !strings.Contains(last.Error(), "larger than 1 MiB") || rest.read > 4*maxRow {
			t.Errorf("%q: have %v after %d bytes", start, last, rest.read)
		}
	}
}

// checkColumns maps each column to its expected results, both separated by " | ". "! text" expects an error that
// contains text.
func checkColumns(t *testing.T, cases map[string]string, parse func(texts []string) []string) {
	t.Helper()
	for column, results := range cases {
		have := parse(strings.Split(column, " | "))
		for i, want := range strings.Split(results, " | ") {
			part, fails := strings.CutPrefix(want, "! ")
			if have[i] != want && !(fails && strings.HasPrefix(have[i], "!") && strings.Contains(have[i], part)) {
				t.Errorf("%s: have %q, want %q", column, have[i], want)
			}
		}
	}
}

// parseColumn observes all cells of a column, and then parses them.
func parseColumn(name string, k kind, texts []string, observe func(Cell), read func(Cell) string) (results []string) {
	for _, text := range texts {
		observe(newCell(name, text, k))
	}
	for _, text := range texts {
		results = append(results, read(newCell(name, text, k)))
	}
	return results
}

func dateColumn(name string, flags Dates) func([]string) []string {
	return func(texts []string) []string {
		d := flags
		return parseColumn(name, typedText, texts, d.Observe, func(c Cell) string { return outcome(d.Date(c)) })
	}
}

func TestAColumnOfDatesIsJudgedAsAWhole(t *testing.T) {
	checkColumns(t, map[string]string{
		"5/6/2025 | 2/28/2025":               "2025-05-06 | 2025-02-28",
		"05/06/2025 08:00 | 28/02/2025":      "2025-06-05T08:00:00 | 2025-02-28",
		"5/6/25 | 2/28/25":                   "2025-05-06 | 2025-02-28",
		"05/06/25 | 28/2/25 | 3/11/25":       "2025-06-05",
		"05.06.25 | 28.02.25":                "2025-06-05 | 2025-02-28",
		"5.6.2025 | 2.28.2025":               "2025-05-06 | 2025-02-28",
		"5/6/2025 | 7/8/2025":                "! 2025-05-06 or 2025-06-05",
		"5/6/2025 | 28.02.2025":              "! could be",
		"5/6/2025 | 2/28/2025 | 28/2/2025":   "! several orders | 2025-02-28 | 2025-02-28",
		"5/6/2025 | 2/28/2025 | 31/31/2025":  "2025-05-06 | 2025-02-28 | ! not a valid date",
		"28-Feb-25 | 28. März 2025":          "2025-02-28 | 2025-03-28",
		"3-févr.-25 | 3 de enero de 2025":    "2025-02-03 | 2025-01-03",
		"June 3rd, 2025 | 2025年6月3日":         "2025-06-03 | 2025-06-03",
		`="2025-06-03" | '2025-06-03 00:00`:  "2025-06-03 | 2025-06-03",
		"2025-06-03T00:00:00":                "2025-06-03T00:00:00",
		"Tue, 03 Jun 2025 09:30:00 GMT":      "2025-06-03T09:30:00Z",
		"6/30/2025 12:30 AM -0700":           "2025-06-30T07:30:00Z",
		"2025-06-03 09:30:00 +0200 CEST":     "2025-06-03T07:30:00Z",
		"2025-06-03 09:30 CST":               "! is ambiguous",
		"2025-06-03 25:00 | Jun 2025 | soon": "! invalid time of day | ! not a date | ! not a date",
	}, dateColumn("anchor", Dates{}))
	checkColumns(t, map[string]string{
		"5/6/2025 | 2/28/2025 | 2025-02-03 | 05/06/25": "2025-06-05 | ! in the order dmy | 2025-02-03 | 2025-06-05",
	}, dateColumn("anchor", Dates{Column: dates.Column{Order: dates.DayFirst}}))
}

func TestAHeaderNamesTheZone(t *testing.T) {
	for header, want := range map[string]string{
		"Start (UTC)": "2025-06-30T23:30:00Z", "start_utc": "2025-06-30T23:30:00Z", "StartUtc": "2025-06-30T23:30:00Z",
		"Start [GMT+2]": "2025-06-30T21:30:00Z", "Start (UTC-03:30)": "2025-07-01T03:00:00Z",
		"Start (Asia/Tokyo)": "2025-06-30T14:30:00Z", "Start (PST)": "! zone PST",
		"Date/Time": "2025-06-30T23:30:00", "Outcome": "2025-06-30T23:30:00",
	} {
		checkColumns(t, map[string]string{
			"2025-06-30 23:30 | 2025-06-30 | 2025-06-30T23:30+01:00": want + " | 2025-06-30 | 2025-06-30T22:30:00Z",
		}, dateColumn(header, Dates{}))
	}
	checkColumns(t, map[string]string{"2025-06-30 23:30": "2025-07-01T07:30:00Z"},
		dateColumn("Start (PST)", Dates{Column: dates.Column{Zone: time.FixedZone("", -8*3600)}}))
}

func TestAColumnOfNumbersIsJudgedAsAWhole(t *testing.T) {
	column := func(k kind, whole bool, mark string) func([]string) []string {
		return func(texts []string) []string {
			n := Numbers{Mark: mark}
			return parseColumn("", k, texts, func(c Cell) { n.Observe(c, whole) }, func(c Cell) string {
				if whole {
					return outcome(n.Whole(c, 1<<32))
				}
				return outcome(n.Amount(c, 1<<32))
			})
		}
	}
	checkColumns(t, map[string]string{
		"35.000 | 2.000.000": "35000 | 2000000", "35,000 | 2,000,000": "35000", "35.000 | 750": "35000 | 750",
		"35.000 | 7000.000": "35 | 7000", "35,000 | 7,00": "35 | 7", "35.000 | 7000": "! could be 35000, or 35",
		"35.000 | 2.000.000 | 2,000,000": "! could be | 2000000", "35\u00a0000 | =\"70\"": "35000 | 70",
	}, column(decimalComma, true, ""))
	checkColumns(t, map[string]string{"35.000 | 35,000 | 2,000,000": "35000 | 35 | ! non-negative integer"},
		column(typedText, true, ","))
	checkColumns(t, map[string]string{
		"1.125 | 12.5 | -0.25": "1.125 | 12.5 | -0.25", "1.125 | 12,5": "1125 | 12.5",
		"1,125 | 750":            "! could be 1125, or 1.125",
		"$5 | 1e3 | 99999999999": "! not a number | ! not a number | ! too large",
	}, column(tabSeparated, false, ""))
}

func TestAColumnOfKeysIsJudgedAsAWhole(t *testing.T) {
	checkColumns(t, map[string]string{
		`="0042" | ="a""b" | ="Total" | '0042 | x`: `0042 | a"b | Total | 0042`,
		"'ada | 'bo":                 "ada | bo",
		"'tis | bo":                  "'tis | bo",
		"'ada":                       "! text prefix",
		"'ada' | 'bo'":               "! single quotes",
		"j\xf6rg | o\x92neil":        "! --encoding | ! --encoding",
		"\xe8\xe2\xe0\xed | k\x9aln": "! --encoding | ! --encoding",
	}, func(texts []string) []string {
		var k Keys
		return parseColumn("", typedText, texts, k.Observe, func(c Cell) string { return outcome(k.Value(c)) })
	})
	named := Options{Known: isKnown, Encoding: charmap.Windows1251}
	for row := range Rows(strings.NewReader("org,limit\n\xe8\xe2\xe0\xed,5"), named) {
		if have := outcome(row.Cells[0].Value()); !row.Header && have != "иван" {
			t.Errorf("have %s", have)
		}
	}
}

func TestOnlyTheUsualLabelsAreTotalsRows(t *testing.T) {
	checkCells(t, typedText, func(c Cell) string { return outcome("key", c.CheckNotTotal()) }, map[string]string{
		"Total": "! totals row", " TOTAL: ": "! totals row", "Grand total": "! totals row", "Subtotal": "! totals row",
		`="Total"`: "key", "total": "key", "Total Energies": "key", "Summa": "key",
	})
}

func TestASpreadsheetGetsKeysAsText(t *testing.T) {
	for _, value := range []string{"007", "1234567890123456789", "12e3", "1-2", "10.100.100.100", "MAR1", "3 Jan",
		"true", "#N/A"} {
		if Spreadsheet.Text(value) != "'"+value || Anybody.Text(value) != value {
			t.Errorf("have %s for a spreadsheet, and otherwise %s", Spreadsheet.Text(value), Anybody.Text(value))
		}
	}
	for _, value := range []string{"ada", "cus_17", "7f3c-a1", "mark"} {
		if have := Spreadsheet.Text(value); have != value {
			t.Errorf("have %s", have)
		}
	}
}
