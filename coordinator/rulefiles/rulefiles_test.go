package rulefiles

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// tree writes files, by name, into a new directory.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestRead(t *testing.T) {
	dir := tree(t, map[string]string{
		"rules/b.yml": "b", "rules/a.yaml": "a", "rules/notes.txt": "no document", "rules/.hidden.yaml": "hidden", "rules/sub.yaml/c.yaml": "below",
		"one.conf": "one", "empty/notes.txt": "", "large/a.yaml": strings.Repeat("x", rules.MaxBytes), "large/b.yaml": "x",
	})
	t.Chdir(dir)
	for _, c := range []struct {
		name  string
		paths []string
		want  []string
		err   string
	}{
		{"a directory has its documents, by name", []string{"rules"}, []string{"rules/a.yaml=a", "rules/b.yml=b"}, ""},
		{"a file may be called anything", []string{"one.conf"}, []string{"one.conf=one"}, ""},
		{"several paths, in their order", []string{"one.conf", "rules/"}, []string{"one.conf=one", "rules/a.yaml=a", "rules/b.yml=b"}, ""},
		{"a path that is not there", []string{"rules", "gone.yaml"}, nil, "read rules: stat gone.yaml: no such file"},
		{"a directory without documents", []string{"empty"}, nil, "read rules: empty: no *.yaml or *.yml files"},
		{"more than may be", []string{"large"}, nil, filepath.Join("large", "b.yaml") + ": the documents exceed 4 MiB"},
	} {
		found, err := Reader{}.Read(c.paths...)
		sources := found.Sources
		var have []string
		for _, s := range sources {
			have = append(have, filepath.ToSlash(s.Name)+"="+s.Text)
		}
		if c.err == "" && err != nil || c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err)) {
			t.Errorf("%s: want the error %q, have %v", c.name, c.err, err)
		}
		if !slices.Equal(have, c.want) {
			t.Errorf("%s: want %q, have %q", c.name, c.want, have)
		}
	}
}

// K42: a Kubernetes volume has each document twice, once behind ..data. It is read once.
func TestK42KubernetesVolumeIsReadOnce(t *testing.T) {
	dir := tree(t, map[string]string{"..v1/a.yaml": "a", "..v1/b.yml": "b"})
	for link, to := range map[string]string{"..data": "..v1", "a.yaml": "..data/a.yaml", "b.yml": "..data/b.yml"} {
		if err := os.Symlink(to, filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	found, err := Reader{}.Read(dir)
	sources := found.Sources
	if err != nil || len(sources) != 2 || sources[0].Name != filepath.Join(dir, "a.yaml") || sources[1].Name != filepath.Join(dir, "b.yml") {
		t.Errorf("have %v, %v, want a.yaml and b.yml", sources, err)
	}
}

// A poll can come at any time, also while somebody writes a file.
func TestHalfOfAFileIsNotRead(t *testing.T) {
	const line = "a line\n"
	old := []quota.Source{{Name: "a.yaml", Text: "old"}}
	whole := []quota.Source{{Name: "a.yaml", Text: strings.Repeat(line, 4)}}
	for _, c := range []struct {
		name      string
		lines     int
		old, want []quota.Source
		err       error
	}{
		{"the writer finishes", 4, old, whole, nil},
		{"there are no rules yet", 4, nil, whole, nil},
		{"the writer goes on", 40, old, nil, errChanging},
	} {
		synctest.Test(t, func(t *testing.T) {
			dir := tree(t, map[string]string{"a.yaml": ""})
			written := make(chan struct{})
			go func() {
				defer close(written)
				for i := range c.lines {
					time.Sleep(quietTime/2 + time.Millisecond) // never at the moment of a read
					if err := os.WriteFile(filepath.Join(dir, "a.yaml"), []byte(strings.Repeat(line, i+1)), 0o600); err != nil {
						t.Error(err)
					}
				}
			}()
			have, err := Dir{Path: dir}.Read(c.old)
			if !slices.Equal(have, c.want) || !errors.Is(err, c.err) {
				t.Errorf("%s: have %q, %v, want %q, %v", c.name, have, err, c.want, c.err)
			}
			<-written
		})
	}
}

func TestOnlyAChangeIsReadTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := Dir{Path: tree(t, map[string]string{"a.yaml": "a"})}
		want, start := []quota.Source{{Name: "a.yaml", Text: "a"}}, time.Now()
		if have, err := dir.Read(want); err != nil || !slices.Equal(have, want) || time.Since(start) > 0 {
			t.Errorf("have %q, %v after %v, want %q at once", have, err, time.Since(start), want)
		}
	})
}

func TestWatch(t *testing.T) {
	dir := tree(t, map[string]string{"a.yaml": "a", "rules/b.yaml": "b"})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	// The poll never comes, so each token is an event's.
	changed := Watch(ctx, slog.New(slog.DiscardHandler), time.Hour, filepath.Join(dir, "a.yaml"), filepath.Join(dir, "rules"))
	for _, edit := range []struct {
		name string
		do   func() error
	}{
		{"a file is written", func() error { return os.WriteFile(filepath.Join(dir, "a.yaml"), []byte("a2"), 0o600) }},
		{"another file takes its place", func() error {
			return errors.Join(os.WriteFile(filepath.Join(dir, "a.tmp"), []byte("a3"), 0o600), os.Rename(filepath.Join(dir, "a.tmp"), filepath.Join(dir, "a.yaml")))
		}},
		{"a document comes into a directory", func() error { return os.WriteFile(filepath.Join(dir, "rules", "c.yaml"), []byte("c"), 0o600) }},
		{"a document is removed", func() error { return os.Remove(filepath.Join(dir, "rules", "b.yaml")) }},
	} {
		if err := edit.do(); err != nil {
			t.Fatal(err)
		}
		select {
		case <-changed:
		case <-time.After(time.Minute):
			t.Fatalf("%s: not noticed within a minute", edit.name)
		}
	}
	cancel()
	for range changed { // until all has ended
	}
}

func TestWatchPolls(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	changed := Watch(ctx, slog.New(slog.DiscardHandler), time.Millisecond, filepath.Join(t.TempDir(), "not", "there.yaml"))
	<-changed
	<-changed
	cancel()
	for range changed {
	}
}
