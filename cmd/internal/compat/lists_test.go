package compat

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// names is the set of lines in a list. A line's words go from general to specific, like "BINARY COMMAND FLAG".
type names map[string]bool

func namesOf(lines ...string) names {
	n := names{}
	for _, line := range lines {
		n.add(line)
	}
	return n
}

func (n names) add(words ...string) {
	if line := strings.TrimSpace(strings.Join(words, " ")); line != "" {
		n[line] = true
	}
}

func (n names) sorted() []string { return slices.Sorted(maps.Keys(n)) }

// without returns the names that are not in other, sorted.
func (n names) without(other names) []string {
	return slices.DeleteFunc(n.sorted(), func(name string) bool { return other[name] })
}

// list is the path of a file of names in a Git repository.
type list string

func (l list) read() (names, error) {
	text, err := os.ReadFile(string(l))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return namesOf(strings.Split(string(text), "\n")...), nil
}

func (l list) write(n names) error {
	return os.WriteFile(string(l), []byte(strings.Join(n.sorted(), "\n")+"\n"), 0o644)
}

// released returns every name that the file has contained since a commit: its current lines, plus those deleted by a
// later commit or in the working tree.
func (l list) released(since string) (names, error) {
	all, err := l.read()
	if err != nil {
		return nil, err
	}
	dir, file := filepath.Split(string(l))
	for _, args := range [][]string{{"log", "--format=", "--full-history", "-m", since + "..HEAD"}, {"diff", "HEAD"}} {
		patches, err := git(dir, append(args, "--patch", "--no-color", "--no-ext-diff", "--no-renames", "--", file)...)
		if err != nil {
			return nil, fmt.Errorf("%w\nThis needs the history since %s: git fetch --unshallow", err, since)
		}
		for line := range strings.Lines(patches) {
			if name, deleted := strings.CutPrefix(line, "-"); deleted && !strings.HasPrefix(name, "-- ") {
				all.add(name)
			}
		}
	}
	return all, nil
}

func git(dir string, args ...string) (string, error) {
	out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, out)
	}
	return string(out), nil
}

func TestANameThatWasInAListStaysReleased(t *testing.T) {
	dir := t.TempDir()
	l := list(filepath.Join(dir, "flags.txt"))
	run := func(args ...string) string {
		out, err := git(dir, append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(out)
	}
	write := func(lines ...string) {
		if err := l.write(namesOf(lines...)); err != nil {
			t.Fatal(err)
		}
	}
	commit := func(lines ...string) string {
		write(lines...)
		run("add", ".")
		run("commit", "-m", "edit")
		return run("rev-parse", "HEAD")
	}
	run("init")
	release := commit("tool --deleted-in-a-commit", "tool --deleted-in-the-tree", "tool --kept")
	commit("tool --deleted-in-the-tree", "tool --kept", "tool --short-lived")
	commit("tool --deleted-in-the-tree", "tool --kept")
	write("tool --kept", "tool --new")

	have, err := l.released(release)
	want := []string{"tool --deleted-in-a-commit", "tool --deleted-in-the-tree", "tool --kept", "tool --new", "tool --short-lived"}
	if err != nil || !slices.Equal(have.sorted(), want) {
		t.Errorf("have %q, %v", have.sorted(), err)
	}
	if _, err := l.released("0123456"); err == nil || !strings.Contains(err.Error(), "git fetch --unshallow") {
		t.Errorf("without the history: have %v", err)
	}
}
