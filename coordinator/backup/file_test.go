package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// sample returns a frozen file. Nothing rewrites these.
func sample(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func mustRead(t *testing.T, text string) *Backup {
	t.Helper()
	b, err := Read([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestStoredBackupsOpenWhole(t *testing.T) {
	old := sample(t, "2816024.json")
	b := mustRead(t, old)
	if again, err := json.MarshalIndent(b, "", "  "); err != nil || string(again)+"\n" != old || b.Version.OrFirst() != quota.FirstVersion {
		t.Errorf("have version %d and %s, %v\nwant %s", b.Version, again, err, old)
	}
	b.Version = quota.DialectVersion
	if have := mustRead(t, sample(t, "checksum.json")); !reflect.DeepEqual(have, b) {
		t.Errorf("have %+v\nwant %+v", have, b)
	}
}

// That release reads the fields of Backup, and ignores others.
func TestRelease2816024ReadsANewBackup(t *testing.T) {
	want := mustRead(t, sample(t, "2816024.json"))
	text, err := want.Encode("v0.2.0")
	if err != nil {
		t.Fatal(err)
	}
	var have Backup
	if err := json.Unmarshal(text, &have); err != nil || have.Format != 1 || !reflect.DeepEqual(&have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
	if b := mustRead(t, string(text)); b.Version != quota.FirstVersion {
		t.Errorf("have version %d", b.Version)
	}
}

func TestEveryChangedDigitOrLetterIsRefused(t *testing.T) {
	good := []byte(sample(t, "checksum.json"))
	for i, c := range good {
		if c < '0' || c > '9' && c < 'a' || c > 'z' {
			continue
		}
		changed := bytes.Clone(good)
		changed[i] ^= 1
		if _, err := Read(changed); err == nil {
			t.Errorf("have no error for %q", changed[max(0, i-20):i+1])
		}
	}
}

func TestTheLayoutOfABackupDoesNotCount(t *testing.T) {
	good := sample(t, "checksum.json")
	var fields map[string]json.RawMessage
	if err := json.Unmarshal([]byte(good), &fields); err != nil {
		t.Fatal(err)
	}
	sorted, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	for reason, text := range map[string]string{
		"sorted on one line": string(sorted),
		"saved on Windows":   "\uFEFF" + strings.ReplaceAll(good, "\n", "\r\n"),
		"other escapes":      strings.ReplaceAll(good, `\u003c`, "<"),
	} {
		if b, err := Read([]byte(text)); err != nil || !reflect.DeepEqual(b, mustRead(t, good)) {
			t.Errorf("%s: have %+v, %v", reason, b, err)
		}
	}
}

func TestABackupThatWouldLoseSomethingIsRefused(t *testing.T) {
	old, summed := sample(t, "2816024.json"), sample(t, "checksum.json")
	edited := strings.Replace(summed, `"eu": 2`, `"eu": 3`, 1)
	before, _, _ := strings.Cut(edited, `"checksum"`)
	if b := mustRead(t, before+`"checksum": "none"}`); b.Regions["eu"] != 3 {
		t.Errorf("changed on purpose: have %v", b.Regions)
	}
	for _, tt := range []struct {
		reason, text string
		want         error
		says         string
	}{
		{"a changed digit", edited, ErrInvalid, `set "checksum": "none"`},
		{"no checksum", before + `"checksum": ""}`, ErrInvalid, "checksum is missing"},
		{"cut short", summed[:len(summed)/2], ErrInvalid, "Use a complete file"},
		{"no content", `{"format":1,"cluster":"x"}`, ErrInvalid, "no rules, no regions"},
		{"an unknown field", strings.Replace(old, `"limits"`, `"limit"`, 1), ErrInvalid, `unknown field "limit"`},
		{"an unknown field in a limit", strings.Replace(old, `"until"`, `"till"`, 1), ErrInvalid, `unknown field "till"`},
		{"a field twice", strings.Replace(old, `"limits"`, `"rules": [], "limits"`, 1), ErrInvalid, `"rules" appears twice`},
		{"a limit that the ledger refuses", strings.Replace(old, `"requests": 500`, `"requests": -500`, 1), ErrInvalid, `"limits": amount out of range`},
		{"rules of a later version", strings.Replace(old, `domain: api\n`, `domain: api\ndialect: envoyproxy\n`, 1), ErrInvalid, "later cluster version"},
		{
			"a version of the future", `{"format": 1, "cluster_version": 99, "release": "v9", "more": 1}`, ErrOtherVersion,
			"created it (v9)",
		},
	} {
		if _, err := Read([]byte(tt.text)); !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%s: have %v, want it to say %q", tt.reason, err, tt.says)
		}
	}
}
