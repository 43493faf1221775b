package edits

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

var (
	from      = flag.Uint64("from", 1, "first seed")
	count     = flag.Uint64("series", 0, "number of series; by default 100, or 12 with -short")
	focus     = flag.Bool("focus", false, "let all edits concern the same customers")
	dip       = flag.Bool("dip", false, "like -focus, and begin by moving them to a lower limit and raising it")
	algorithm = flag.String("algorithm", "", "algorithm of the first rules; by default any")
	shrinks   = flag.Int64("shrink", 5, "number of failures to shrink")
	cases     = flag.String("cases", "testdata/*.txt", "files that TestFixedSeries plays")
	events    = flag.Bool("events", false, "print each step, answer and event of TestFixedSeries")
)

// profileOf follows the flags. Without them, a quarter of the seeds focus, and another quarter dip.
func profileOf(seed uint64) Profile {
	if *focus || *dip {
		return Profile{Focus: *focus, Dip: *dip, Algorithm: *algorithm}
	}
	return Profile{Focus: seed%4 == 2, Dip: seed%4 == 3, Algorithm: *algorithm}
}

func seriesCount() uint64 {
	switch {
	case *count > 0:
		return *count
	case testing.Short():
		return 12
	}
	return 100
}

func TestRandomSeries(t *testing.T) {
	var o Options
	var admissions, claims, failures, played, paid, several, twins atomic.Int64
	t.Cleanup(func() {
		t.Logf("%d series from seed %d: %d admissions and %d patient customers were judged, and %d series failed",
			seriesCount(), *from, admissions.Load(), claims.Load(), failures.Load())
		t.Logf("remote charges have admitted %d requests, and %d requests made several", paid.Load(), several.Load())
		t.Logf("%d idle customers were compared with a rule that was never edited", twins.Load())
		if played.Load() >= 12 && *algorithm == "" && twins.Load() == 0 {
			t.Error("the series prove nothing about idle customers")
		}
		if played.Load() >= 12 && *algorithm == "" && min(paid.Load(), several.Load()) == 0 {
			t.Error("the series prove nothing about remote charges")
		}
	})
	for seed := *from; seed < *from+seriesCount(); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			series := Draw(seed, profileOf(seed))
			result := Play(series, o)
			admissions.Add(int64(result.Admissions))
			played.Add(1)
			several.Add(int64(result.SeveralCharges))
			paid.Add(int64(result.PaidCharges))
			twins.Add(int64(result.TwinClaims))
			claims.Add(int64(result.Claims))
			if result.Failure == nil {
				return
			}
			if failures.Add(1) > *shrinks {
				t.Fatal(result.Failure)
			}
			series = Shrink(series, o, result.Failure)
			t.Errorf("%v\n%v", Play(series, o).Failure, series)
		})
	}
}

func readSeries(t *testing.T, file string) Series {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	series, err := Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return series
}

func TestFixedSeries(t *testing.T) {
	files, err := filepath.Glob(*cases)
	if err != nil || len(files) == 0 {
		t.Fatalf("no file matches %s: %v", *cases, err)
	}
	var o Options
	if *events {
		o.Trace = os.Stdout
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			series := readSeries(t, file)
			result := Play(series, o)
			if result.Failure != nil {
				t.Fatal(result.Failure)
			}
			patients := strings.Count(series.String(), string(patient))
			if result.Admissions == 0 || result.Claims != patients {
				t.Errorf("the case proves too little: %d admissions, and %d of %d patient customers were due anything",
					result.Admissions, result.Claims, patients)
			}
		})
	}
}

func TestALostEditIsFoundAndShrunk(t *testing.T) {
	o := Options{losesEdits: true}
	needless := step{verb: drainRegion, region: "nowhere"}
	series := append(readSeries(t, filepath.Join("testdata", "raised_by_override.txt")), needless)
	have := Play(series, o).Failure
	if have == nil {
		t.Fatal("the series passes")
	}
	if short := Shrink(series, o, have); slices.Contains(short, needless) || Play(short, o).Failure == nil {
		t.Errorf("the series shrinks to:\n%v", short)
	}
}

func TestEveryCommandIsDrawnAndCanBeReadBack(t *testing.T) {
	drawn := map[verb]bool{}
	for seed := range uint64(300) {
		want := Draw(seed, Profile{})
		have, err := Parse(want.String())
		if err != nil || !slices.Equal(have, want) {
			t.Fatalf("seed %d: %v; have\n%vwant\n%v", seed, err, have, want)
		}
		for _, s := range want {
			drawn[s.verb] = true
		}
	}
	for v := range syntax {
		if !drawn[v] {
			t.Errorf("%q is never drawn", v)
		}
	}
}

func TestParseNamesTheWrongLine(t *testing.T) {
	for line, want := range map[string]string{
		"rules apply":                                 "unknown command",
		"greedy api":                                  "takes the arguments",
		"greedy api user=a tenant=b":                  "is not tenant=TENANT",
		"limits set api tenant=a user=b 5/day":        "unknown unit",
		"rules set api tenant=a user=b 5/hour,size=1": "unexpected key",
	} {
		_, err := Parse("start\n" + line)
		if err == nil || !strings.HasPrefix(err.Error(), "line 2: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q in line 2", line, err, want)
		}
	}
}
