package manual

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// page is a Markdown file of the repository.
type page struct{ path, text string }

// pages returns all pages.
func pages(t *testing.T) []page { return repositoryFiles(t, ".md") }

// repositoryFiles returns the files of the repository with these extensions. Paths are relative to deployments.
func repositoryFiles(t *testing.T, extensions ...string) (found []page) {
	t.Helper()
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() != ".." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "bin"):
			return filepath.SkipDir
		case d.IsDir() || !slices.Contains(extensions, filepath.Ext(path)):
			return nil
		}
		text, err := os.ReadFile(path)
		found = append(found, page{path, string(text)})
		return err
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("find pages: %v, %d files", err, len(found))
	}
	return found
}

// readPage returns one file. Its path is relative to deployments.
func readPage(t *testing.T, path string) page {
	t.Helper()
	return page{path, harness.Read(t, path)}
}

// table returns the cells of the tables under a heading and its subheadings, without their header rows.
func (p page) table(t *testing.T, section string) (rows [][]string) {
	t.Helper()
	depth := 0 // of the heading, while in its section
	for line := range strings.Lines(harness.Prose(p.text)) {
		line = strings.TrimSpace(line)
		marks, title, _ := strings.Cut(line, " ")
		isHeading := strings.HasPrefix(marks, "#")
		switch {
		case isHeading && title == section:
			depth = len(marks)
		case isHeading && len(marks) <= depth:
			depth = 0
		case depth > 0 && strings.HasPrefix(line, "|---"):
			rows = rows[:len(rows)-1]
		case depth > 0 && marks == "|":
			rows = append(rows, strings.Split(strings.Trim(line, "| "), " | "))
		}
	}
	if len(rows) == 0 {
		t.Fatalf("%s has no table under %q", p.path, section)
	}
	return rows
}

var backquoted = regexp.MustCompile("`([^`]+)`")

// names returns what is written as code in the first columns of the tables under a heading.
func (p page) names(t *testing.T, section string) map[string]bool {
	t.Helper()
	all := map[string]bool{}
	for _, row := range p.table(t, section) {
		for _, m := range backquoted.FindAllStringSubmatch(row[0], -1) {
			all[m[1]] = true
		}
	}
	return all
}

// sections returns the page with only the sections under these headings of the second level. All other lines are empty,
// so that each keeps its number.
func (p page) sections(t *testing.T, titles ...string) page {
	t.Helper()
	var text strings.Builder
	found := 0
	isKept := false
	for line := range strings.Lines(p.text) {
		if title, ok := strings.CutPrefix(line, "## "); ok {
			isKept = slices.Contains(titles, strings.TrimSpace(title))
			if isKept {
				found++
			}
		}
		if !isKept {
			line = "\n"
		}
		text.WriteString(line)
	}
	if found != len(titles) {
		t.Fatalf("%s has %d of the sections %q", p.path, found, titles)
	}
	return page{p.path, text.String()}
}

func (p page) blocks() []harness.Block { return harness.Blocks(p.path, p.text) }

// Every block of YAML on every page is a rule document, or a list of descriptors.
func TestRulesOnPagesAreValid(t *testing.T) {
	for _, p := range pages(t) {
		for _, b := range p.blocks() {
			if b.Language != "yaml" {
				continue
			}
			text := b.Text
			if strings.HasPrefix(text, "- ") {
				text = "domain: page\ndescriptors:\n" + text
			}
			if _, _, err := rules.ParseNew([]quota.Source{{Name: "example", Text: text}}); err != nil {
				t.Errorf("%s:%d: %v", p.path, b.Line, err)
			}
		}
	}
}

