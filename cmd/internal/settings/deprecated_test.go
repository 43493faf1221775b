package settings

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestADeprecatedSettingWorksAndIsHidden(t *testing.T) {
	file := filepath.Join(t.TempDir(), "conf.yaml")
	if err := os.WriteFile(file, []byte("old_name: x\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		reason, args string
		env          []string
		want         string // the setting's value; if not empty, the output must mention the setting
	}{
		{"help", "--help", nil, ""},
		{"a misspelt flag", "--old-nam", nil, ""},
		{"not set", "config show", nil, ""},
		{"a flag", "config show --old-name x", nil, "x"},
		{"a variable", "config show", []string{"QUORATE_OLD_NAME=x"}, "x"},
		{"a file", "config show --config " + file, nil, "x"},
	} {
		var o struct {
			Old string `key:"old_name" deprecated:"name" usage:"a name"`
		}
		root := cli.Root("tool", "A tool", "")
		s := New(&o)
		s.env = func() []string { return tt.env }
		s.Attach(root)
		var out bytes.Buffer
		cli.Run(t.Context(), root, strings.Fields(tt.args), &out, &out)
		named := strings.Contains(strings.ReplaceAll(out.String(), "-", "_"), "old_name")
		warned := strings.Contains(out.String(), "is deprecated: it still works, but use name instead")
		if set := tt.want != ""; o.Old != tt.want || named != set || warned != set {
			t.Errorf("%s: have the value %q and\n%s", tt.reason, o.Old, &out)
		}
	}
}
