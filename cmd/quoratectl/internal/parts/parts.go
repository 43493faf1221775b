// Package parts detects conflicts between teams that share a domain with `merge: true`.
//
// The cluster identifies a part by its file name, but two teams can both have a limits.yaml, and one team's file may
// have been stored as pay/limits.yaml. A top-level descriptor can be in only one part, so the descriptors show who owns
// it.
package parts

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// FileName returns the stored name for --name. A new name gets an extension, so that a directory written by
// `rules get --dir` can be applied again.
func FileName(name string, stored []quota.Source) string {
	isStored := slices.ContainsFunc(stored, func(file quota.Source) bool { return file.Name == name })
	if isStored || slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(name))) {
		return name
	}
	return name + ".yaml"
}

// Clash is a stored document that conflicts with the given ones.
type Clash struct {
	Domain, File string
	// Descriptors are the top-level descriptors concerned, like user or path=/pay.
	Descriptors []string
}

// Clashes is the result of Compare.
type Clashes struct {
	// Overwritten would be replaced because of their file name, although they share no descriptor with the given ones.
	Overwritten []Clash
	// Duplicated would stay, although the given documents have some of their descriptors.
	Duplicated []Clash
}

// Compare checks what rules.Merge would do with the same arguments.
func Compare(stored, given []quota.Source) (found Clashes, err error) {
	ours, err := read(given)
	if err != nil {
		return found, err
	}
	var domains []string
	for _, p := range ours {
		domains = append(domains, p.Domain)
	}
	stored, err = rules.OnlyDomains(stored, domains...)
	if err != nil {
		return found, err
	}
	theirs, err := read(stored)
	if err != nil {
		return found, err
	}
	isGiven := map[[2]string]bool{} // by domain and descriptor
	for _, p := range ours {
		for _, descriptor := range p.Descriptors {
			isGiven[[2]string{p.Domain, descriptor}] = true
		}
	}
	for _, old := range theirs {
		sameFile := func(p part) bool { return p.Domain == old.Domain && p.File == old.File }
		bothMain := func(p part) bool { return p.Domain == old.Domain && p.isMain && old.isMain }
		shared := slices.DeleteFunc(slices.Clone(old.Descriptors), func(descriptor string) bool {
			return !isGiven[[2]string{old.Domain, descriptor}]
		})
		isReplaced := slices.ContainsFunc(ours, sameFile)
		switch {
		case slices.ContainsFunc(ours, bothMain):
		case isReplaced && len(shared) == 0 && len(old.Descriptors) > 0:
			found.Overwritten = append(found.Overwritten, old.Clash)
		case !isReplaced && len(shared) > 0:
			found.Duplicated = append(found.Duplicated, Clash{old.Domain, old.File, shared})
		}
	}
	return found, nil
}

// part combines the documents of one domain in one file.
type part struct {
	Clash
	// isMain is true for the domain's document without `merge: true`, which is replaced regardless of file names.
	isMain bool
}

func read(files []quota.Source) (all []part, err error) {
	for _, file := range files {
		documents, err := rules.SplitDocuments(file)
		if err != nil {
			return nil, err
		}
		indexOf := map[string]int{}
		for _, d := range documents {
			if _, seen := indexOf[d.Domain]; !seen {
				indexOf[d.Domain] = len(all)
				all = append(all, part{Clash: Clash{Domain: d.Domain, File: d.File}})
			}
			p := &all[indexOf[d.Domain]]
			p.Descriptors = append(p.Descriptors, descriptorsOf(d)...)
			p.isMain = p.isMain || !d.IsPart
		}
	}
	return all, nil
}

func descriptorsOf(d rules.Document) (names []string) {
	var top struct {
		Descriptors []struct {
			Key, Value string
			Range      any
		}
	}
	_ = yaml.Unmarshal([]byte(d.Text), &top) // package rules has validated the document
	for _, descriptor := range top.Descriptors {
		name := descriptor.Key
		if descriptor.Value != "" {
			name += "=" + descriptor.Value
		}
		if descriptor.Range != nil {
			name += fmt.Sprint(" in ", descriptor.Range)
		}
		names = append(names, name)
	}
	return names
}
