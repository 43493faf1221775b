package arch

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// testDirs are the directories under deployments that may contain tests or test data.
var testDirs = []string{systemTests, "deployments/pack", "deployments/quoratetest", "deployments/upgrade/testdata"}

func testsAmongSamples(t *testing.T, module fs.FS) (found []string) {
	t.Helper()
	err := fs.WalkDir(module, "deployments", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains(testDirs, file), d.Name() == "node_modules":
			return fs.SkipDir
		case strings.HasSuffix(file, "_test.go"), d.Name() == "testdata":
			found = append(found, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestNoTestIsBesideASample(t *testing.T) {
	for _, file := range testsAmongSamples(t, os.DirFS("../../..")) {
		t.Errorf("%s is among the files that users copy. Move it to %s", file, systemTests)
	}
}

func TestTestsBesideSamplesAreFound(t *testing.T) {
	have := testsAmongSamples(t, fstest.MapFS{
		"deployments/a_test.go":             {},
		"deployments/nginx/nginx.conf":      {},
		"deployments/nginx/testdata/a.txt":  {},
		systemTests + "/gateways/a_test.go": {},
	})
	if want := []string{"deployments/a_test.go", "deployments/nginx/testdata"}; !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
}
