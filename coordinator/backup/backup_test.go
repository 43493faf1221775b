package backup

import (
	"errors"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	for text, want := range map[string]string{
		`{"format": 1, "cluster": "c", "rules": [{"name": "a.yaml", "text": "domain: a\ndescriptors: []\n"}]}`: "",
		`{"cluster": "c"}`: "it names no format",
		`{"format": 1}`:    "it names no cluster",
		`domain: a`:        "invalid character",
		`{"format": 1, "cluster": "c", "rules": [{"name": "a.yaml", "text": "domain: [a"}]}`: "a.yaml",
	} {
		b, err := Read([]byte(text))
		switch {
		case want == "" && (err != nil || len(b.Sources()) != 1):
			t.Errorf("%s: have %v, %v", text, b, err)
		case want != "" && (!errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), want)):
			t.Errorf("%s: have %v, want it to say %q", text, err, want)
		}
	}
}

func TestABackupOfAnotherVersion(t *testing.T) {
	for _, text := range []string{`{"format": 2, "cluster": "c"}`, `{"regions": ["us"], "format": 2}`} {
		if _, err := Read([]byte(text)); !errors.Is(err, ErrOtherVersion) || !strings.Contains(err.Error(), "Restore it with the version") {
			t.Errorf("%s: have %v, want it to say what to do", text, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"format": 1, "cluster": "c", "regions": {"us": -1}}`))
	f.Fuzz(func(_ *testing.T, text []byte) { _, _ = Read(text) })
}
