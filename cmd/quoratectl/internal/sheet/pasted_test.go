package sheet

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/text/textfile/dates"
)

func TestEveryPartOfATimeIsUnderstood(t *testing.T) {
	const noon = "2025-02-03T12:00:00Z"
	checkCells(t, typedText, func(c Cell) string { return outcome(c.Date()) }, map[string]string{
		"3 Feb 2025 5:30 PM (UTC+5:30)":                              noon,
		"2025-02-03 13:00 (Europe/Rome)":                             noon,
		"2025-02-03 07:00 [America/New_York]":                        noon,
		"2025-02-03T13:00+01:00[Europe/Rome]":                        noon,
		"2025-02-03 07:00 UTC−05:00":                                 noon,
		"2025-02-03 04:00 PST (UTC-8)":                               noon,
		"2025-02-03 20:00:00.5 +0800 +08":                            noon,
		"Mon Feb 03 2025 13:00:00 GMT+0100 (Mitteleuropäische Zeit)": noon,
		"segunda-feira, 3 de fevereiro de 2025 12:00 (GMT)":          noon,
		"mar, 4 mar 2025":                                            "2025-03-04",
		"2025-02-03 12:00 (EST)":                                     "! is ambiguous",
		"2025-02-03 12:00 Eastern Standard Time":                     "! not a known time zone",
		"2025-02-03 12:00 (local)":                                   "! not a known time zone",
		"2025-02-03 12:00 (PM)":                                      "! not a known time zone",
		"2025-02-03 12:00 Europe/Roma":                               "! not a known time zone",
		"2025-02-03 09:00-17:00":                                     "! not a known time zone",
		"2025-02-03 12:00.5":                                         "! not a known time zone",
		"2025-02-03 12:00 UTC (GMT+2)":                               "! keep one zone",
		"2025-02-03 12:00 +01:00 (estimated)":                        "! keep one zone",
		"before 3 Feb 2025":                                          "! not a date",
		"3 Feb 2025?":                                                "! not a date",
		"Jan-Feb 3, 2025":                                            "! not a date",
		"202502031200":                                               "! could be a Unix timestamp",
	})
}

func TestTheGivenZoneMustFitAnAbbreviation(t *testing.T) {
	newYork, err := time.LoadLocation("America/New_York")
	if err != nil {
		t.Fatal(err)
	}
	given := Dates{Column: dates.Column{Zone: newYork}}
	checkColumns(t, map[string]string{
		"2025-02-03 07:00 (EST) | 2025-07-03 08:00 EDT": "2025-02-03T12:00:00Z | 2025-07-03T12:00:00Z",
		"2025-11-02 01:30 EDT | 2025-11-02 01:30 EST":   "2025-11-02T05:30:00Z | 2025-11-02T06:30:00Z",
		"2025-02-03 07:00 PST | 2025-07-03 08:00 EST":   "! is in EST (-05:00) | ! is in EDT (-04:00)",
		"2025-02-03 07:00 maybe | 2025-02-03 07:00 UTC": "! not a known | 2025-02-03T07:00:00Z",
	}, dateColumn("anchor", given))
	checkColumns(t, map[string]string{"2025-07-03 08:00": "2025-07-03T12:00:00Z"}, dateColumn("Start (EST)", given))
	for _, header := range []string{"Start (Berlin time)", "Start (New York)", "Start [local]", "start_cet"} {
		checkColumns(t, map[string]string{"2025-07-03 08:00": "! is ambiguous"}, dateColumn(header, Dates{}))
	}
}

func TestKeysWithPasteArtifactsAreRejected(t *testing.T) {
	value := func(c Cell) string { return outcome(c.Value()) }
	checkCells(t, typedText, value, map[string]string{
		"o\u2060ne": "! U+2060", "'\u202aone": "! U+202A", "o\u00a0ne": "! U+00A0", "one\ufe0f": "! U+FE0F",
		"\x1b[32mone\x1b[0m": "! colour", `\033[1mone`: "! colour", "[0;31mone[0m": "! colour",
		"o\ufffdne": "! --encoding", "NA": "NA", "none": "none", "_kim_": "_kim_", "#general": "#general",
		`="NA"`: "NA", "=\"o\u200cne\"": "o\u200cne", "nadia": "nadia", "_one": "_one", "a_b_c": "a_b_c", "C#": "C#",
		"AT&T": "AT&T", "/a/**/b/**": "/a/**/b/**", "株式会社": "株式会社", "-17": "-17",
	})
	checkCells(t, jsonString, value, map[string]string{
		"one\u200e": "! U+200E", "None": "None", "=\"one\u200e\"": "one\u200e", `="one"`: `="one"`,
	})
}

func TestTablesThatAreAlignedOrInMarkdown(t *testing.T) {
	for _, tt := range []struct{ reason, file, want string }{
		{
			"SQLite", "org      note  limit\n-------  ----  -----\nAcme Co        5    \nb        x y   \n",
			"3: org=Acme Co note= limit=5 / 4: org=b note=x y limit=",
		},
		{
			"SQL Server", "org  limit\n---- -----\nabcd 12345\ne        7\n\n(2 rows affected)\n",
			"3: org=abcd limit=12345 / 4: org=e limit=7",
		},
		{
			"without a rule", "ORG         LAST SEEN  LIMIT\nlong-named             5\nb           a day ago  6\n",
			"2: ORG=long-named LAST SEEN= LIMIT=5 / 3: ORG=b LAST SEEN=a day ago LIMIT=6",
		},
		{"wide letters", "org       limit\n--------  -----\n株式会社  5\n", "3: org=株式会社 limit=5"},
		{"aligned by eye", "org  limit\nlong-named  5\n", "2: org=long-named limit=5"},
		{"one space", "org  limit\nabcd 5\n", "2: " + errMisaligned.Error()},
		{"a piece too many", "org     limit\n------  -----\nab  17\n", "3: " + errMisaligned.Error()},
		{
			"Markdown", "**org** | limit\n:-- | --:\n[`a_1`](http://shop.test) | **5**\nb\\_2 | 6\n",
			"3: org=a_1 limit=5 / 4: org=b_2 limit=6",
		},
		{"psql is no Markdown", " org | limit\n-----+------\n *a* | 5\n", "3: org=*a* limit=5"},
	} {
		for _, file := range []string{tt.file, strings.ReplaceAll(tt.file, "\n", "\r\n")} {
			if have := read(file); have != tt.want {
				t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
			}
		}
	}
}
