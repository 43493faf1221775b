package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

const (
	// MaxBytes bounds the size of all documents together: one log entry has all of them,
	// and so has one message to each agent.
	MaxBytes = 4 << 20
	// MaxDepth bounds the nesting of descriptors, and of metadata.
	MaxDepth = 32
	// MaxLimits bounds the limits of one rule: each request is charged to all of them.
	MaxLimits = 16
)

type (
	// Problem is one thing that is wrong with a document.
	Problem = strictyaml.Problem
	// Problems is the error of Parse: all problems of the documents, sorted by file and line.
	Problems = strictyaml.Problems

	field = strictyaml.Field
)

// Parse reads rule documents. A file may hold several, separated by `---`, each
// with a domain of its own. The error is of type Problems and lists everything that is
// wrong in all files, up to strictyaml.MaxProblems.
//
// Parse is for new input: a later release may refuse more.
func Parse(sources []quota.Source) (*Set, error) {
	set, _, err := Dialect("").Parse(sources)
	return set, err
}

// Accepted reads rule documents that Parse has accepted, maybe on another machine or in an earlier
// release. It never gets stricter: see vet.go. It does not look up time zones, so the result is the same
// on every machine. Do not call Limit.WindowAt on this set: it has no time zones.
func Accepted(sources []quota.Source) (*Set, error) { return (&builder{anywhere: true}).read(sources) }

// AcceptedHere is Accepted with the time zones of this machine, for those who decide requests. It fails if one
// is not known here.
func AcceptedHere(sources []quota.Source) (*Set, error) { return new(builder).read(sources) }

// read reads the documents. A builder reads only once.
func (b *builder) read(sources []quota.Source) (*Set, error) {
	b.set, b.unnamed = &Set{domains: map[string]*node{}}, map[string][]*yaml.Node{}
	b.UnknownKey = unknownKey
	if b.checkSources(sources) {
		for _, src := range sources {
			b.source(src)
		}
	}
	if len(b.Problems) > 0 {
		return nil, b.Problems.Sorted()
	}
	for name := range b.set.domains {
		b.set.names = append(b.set.names, name)
	}
	slices.Sort(b.set.names)
	b.checkReplaced()
	b.indexBudgets()
	return b.set, nil
}

// Doubts returns what is allowed and probably a mistake. envoyproxy/ratelimit accepts all of it.
func (s *Set) Doubts() Problems {
	if s == nil {
		return nil
	}
	return s.doubts
}

func (b *builder) doubt(n *node, format string, args ...any) {
	b.set.doubts = append(b.set.doubts, Problem{File: n.file, Line: n.line, Message: fmt.Sprintf(format, args...)})
}

// checkReplaced doubts the rules that replace a name which no rule of their domain has.
func (b *builder) checkReplaced() {
	names, limits := map[Entry]bool{}, map[Entry]bool{}
	for _, r := range b.set.rules {
		names[Entry{r.Domain, r.Name}] = true
		for _, l := range r.Limits {
			limits[Entry{r.Domain, l.Name}] = true
		}
	}
	for _, r := range b.set.rules {
		for _, name := range r.Replaces {
			switch e := (Entry{r.Domain, name}); {
			case names[e]:
			case limits[e]:
				b.doubt(r.node, "%s replaces %s, which is one of several limits in `rate_limits`: only a whole rule with the `name` of its `rate_limit` can be replaced", quoted(r.ID), quoted(name))
			default:
				b.doubt(r.node, "%s replaces %s, and no rule of this domain has that name", quoted(r.ID), quoted(name))
			}
		}
	}
}

// builder reads documents into a set.
type builder struct {
	strictyaml.Reader
	set      *Set
	anywhere bool    // time zones are not looked up
	outer    Dialect // of documents that name none
	// unnamed has these documents, by file.
	unnamed map[string][]*yaml.Node
	file    string // the present one
	// noOverride and documentDialect are the document's defaults for rules without allow_override and dialect.
	noOverride      bool
	documentDialect Dialect
	counters        map[Entry]counted // by domain and name
}

// checkSources checks the names and the total size of the files before they are parsed.
func (b *builder) checkSources(sources []quota.Source) bool {
	seen := map[string]bool{}
	total := 0
	for _, src := range sources {
		if seen[src.Name] {
			b.Problems = append(b.Problems, Problem{File: src.Name, Message: fmt.Sprintf("two documents are called %s; file names must differ", quoted(src.Name))})
		}
		seen[src.Name] = true
		if total += len(src.Text); total > MaxBytes {
			b.Problems = append(b.Problems, Problem{File: src.Name, Message: fmt.Sprintf("with this document the rules are larger than %d MiB; merge rules with patterns or keys without value", MaxBytes>>20)})
			return false
		}
	}
	return len(b.Problems) == 0
}

// source reads all YAML documents of one file.
func (b *builder) source(src quota.Source) {
	b.file = src.Name
	before, found := len(b.Problems), false
	for doc := range b.Documents(src.Name, src.Text) {
		found = true
		b.document(doc)
	}
	if !found && len(b.Problems) == before {
		b.Report(1, 1, "the document is empty; it needs at least `domain`")
	}
}

// documentKeys are the keys of a document. The name has no meaning; Envoy Gateway writes it.
var documentKeys = []string{"name", "domain", "dialect", "allow_override", "descriptors"}

// document reads one domain.
func (b *builder) document(doc field) {
	fields := doc.Mapping(documentKeys...)
	named, override := fields.Get("domain"), fields.Get("allow_override")
	domain, ok := named.Text()
	at := doc.Value
	switch {
	case named.Exists():
		at = named.Value
		if ok && domain == "" {
			named.Problem("`domain` is empty; name the domain that your gateway sends")
		}
	case doc.IsMapping():
		doc.Problem("`domain` is missing; name the domain that your gateway sends")
	}
	b.noOverride = override.Exists() && !override.Bool()
	b.documentDialect = b.dialect(fields, b.outer)
	if !fields.Get("dialect").Exists() {
		b.unnamed[b.file] = append(b.unnamed[b.file], doc.Value)
	}
	fields.Get("name").Text()
	root := &node{key: domain, file: b.file, line: at.Line}
	if first := b.set.domains[domain]; first != nil {
		named.Problem("the domain %s is already defined %s; put its descriptors into one document", quoted(domain), b.place(first))
	} else if domain != "" {
		b.set.domains[domain] = root
	}
	if descriptors := fields.Get("descriptors"); descriptors.Exists() {
		b.descriptors(descriptors, domain, root, 1)
	}
	root.hides = root.hiddenKeys()
	root.unmatched = &Rule{
		ID: root.id(domain) + "#override", Domain: domain, NoOverride: b.noOverride, File: b.file, Line: at.Line, node: root, dialect: b.documentDialect,
	}
}

// place returns where n was defined, for a message about this file.
func (b *builder) place(n *node) string {
	if n.file == b.file {
		return "on line " + strconv.Itoa(n.line)
	}
	return "at " + cmp.Or(n.file, "another document") + ":" + strconv.Itoa(n.line)
}
