package zonedata

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	_ "time/tzdata"
)

func TestTheSourceIsTheFirstThatHasZones(t *testing.T) {
	files := func(version string) fstest.MapFS {
		return fstest.MapFS{"America/Regina": {}, "tzdata.zi": {Data: []byte("# version " + version + "\nR d 1916\n")}}
	}
	dir := t.TempDir()
	system := filepath.Join(dir, "system")
	newer := filepath.Join(dir, "newer")
	packed := filepath.Join(dir, "packed.zip")
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	if err := errors.Join(os.CopyFS(system, files("2025b")), os.CopyFS(newer, files("2027a")),
		w.AddFS(files("2027a")), w.Close(), os.WriteFile(packed, archive.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ reason, override, system, want, wantErr string }{
		{"no files", "", dir + "/none", "the copy in go", ""},
		{"the system has files", "", system, "2025b in " + system, ""},
		{"ZONEINFO wins", newer, system, "2027a in " + newer, ""},
		{"ZONEINFO is mistyped", newer + "x", system, "2025b in " + system, "has no files like"},
		{"package time cannot read this archive", packed, system, "2025b in " + system, "zip -0"},
	} {
		have, err := source(tt.override, []string{tt.system})
		errMatches := (err == nil) == (tt.wantErr == "") && strings.Contains(fmt.Sprint(err), tt.wantErr)
		if !strings.HasPrefix(have, tt.want) || !errMatches {
			t.Errorf("%s: have %q, %v", tt.reason, have, err)
		}
	}
}

func TestZonesHaveOneDigestWhileTheirClocksAgree(t *testing.T) {
	for _, tt := range []struct {
		reason, a, b string
		year         int
		equal        bool
	}{
		{"the same clocks", "Europe/Berlin", "Europe/Paris", 2024, true},
		{"over the end of a leap year that no file lists", "Europe/Berlin", "Europe/Paris", 2040, true},
		{"only one has summer time", "Europe/Berlin", "Africa/Lagos", 2024, false},
		{"summer time begins on other days", "America/Chicago", "America/Mexico_City", 2019, false},
		{"neither changes", "Asia/Tokyo", "Asia/Shanghai", 2024, false},
	} {
		a, err1 := time.LoadLocation(tt.a)
		b, err2 := time.LoadLocation(tt.b)
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		now := time.Date(tt.year, time.January, 15, 0, 0, 0, 0, time.UTC)
		if have := Digest(a, now) == Digest(b, now); have != tt.equal {
			t.Errorf("%s: equal is %v", tt.reason, have)
		}
	}
}
