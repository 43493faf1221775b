package revoke

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/cmd/quoratectl/internal/site"
	"github.com/quorate/quorate/coordinator/identity"
)

// List is the union of all copies of a revocation list, so that rewriting them restores nobody's access.
type List struct {
	// Files are the copies, beginning with the one in the CA's directory. They need not exist yet.
	Files    []string
	Warnings []string

	lines   []string
	entries map[string]bool
}

// ReadList reads the list in a CA's directory and, if `quoratectl init` made that, in the machines' directories.
func ReadList(dir string) (*List, error) {
	l := &List{Files: []string{filepath.Join(dir, site.RevokedFile)}, entries: map[string]bool{}}
	if err := l.findCopies(dir); err != nil {
		return nil, err
	}
	isNew := true
	for _, file := range l.Files {
		text, err := smallfile.ReadText(file, smallfile.PEM)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			_, err = Parse(text)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		l.merge(file, text)
		isNew = false
	}
	if isNew {
		l.warn("%s is a new list. If your machines already have one, add its entries before you replace it, "+
			"or they regain access", l.Files[0])
	}
	return l, nil
}

// Parse reads the text of a list.
func Parse(text string) (*identity.Revocations, error) {
	parsed := new(identity.Revocations)
	return parsed, parsed.Load(func() (string, error) { return text, nil })
}

var revokedSetting = regexp.MustCompile(`(?m)^revoked_file:`)

func (l *List) findCopies(dir string) error {
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if filepath.Base(absolute) != site.CAFolder {
		return nil
	}
	siblings, err := os.ReadDir(filepath.Dir(absolute))
	if err != nil {
		return err
	}
	for _, sibling := range siblings {
		l.addMachine(filepath.Join(dir, "..", sibling.Name()))
	}
	return nil
}

// addMachine adds the copy in a directory, if that has the settings of a coordinator or an agent.
func (l *List) addMachine(dir string) {
	file := filepath.Join(dir, site.RevokedFile)
	for _, name := range []string{"coordinator.yaml", "agent.yaml"} {
		config := filepath.Join(dir, name)
		text, err := smallfile.ReadText(config, smallfile.Settings)
		if errors.Is(err, fs.ErrPermission) {
			l.warn("a copy of the list may have been missed: %v", err)
		}
		if err != nil {
			continue
		}
		if !revokedSetting.MatchString(text) {
			l.warn("%s has no revoked_file; add that setting on the machine, and restart the process", config)
		}
		if !slices.Contains(l.Files, file) {
			l.Files = append(l.Files, file)
		}
	}
}

// merge takes the first copy as it is, with its comments, and from the others the entries that it lacks.
func (l *List) merge(file, text string) {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		entry := entryOf(line)
		if file != l.Files[0] {
			if entry == "" || l.entries[entry] {
				continue
			}
			l.warn("%s was in %s but not in %s; it is now in all copies", entry, file, l.Files[0])
		}
		l.lines = append(l.lines, line)
		l.entries[entry] = true
	}
}

// entryOf returns the normal form of a valid line, or "" for a comment.
func entryOf(line string) string {
	parsed, _ := Parse(line)
	return strings.Join(parsed.Entries(), "")
}

// Add appends a target, unless it is listed already. The comment tells doctor that the entry is no typing mistake.
func (l *List) Add(t Target) {
	if entry := entryOf(t.Entry); !l.entries[entry] {
		l.entries[entry] = true
		l.lines = append(l.lines, t.Entry+" # verified: "+t.Covers)
	}
}

// Text returns the content for all copies.
func (l *List) Text() string { return strings.Join(l.lines, "\n") + "\n" }

func (l *List) warn(format string, args ...any) {
	l.Warnings = append(l.Warnings, fmt.Sprintf(format, args...))
}
