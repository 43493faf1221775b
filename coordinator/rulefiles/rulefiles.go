// Package rulefiles reads rule documents from files and directories, and watches them for
// changes.
package rulefiles

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// ErrNoDocuments means that a directory has no rule document, for example because a volume is not
// mounted yet.
var ErrNoDocuments = errors.New("no *.yaml or *.yml in it; to have no rules, keep a document with a domain and no descriptors")

var errChanging = errors.New("the files change each time they are read")

// attempts is how often files are read again because they have changed meanwhile.
const attempts = 5

// Read reads rule documents. A path can be a file or a directory. From a directory it reads every
// *.yaml and *.yml, sorted by name. The name of a document is its path.
func Read(paths ...string) ([]quota.Source, error) {
	r := reader{left: rules.MaxBytes}
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err != nil:
			return nil, fmt.Errorf("read rules: %w", err)
		case info.IsDir():
			err = r.directory(path)
		default:
			err = r.file(path)
		}
		if err != nil {
			return nil, fmt.Errorf("read rules: %w", err)
		}
	}
	return r.sources, nil
}

// Reread is like Read, for a caller that watches the files. If the texts differ from the old ones,
// it reads until they stay the same for a moment. Somebody may still be writing, and the first half
// of a file can be a valid document that lacks rules.
func Reread(old []quota.Source, paths ...string) ([]quota.Source, error) {
	sources, err := Read(paths...)
	if slices.EqualFunc(sources, old, func(a, b quota.Source) bool { return a.Text == b.Text }) {
		return sources, err
	}
	for range attempts {
		time.Sleep(quietTime)
		last := sources
		if sources, err = Read(paths...); slices.Equal(sources, last) {
			return sources, err
		}
	}
	return nil, fmt.Errorf("read rules: %s: %w", strings.Join(paths, ", "), errChanging)
}

// reader collects documents.
type reader struct {
	sources []quota.Source
	left    int // how many more bytes may be read
}

// directory reads all documents of a directory. In a Kubernetes volume, each file is a link into
// the hidden directory ..data, which is a link itself. Kubernetes replaces that link to change the
// files. So directory skips hidden names, and reads again if the link has changed meanwhile.
func (r *reader) directory(dir string) error {
	for range attempts {
		before, _ := os.Readlink(filepath.Join(dir, "..data"))
		once := *r
		err := once.documents(dir)
		if after, _ := os.Readlink(filepath.Join(dir, "..data")); after == before {
			*r = once
			return err
		}
	}
	return fmt.Errorf("%s: %w", dir, errChanging)
}

func (r *reader) documents(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	found := false
	for _, e := range entries { // sorted by name
		name := e.Name()
		if ext := filepath.Ext(name); strings.HasPrefix(name, ".") || ext != ".yaml" && ext != ".yml" {
			continue
		}
		path := filepath.Join(dir, name)
		info, err := os.Stat(path) // follows links
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			continue
		}
		if err := r.file(path); err != nil {
			return err
		}
		found = true
	}
	if !found {
		return fmt.Errorf("%s: %w", dir, ErrNoDocuments)
	}
	return nil
}

func (r *reader) file(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, int64(r.left)+1))
	if err != nil {
		return err
	}
	if len(text) > r.left {
		return fmt.Errorf("%s: all documents together have more than %d MiB", path, rules.MaxBytes>>20)
	}
	r.left -= len(text)
	r.sources = append(r.sources, quota.Source{Name: path, Text: string(text)})
	return nil
}
