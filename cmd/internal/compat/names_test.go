//go:build compat

package compat

import (
	"flag"
	"maps"
	"strings"
	"testing"
)

// root is the top of the repository.
const root = "../../.."

var (
	update  = flag.Bool("update", false, "add new names to the lists")
	release = flag.String("release", "", "the commit of the first release")
	binDir  = flag.String("bin", root+"/bin", "the folder with the binaries")
)

func TestReleasedNamesStay(t *testing.T) {
	if *release == "" {
		t.Fatal("-release is missing: run `make compatible`")
	}
	for _, kind := range []struct {
		name string
		// find returns the current names. It also probes the released ones, which may be hidden from the help.
		find    func(t *testing.T, released names) names
		removed func(released, have names) []string
	}{
		{"commands", findCommands, names.without},
		{"flags", findFlags, names.without},
		{"variables", findVariables, names.without},
		{"settings", findSettings, names.without},
		{"rules", findRuleKeys, names.without},
		{"routes", findRoutes, names.without},
		{"json", findJSONFields, removedJSONFields},
		{"metrics", findMetrics, names.without},
	} {
		t.Run(kind.name, func(t *testing.T) {
			l := listOf(kind.name)
			recorded := must(l.read())(t)
			released := must(l.released(*release))(t)
			have := kind.find(t, released)
			if removed := kind.removed(released, have); len(removed) > 0 {
				t.Fatalf("released, and gone. Bring them back; they may be hidden or deprecated:\n%s", strings.Join(removed, "\n"))
			}
			maps.Copy(released, have)
			if added := released.without(recorded); len(added) > 0 && !*update {
				t.Errorf("not in %s. `make record-names` adds them, and then they must stay for ever:\n%s", l, strings.Join(added, "\n"))
			} else if len(added) > 0 {
				if err := l.write(released); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

func listOf(kind string) list { return list("lists/" + kind + ".txt") }

// must returns a function that returns v, or fails the test if err is not nil.
func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}
