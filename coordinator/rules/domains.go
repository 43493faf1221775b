package rules

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

// Teams own domains, but the cluster stores files, and one file can hold documents of several domains. The functions
// here edit and compare stored files by domain.

// Document is one YAML document of a rule file.
type Document struct {
	File, Text string
	// Domain is empty if Text has only comments.
	Domain string
	// IsPart is true if the document has `merge: true`.
	IsPart bool
}

// SplitDocuments splits a file into documents. Concatenating their texts reproduces the file.
func SplitDocuments(file quota.Source) ([]Document, error) {
	var all []Document
	for _, text := range documents(file.Text) {
		h, err := headOf(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file.Name, err)
		}
		all = append(all, Document{File: file.Name, Text: text, Domain: h.Domain, IsPart: h.Merge})
	}
	return all, nil
}

// OnlyDomains returns the files without the documents of other domains.
func OnlyDomains(files []quota.Source, domains ...string) ([]quota.Source, error) {
	return filterDocuments(files, func(domain string) bool { return slices.Contains(domains, domain) })
}

// ReplaceDomains returns current, with all documents of the domains replaced by those in from. It removes a domain that
// from does not have. Files are named as by Merge.
func ReplaceDomains(current, from []quota.Source, domains ...string) ([]quota.Source, error) {
	others, err := filterDocuments(current, func(domain string) bool { return !slices.Contains(domains, domain) })
	if err != nil {
		return nil, err
	}
	replacements, err := OnlyDomains(from, domains...)
	if err != nil {
		return nil, err
	}
	return Merge(others, replacements)
}

// filterDocuments keeps the documents of some domains. Comments between documents stay with the next one, and those at
// the end of a file with the last one.
func filterDocuments(files []quota.Source, keep func(domain string) bool) ([]quota.Source, error) {
	var filtered []quota.Source
	for _, file := range files {
		all, err := SplitDocuments(file)
		if err != nil {
			return nil, err
		}
		var text, pending strings.Builder
		kept := false
		for _, d := range all {
			pending.WriteString(d.Text)
			if d.Domain == "" {
				continue
			}
			kept = keep(d.Domain)
			if kept {
				text.WriteString(pending.String())
			}
			pending.Reset()
		}
		if kept {
			text.WriteString(pending.String())
		}
		if text.Len() > 0 {
			filtered = append(filtered, quota.Source{Name: file.Name, Text: text.String()})
		}
	}
	return filtered, nil
}

// ChangedDomains returns the sorted domains whose documents differ in text or file name. Unlike Diff, it also finds a
// change that affects no request. Both lists must be sorted by name.
func ChangedDomains(old, next []quota.Source) ([]string, error) {
	before, err := documentsByDomain(old, next)
	if err != nil {
		return nil, err
	}
	after, err := documentsByDomain(next, old)
	if err != nil {
		return nil, err
	}
	all := maps.Clone(before)
	maps.Copy(all, after)
	unchanged := func(domain string) bool { return slices.Equal(before[domain], after[domain]) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), unchanged), nil
}

// documentsByDomain returns the documents of the files that are not in skip. It trims what Merge changes when it joins
// documents.
func documentsByDomain(files, skip []quota.Source) (map[string][]Document, error) {
	skipped := make(map[quota.Source]bool, len(skip))
	for _, file := range skip {
		skipped[file] = true
	}
	byDomain := map[string][]Document{}
	for _, file := range files {
		if skipped[file] {
			continue
		}
		all, err := SplitDocuments(file)
		if err != nil {
			return nil, err
		}
		for _, d := range all {
			if hidesDocument(d.Text) {
				return nil, fmt.Errorf("%s: a line next to `---` has an unusual line ending; use LF or CRLF", file.Name)
			}
			d.Text = strings.TrimPrefix(d.Text, "\uFEFF")
			d.Text = strings.TrimPrefix(d.Text, "---\n")
			d.Text = strings.TrimSuffix(d.Text, "\n")
			byDomain[d.Domain] = append(byDomain[d.Domain], d)
		}
	}
	delete(byDomain, "")
	return byDomain, nil
}

// hidesDocument reports whether the YAML parser finds a second document where SplitDocuments sees only one. YAML also
// treats a lone CR, NEL, LS and PS as line breaks.
func hidesDocument(text string) bool {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	var first, second yaml.Node
	return decoder.Decode(&first) == nil && !errors.Is(decoder.Decode(&second), io.EOF)
}

// IsInDomain reports whether the ID of a Rule or a Change belongs to a domain.
func IsInDomain(ruleID, domain string) bool {
	rest, ok := strings.CutPrefix(ruleID, escapeLabel(domain, "/"))
	return ok && (rest == "" || rest[0] == '/' || rest == "#strict" || rest == "#override")
}

// NoSuchDomain says, for an error message, that the set lacks a domain, and which domains it has.
func (s *Set) NoSuchDomain(domain string) string {
	names := s.Domains()
	return "no document defines the domain " + quoted(domain) + listed("; loaded", names) + didYouMean(domain, names)
}
