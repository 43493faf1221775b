package rules

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

// Merge replaces documents of current by the documents of given with the same domain. All other
// documents of current stay, with their comments. The names of the files matter only where a document has
// `merge: true`: it is a part of its domain, and replaces or is replaced only by documents of a file with the same name.
//
// A file of given keeps its name. But if a file with that name stays, the new one is called
// NAME-2, or is appended to it if it has a part. Merging the same files again changes nothing. The result is sorted by
// name. The error says which file cannot be divided into documents.
func Merge(current, given []quota.Source) ([]quota.Source, error) {
	r := replacement{whole: map[string]bool{}, inFile: map[Entry]bool{}, hasPart: map[string]bool{}}
	for _, src := range given {
		if err := r.add(src); err != nil {
			return nil, fmt.Errorf("%s: %w", src.Name, err)
		}
	}
	texts := map[string]string{}
	for _, src := range current {
		rest, err := r.rest(src)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", src.Name, err)
		}
		if rest != "" {
			texts[src.Name] = rest
		}
	}
	for _, src := range given {
		if rest := texts[src.Name]; rest != "" && r.hasPart[src.Name] {
			texts[src.Name] = strings.TrimSuffix(rest, "\n") + "\n---\n" + strings.TrimPrefix(src.Text, "\uFEFF")
		} else {
			texts[freeName(src.Name, texts)] = src.Text
		}
	}
	var merged []quota.Source
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		merged = append(merged, quota.Source{Name: name, Text: texts[name]})
	}
	return merged, nil
}

// replacement says which documents the given ones replace.
type replacement struct {
	whole   map[string]bool // domains with a document that is no part
	inFile  map[Entry]bool  // by file and domain
	hasPart map[string]bool // by file
}

func (r replacement) add(src quota.Source) error {
	for _, text := range documents(src.Text) {
		h, err := headOf(text)
		if err != nil {
			return err
		}
		r.inFile[Entry{src.Name, h.Domain}] = true
		if h.Merge {
			r.hasPart[src.Name] = true
		} else {
			r.whole[h.Domain] = true
		}
	}
	return nil
}

// rest returns the documents of a file that stay, or nothing if these have only comments.
func (r replacement) rest(src quota.Source) (string, error) {
	var rest strings.Builder
	end := 0 // of the last document with a domain
	for _, text := range documents(src.Text) {
		h, err := headOf(text)
		switch {
		case err != nil:
			return "", err
		case h.Domain == "":
			rest.WriteString(text)
		case !r.inFile[Entry{src.Name, h.Domain}] && (h.Merge || !r.whole[h.Domain]):
			rest.WriteString(text)
			end = rest.Len()
		}
	}
	if end == 0 || r.hasPart[src.Name] { // the comments after it came with the file that is appended again
		return rest.String()[:end], nil
	}
	return rest.String(), nil
}

// documents divides a file before each line `---` and after each line `...`. Inside a document,
// YAML allows neither.
func documents(text string) []string {
	var all []string
	from, at := 0, 0
	cut := func(to int) {
		if to > from {
			all = append(all, text[from:to])
			from = to
		}
	}
	for line := range strings.Lines(text) {
		if isMarker(line, "---") {
			cut(at)
		}
		at += len(line)
		if isMarker(line, "...") {
			cut(at)
		}
	}
	cut(len(text))
	return all
}

func isMarker(line, marker string) bool {
	rest, ok := strings.CutPrefix(line, marker)
	return ok && (rest == "" || strings.ContainsAny(rest[:1], " \t\r\n"))
}

// head says what a document defines. Its domain is empty if there are only comments.
type head struct {
	Domain string `yaml:"domain"`
	Merge  bool   `yaml:"merge"`
}

func headOf(text string) (h head, err error) {
	if err := yaml.Unmarshal([]byte(text), &h); err != nil {
		return h, fmt.Errorf("a document cannot be read without the rest of its file: %w", err)
	}
	return h, nil
}

// freeName returns name, or the first of name-2, name-3, … that is not taken.
func freeName(name string, taken map[string]string) string {
	ext := path.Ext(name)
	free := name
	for n := 2; taken[free] != ""; n++ {
		free = strings.TrimSuffix(name, ext) + "-" + strconv.Itoa(n) + ext
	}
	return free
}
