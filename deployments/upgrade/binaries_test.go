//go:build upgrade

package upgrade

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/sim/live"
)

func TestMain(m *testing.M) {
	live.Main()
	os.Exit(m.Run())
}

// root is the top of the repository.
const root = "../.."

// binaries is a directory with quorate-coordinator, quorate-agent and quoratectl of one commit.
type binaries string

func (b binaries) path(name string) string { return filepath.Join(string(b), name) }

// present builds the working tree.
func present(t *testing.T) binaries {
	t.Helper()
	dir := t.TempDir()
	compile(t, root, dir)
	return binaries(dir)
}

// released builds a commit of the history into .cache, unless it is there.
func released(t *testing.T, commit string) binaries {
	t.Helper()
	cache, err := filepath.Abs(filepath.Join(root, ".cache", "releases"))
	must(t, err)
	dir := filepath.Join(cache, commit)
	if _, err := os.Stat(dir); err == nil {
		return binaries(dir)
	}
	if out, err := exec.Command("git", "-C", root, "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		t.Fatalf("this test builds the release %s from the git history, which does not have it (%v: %s).\n"+
			"In a shallow clone, run git fetch --unshallow. With actions/checkout, set fetch-depth: 0.", commit, err, bytes.TrimSpace(out))
	}
	source, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	run(t, root, "git", "archive", "--output", archive, commit)
	run(t, source, "tar", "-xf", archive)
	// The directory gets its name when it is complete, so a build that was broken off is not used.
	must(t, os.MkdirAll(cache, 0o750))
	partial, err := os.MkdirTemp(cache, "partial-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(partial)) })
	compile(t, source, partial)
	if err := os.Rename(partial, dir); !os.IsExist(err) { // another test may have been faster
		must(t, err)
	}
	return binaries(dir)
}

func compile(t *testing.T, source, into string) {
	t.Helper()
	run(t, source, "go", "build", "-buildvcs=false", "-o", into+string(filepath.Separator),
		"./cmd/quorate-coordinator", "./cmd/quorate-agent", "./cmd/quoratectl")
}

func run(t *testing.T, dir string, words ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(words, " "), err, out)
	}
}
