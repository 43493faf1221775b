package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// update rewrites the golden texts in testdata: go test ./cmd/quoratectl -update.
var update = flag.Bool("update", false, "rewrite the golden texts of the scripts")

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"quoratectl": main})
}

// TestScripts runs each script against a fake cluster of its own, whose
// addresses are in $N1, $N2 and $N3. The command `fake` changes the cluster.
func TestScripts(t *testing.T) {
	type key struct{}
	testscript.Run(t, testscript.Params{
		Dir: "testdata", UpdateScripts: *update, RequireExplicitExec: true, RequireUniqueNames: true,
		Setup: func(e *testscript.Env) error {
			c, err := startCluster()
			if err != nil {
				return err
			}
			e.Defer(c.close)
			e.Values[key{}] = c
			for name, n := range c.nodes {
				e.Setenv(strings.ToUpper(name), n.address)
			}
			// A program under the race detector sleeps a second before it exits.
			e.Setenv("GORACE", "atexit_sleep_ms=0")
			e.Setenv("QUORATE_TIMEOUT", "1m") // for a busy machine
			e.Setenv("QUORATE_ENDPOINTS", strings.Join(c.endpoints(), ","))
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"fake": func(ts *testscript.TestScript, _ bool, args []string) {
				if err := ts.Value(key{}).(*fakeCluster).set(args[0], args[1:]...); err != nil {
					ts.Fatalf("%v", err)
				}
			},
			// modes FILE… MODE requires the rights of files, in octal.
			"modes": func(ts *testscript.TestScript, _ bool, args []string) {
				want := args[len(args)-1]
				for _, name := range args[:len(args)-1] {
					info, err := os.Stat(ts.MkAbs(name))
					ts.Check(err)
					if have := strconv.FormatUint(uint64(info.Mode().Perm()), 8); have != want {
						ts.Fatalf("%s: have the mode %s, want %s", name, have, want)
					}
				}
			},
			// listof LIST SECRET requires that the file LIST is the file SECRET followed by its only line break.
			"listof": func(ts *testscript.TestScript, _ bool, args []string) {
				secret := ts.ReadFile(args[1])
				if secret == "" || strings.Contains(secret, "\n") || ts.ReadFile(args[0]) != secret+"\n" {
					ts.Fatalf("%s is not %s followed by its only line break", args[0], args[1])
				}
			},
			// exits N CMD… requires the exit code N, which `! exec` does not tell.
			"exits": func(ts *testscript.TestScript, _ bool, args []string) {
				want := args[0]
				err := ts.Exec(args[1], args[2:]...)
				have := "exit status 0"
				if err != nil {
					have = err.Error()
				}
				if have != "exit status "+want {
					ts.Fatalf("have %s, want exit status %s", have, want)
				}
			},
		},
	})
}

// TestEveryCommandPrintsJSONAndYAML walks the tree, so that a new command
// cannot forget it.
func TestEveryCommandPrintsJSONAndYAML(t *testing.T) {
	certs, rows := t.TempDir(), filepath.Join(t.TempDir(), "customers.csv")
	if err := os.WriteFile(rows, []byte("user,limit\nann,5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	args := map[string][]string{
		"rules apply": {"-f", "-"}, "rules diff": {"-f", "-"}, "rules validate": {"-f", "-"},
		"rules show": {"3"}, "rules rollback": {"3"},
		"regions add": {"sa"}, "regions drain": {"us"}, "regions rm": {"us"}, "explain": {"--domain", "api", "user=alice"},
		"usage":      {"--domain", "api", "user=ann"},
		"limits set": {"--domain", "api", "user=bob", "5/minute", "--for", "1h"}, "limits reset": {"--domain", "api", "user=bob"}, "limits rm": {"--domain", "api", "user=eve"},
		"block": {"--domain", "api", "user=eve"}, "unblock": {"--domain", "api", "user=eve"},
		"customers set": {"--domain", "api", "user=ann", "--limit", "5"}, "customers get": {"--domain", "api", "user=ann"}, "customers ls": {"--domain", "api"},
		"customers erase":  {"--domain", "api", "user=ann", "--yes"},
		"customers renew":  {"--domain", "api", "user=ann", "--id", "1"},
		"customers rm":     {"--domain", "api", "user=ann"},
		"customers top-up": {"--domain", "api", "user=ann", "5", "--id", "1"},
		"customers import": {"--domain", "api", rows},
		"cluster upgrade":  {"--yes"}, "cluster add": {"n3"}, "cluster remove": {"n1"}, "cluster replace": {"n2"},
		"cluster backup": {filepath.Join(t.TempDir(), "backup.json")},
		"init":           {"--coordinators", "c1", "--agents", "us=a1", "--dir"},
		"certs revoke":   {"operator/ann", "--dir", certs},
		"certs init":     {"--force", "--dir", certs}, "certs issue": {"operator/ann", "--force", "--dir", certs},
	}
	leaves := 0
	var walk func(*cobra.Command, []string)
	walk = func(cmd *cobra.Command, path []string) {
		for _, child := range cmd.Commands() {
			walk(child, append(path[:len(path):len(path)], child.Name()))
		}
		// The shell completion prints programs, help prints help, console serves a page, and helm-hook runs a program.
		withoutResult := []string{"completion", "help", "console", "helm-hook"}
		if cmd.HasSubCommands() || len(path) > 0 && slices.Contains(withoutResult, path[0]) {
			return
		}
		leaves++
		for format, valid := range map[string]func([]byte, any) error{"json": json.Unmarshal, "yaml": yaml.Unmarshal} {
			c, err := startCluster()
			if err == nil {
				err = c.set("ask", "n2")
			}
			if err != nil {
				t.Fatal(err)
			}
			var out, stderr bytes.Buffer
			root := newRoot()
			root.SetIn(strings.NewReader(firstRules))
			line := append(path[:len(path):len(path)], args[strings.Join(path, " ")]...)
			if line[len(line)-1] == "--dir" { // it must be empty each time
				line = append(line, t.TempDir())
			}
			line = append(line, "-o", format, "--endpoints", strings.Join(c.endpoints(), ","))
			code := cli.Run(t.Context(), root, line, &out, &stderr)
			c.close()
			var v map[string]any
			if err := valid(out.Bytes(), &v); err != nil || len(v) == 0 || code > cli.No {
				t.Errorf("%s: exit code %d, %v\n%s%s", strings.Join(line, " "), code, err, out.String(), stderr.String())
			}
		}
	}
	walk(newRoot(), nil)
	if leaves < 12 {
		t.Errorf("the walk found only %d commands", leaves)
	}
}
