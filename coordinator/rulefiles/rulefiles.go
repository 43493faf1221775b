// Package rulefiles reads rule documents from files and directories, and watches them for
// changes. No file is left out without a word: see Found.Skipped.
package rulefiles

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// ErrNoDocuments means that a directory has no rule document, for example because a volume is not
// mounted yet.
var ErrNoDocuments = errors.New("no *.yaml or *.yml files, and no *.json with rules; to run without rules, " +
	"keep a document with a domain and no descriptors")

var errChanging = errors.New("the files change each time they are read")

// attempts is how often files are read again because they have changed meanwhile.
const attempts = 5

// Reader reads rule documents. A path can be a file or a directory. From a directory it reads, sorted by name, every *.yaml
// and *.yml. It also reads *.json, and all three in other letter cases, if they have rules for a domain of their own. From
// Kubernetes manifests it takes the rules in the data of ConfigMaps.
type Reader struct {
	// Subfolders says that the directories in a directory are read, too.
	Subfolders bool
	// Stdin, when set, is read for the path "-".
	Stdin io.Reader
	// MergeDomains is rules.Input.MergeDomains.
	MergeDomains bool
}

// Found is what a Reader has read.
type Found struct {
	// Sources are named by their paths.
	Sources []quota.Source
	// Names has a name for each source that does not depend on where its directory is.
	Names []string
	// Skipped names what was not read, and says why. Only hidden files are left out of it.
	Skipped rules.Problems
}

// Read reads the documents at the paths.
func (r Reader) Read(paths ...string) (Found, error) { return r.read(nil, paths) }

// Reread is like Read, for a caller that watches the files. If the texts differ from the old ones,
// it reads until they stay the same for a moment. Somebody may still be writing, and the first half
// of a file can be a valid document that lacks rules. A file that has the path or name of an old document is never skipped:
// a mistake in it must not remove its rules.
func (r Reader) Reread(old []quota.Source, paths ...string) (Found, error) {
	found, err := r.read(old, paths)
	if slices.EqualFunc(found.Sources, old, func(a, b quota.Source) bool { return a.Text == b.Text }) {
		return found, err
	}
	for range attempts {
		time.Sleep(quietTime)
		last := found
		if found, err = r.read(old, paths); slices.Equal(found.Sources, last.Sources) {
			return found, err
		}
	}
	return Found{}, fmt.Errorf("read rules: %s: %w", strings.Join(paths, ", "), errChanging)
}

func (r Reader) read(old []quota.Source, paths []string) (Found, error) {
	c := collection{Reader: r, known: map[string]bool{}, left: rules.MaxBytes}
	for _, src := range old {
		file, _, _ := strings.Cut(src.Name, entryMark)
		c.known[src.Name], c.known[file] = true, true
	}
	for _, path := range paths {
		if err := c.path(path); err != nil {
			return Found{}, fmt.Errorf("read rules: %w", err)
		}
	}
	if !r.MergeDomains {
		c.skipCopies()
	}
	found := Found{Skipped: c.skipped}
	for _, d := range c.documents {
		found.Sources, found.Names = append(found.Sources, quota.Source{Name: d.path, Text: d.text}), append(found.Names, d.name)
	}
	return found, nil
}
