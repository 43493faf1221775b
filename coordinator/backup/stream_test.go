package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
)

// The samples were written by a release that had the whole file in memory.
func TestAStreamWritesTheValuesAndTheChecksumOfTheSamples(t *testing.T) {
	for _, name := range []string{"checksum.json", "accounts.json", "customers.json"} {
		var want, have map[string]any
		stored := sample(t, name)
		if err := json.Unmarshal([]byte(stored), &want); err != nil {
			t.Fatal(err)
		}
		release, _ := want["release"].(string)
		text, err := mustRead(t, stored).Encode(release)
		if err := errors.Join(err, json.Unmarshal(text, &have)); err != nil || !reflect.DeepEqual(have, want) {
			t.Errorf("%s: have %v and\n%s", name, err, text)
		}
	}
}

func TestAccountsMayComeBeforeOtherFieldsAndInPieces(t *testing.T) {
	stored := sample(t, "customers.json")
	var fields map[string]json.RawMessage
	if err := json.Unmarshal([]byte(stored), &fields); err != nil {
		t.Fatal(err)
	}
	sorted, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	have, err := Decode(iotest.OneByteReader(bytes.NewReader(sorted)))
	if err != nil || !reflect.DeepEqual(have, mustRead(t, stored)) {
		t.Errorf("have %+v, %v", have, err)
	}
}

func TestNoPartOfABackupIsABackup(t *testing.T) {
	whole := strings.TrimSpace(sample(t, "accounts.json"))
	for end := range len(whole) {
		if _, err := Read([]byte(whole[:end])); !errors.Is(err, ErrInvalid) {
			t.Fatalf("the first %d bytes: have %v", end, err)
		}
	}
	for reason, text := range map[string]string{
		"two backups":       whole + whole,
		"a changed account": strings.Replace(whole, `"7 20 0`, `"8 20 0`, 1),
		"two lists":         strings.Replace(whole, `"accounts"`, `"accounts": [], "accounts"`, 1),
		"a list":            "[" + whole + "]",
	} {
		if _, err := Read([]byte(text)); !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: have %v", reason, err)
		}
	}
}

func TestAnAccountOfALaterVersionNamesTheRelease(t *testing.T) {
	const text = `{"format": 1, "accounts": ["in another form"], "cluster_version": 99, "release": "v9"}`
	if _, err := Read([]byte(text)); !errors.Is(err, ErrOtherVersion) {
		t.Errorf("have %v", err)
	}
}

func TestAFailedSourceLeavesNoBackup(t *testing.T) {
	broken := errors.New("the leader is gone")
	var out bytes.Buffer
	err := withAccounts().EncodeTo(&out, "test", func(yield func(string, error) bool) {
		_ = yield("7 20 0 'api|user=ann'", nil) && yield("", broken)
	})
	if _, unreadable := Read(out.Bytes()); !errors.Is(err, broken) || unreadable == nil {
		t.Errorf("have %v, and %q", err, &out)
	}
}