var (
	link    = regexp.MustCompile(`\]\(([^()\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	// unlinked is what GitHub leaves out of the anchor of a heading.
	unlinked = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// anchors returns what links to a page can have after the `#`.
func anchors(text string) map[string]bool {
	all := map[string]bool{}
	for _, m := range heading.FindAllStringSubmatch(harness.Prose(text), -1) {
		all[strings.ReplaceAll(unlinked.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")] = true
	}
	return all
}

func TestLinksBetweenPagesLead(t *testing.T) {
	for _, p := range pages(t) {
		for _, m := range link.FindAllStringSubmatch(harness.Prose(p.text), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			file, anchor, _ := strings.Cut(m[1], "#")
			target := p.path
			if file != "" {
				target = filepath.Join(filepath.Dir(p.path), file)
			}
			if _, err := os.Stat(target); errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s links to %s, which does not exist", p.path, m[1])
				continue
			}
			if anchor == "" {
				continue
			}
			text, err := os.ReadFile(target)
			if err != nil {
				t.Fatal(err)
			}
			if !anchors(string(text))[anchor] {
				t.Errorf("%s links to %s, which has no such heading", p.path, m[1])
			}
		}
	}
}

var source = regexp.MustCompile("`([a-z]+/[a-z0-9_/]+\\.(?:go|lua))`")

// The pages name source files by their paths, and they are there.
func TestNamedFilesExist(t *testing.T) {
	named := 0
	for _, p := range pages(t) {
		for _, m := range source.FindAllStringSubmatch(p.text, -1) {
			named++
			if _, err := os.Stat(filepath.Join("..", m[1])); err != nil {
				t.Errorf("%s: %v", p.path, err)
			}
		}
	}
	if named < 20 {
		t.Errorf("only %d files are named", named)
	}
}

var manualPage = regexp.MustCompile(`\b(docs/(?:[a-z-]+/)*(?:[a-z0-9-]+|README)\.md)(?:#([\w-]+))?`)

// Comments, messages, samples and absolute links name pages of the manual, and these are there.
func TestPagesThatTheCodeNamesExist(t *testing.T) {
	named := 0
	for _, f := range repositoryFiles(t, ".go", ".yaml", ".py", ".conf", ".service", ".sh", ".tpl", ".proto", ".lua",
		".ts", ".txt", ".txtar", ".json", ".md") {
		for _, m := range manualPage.FindAllStringSubmatch(f.text, -1) {
			named++
			if text, err := os.ReadFile("../" + m[1]); err != nil || m[2] != "" && !anchors(string(text))[m[2]] {
				t.Errorf("%s names %s, which does not exist", f.path, m[0])
			}
		}
	}
	if named == 0 {
		t.Error("no page is named")
	}
}

// The index is the only way to some pages of the manual.
func TestTheIndexHasEveryPage(t *testing.T) {
	index := readPage(t, "../docs/README.md")
	for _, p := range pages(t) {
		target, isInManual := strings.CutPrefix(p.path, "../docs/")
		if !isInManual || p.path == index.path {
			continue
		}
		if !strings.Contains(index.text, "]("+target+")") {
			t.Errorf("add %s to %s", target, index.path)
		}
	}
}

// Words are counted as by `wc -w`, so examples and the bars of tables count too. Generated pages do not count.
func TestThePagesStayShort(t *testing.T) {
	const maxInManual, maxElsewhere = 47_000, 22_000
	var inManual, elsewhere int
	for _, p := range pages(t) {
		words := len(strings.Fields(p.text))
		switch {
		case slices.Contains(generatedPages, strings.TrimPrefix(p.path, referenceDir)):
		case strings.HasPrefix(p.path, "../docs/"):
			inManual += words
		default:
			elsewhere += words
		}
	}
	if inManual > maxInManual {
		t.Errorf("docs/ has %d words, want at most %d; leave out what few readers need", inManual, maxInManual)
	}
	if elsewhere > maxElsewhere {
		t.Errorf("the other pages have %d words, want at most %d", elsewhere, maxElsewhere)
	}
}

// A page describes the present release. Only those on upgrades and compatibility lead to its history.
func TestOnlyUpgradesLeadToTheChangelog(t *testing.T) {
	history := regexp.MustCompile(`\]\([./]*CHANGELOG\.md|before cluster version`)
	onUpgrades := []string{"../CHANGELOG.md", "../docs/cluster.md", "../docs/reference/older-versions.md"}
	for _, p := range pages(t) {
		if found := history.FindString(p.text); found != "" && !slices.Contains(onUpgrades, p.path) {
			t.Errorf("%s has %q; move that to the changelog, or to the page on older releases", p.path, found)
		}
	}
}

func TestOpenScenariosNameTheirKnownIssue(t *testing.T) {
	sections := anchors(readPage(t, "../docs/guarantees.md").text)
	issueLink := regexp.MustCompile(`docs/guarantees\.md#([\w-]+)`)
	open, _ := filepath.Glob("../sim/testdata/open/*.yaml")
	for _, file := range open {
		m := issueLink.FindStringSubmatch(readPage(t, file).text)
		if m == nil || !sections[m[1]] {
			t.Errorf("%s names no section of docs/guarantees.md; add a comment with that path and the anchor", file)
		}
	}
}
