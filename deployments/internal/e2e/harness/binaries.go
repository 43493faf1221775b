package harness

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
)

// Release is the flag -release of all system tests.
var Release = flag.String("release", "", "a directory with the binaries of a release, to test these instead")

// clusterCommands are the packages of the binaries that a cluster needs.
var clusterCommands = []string{"./cmd/quorate-coordinator", "./cmd/quorate-agent", "./cmd/quoratectl"}

// built has the binaries of the working tree. All packages share it, because Go links no binary that is up to date.
var built = filepath.Join(root, "bin", "e2e")

// PythonCache is the variable with which Python compiles each module once, and writes nothing beside the samples.
var PythonCache = "PYTHONPYCACHEPREFIX=" + filepath.Join(root, ".cache", "pycache")

var build = sync.OnceValue(func() error {
	if err := os.MkdirAll(built, 0o750); err != nil {
		return err
	}
	lock, err := os.Open(built)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	return compile(root, built, append(clusterCommands, "./cmd/quorate-dev"))
})

func compile(source, into string, packages []string) error {
	args := []string{"build", "-C", source, "-buildvcs=false", "-ldflags=-s", "-o", into} // -s links faster
	_, _, err := Output(exec.Command("go", append(args, packages...)...))
	return err
}

// Binaries returns a directory with the binaries of the working tree.
func Binaries(t testing.TB) string {
	t.Helper()
	if *Release != "" {
		return *Release
	}
	Must(t, build())
	return built
}

// Binary returns the path of one of them.
func Binary(t testing.TB, name string) string {
	t.Helper()
	return filepath.Join(Binaries(t), name)
}

// PreviousRelease is the commit of 0.14.0, the only release that may run beside the working tree.
const PreviousRelease = "285d69d5"

// Released returns a directory with the binaries of a commit. It builds them into .cache, unless they are there.
func Released(t testing.TB, commit string) string {
	t.Helper()
	cache := filepath.Join(root, ".cache", "releases")
	dir := filepath.Join(cache, commit)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	if _, _, err := Output(exec.Command("git", "-C", root, "cat-file", "-e", commit+"^{commit}")); err != nil {
		t.Fatalf("this test builds the release %s from the git history, which does not have it: %v\n"+
			"In a shallow clone, run git fetch --unshallow. With actions/checkout, set fetch-depth: 0.", commit, err)
	}
	source := t.TempDir()
	archive := filepath.Join(t.TempDir(), "source.tar")
	Run(t, root, "git", "archive", "--output", archive, commit)
	Run(t, source, "tar", "-xf", archive)

	// The directory gets its name when it is complete, so an interrupted build is not used.
	Must(t, os.MkdirAll(cache, 0o750))
	partial, err := os.MkdirTemp(cache, "partial-")
	Must(t, err)
	t.Cleanup(func() { Must(t, os.RemoveAll(partial)) })
	Must(t, compile(source, partial, clusterCommands))
	if err := os.Rename(partial, dir); !os.IsExist(err) { // another test may have been faster
		Must(t, err)
	}
	return dir
}
