package traffic

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

var update = flag.Bool("update", false, "write the golden files again")

func ruleFile(t testing.TB, name string) []quota.Source {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return []quota.Source{{Name: name, Text: string(text)}}
}

// golden compares text with a file.
func golden(t *testing.T, file string, have []byte) {
	t.Helper()
	file = filepath.Join("testdata", file)
	if *update {
		if err := os.WriteFile(file, have, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	if !bytes.Equal(have, want) {
		t.Errorf("%s differs (update it with -update):\n%s", file, have)
	}
}

// The logs have the same requests in the formats that gateways write when nobody has configured them.
func TestReportOfEachFormat(t *testing.T) {
	counts := regexp.MustCompile(`(?s)(LIMITS.*?)\n\n(?:Warnings|Read)`)
	same := ""
	for _, log := range []string{"nginx.log", "envoy.json", "envoy.log", "istio.log", "caddy.json", "gateway.csv"} {
		t.Run(log, func(t *testing.T) {
			r, err := Play(t.Context(), Options{Rules: ruleFile(t, "rules.yaml"), Inputs: []Input{{"eu", filepath.Join("testdata", log)}}})
			if err != nil {
				t.Fatal(err)
			}
			var text bytes.Buffer
			if err := r.Write(&text); err != nil {
				t.Fatal(err)
			}
			golden(t, strings.ReplaceAll(log, ".", "-")+".golden", text.Bytes())
			if have := counts.FindStringSubmatch(text.String())[1]; same == "" {
				same = have
			} else if have != same {
				t.Errorf("the same requests have another result than in the first format:\n%s", have)
			}
		})
	}
}
