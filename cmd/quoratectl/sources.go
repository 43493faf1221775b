package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
)

// ruleFlags are the flags of the commands that read rule documents.
type ruleFlags struct {
	files []string
	input rules.Input
}

func (f *ruleFlags) add(c *cobra.Command) {
	c.Flags().StringArrayVarP(&f.files, "file", "f", nil, "rule document or ConfigMap, or a directory with *.yaml, "+
		"*.yml and *.json, or - for standard input (repeatable)")
	c.Flags().Var(&f.input.Dialect, "dialect", "dialect of documents that declare none: quorate (default), "+
		"or envoyproxy to count as envoyproxy/ratelimit does; apply stores it with them")
	c.Flags().BoolVar(&f.input.MergeDomains, "merge-domains", false,
		"merge documents with the same domain, as if each had merge: true; apply stores this with them")
}

// read reads the files, and the folders with their subfolders. It prints what it skips.
func (f *ruleFlags) read(c *cobra.Command, args []string) (rulefiles.Found, error) {
	paths := append(f.files, args...)
	if len(paths) == 0 {
		return rulefiles.Found{},
			cli.Fail(cli.Usage, errors.New("no rule document given"), "Specify files or directories, or - for standard input.")
	}
	found, err := rulefiles.Reader{Subfolders: true, Stdin: c.InOrStdin(), MergeDomains: f.input.MergeDomains}.Read(paths...)
	if err != nil {
		return found, cli.Fail(cli.Usage, err, "")
	}
	pathOf := map[string]string{}
	for i, name := range found.Names {
		if first, twice := pathOf[name]; twice {
			return found, cli.Usagef("two rule documents are named %s: %s and %s", name, first, found.Sources[i].Name)
		}
		pathOf[name] = found.Sources[i].Name
	}
	output.Warnings(c.ErrOrStderr(), found.Skipped)
	return found, nil
}

// parse accepts ineffective descriptors, because the rules in effect decide whether they are refused.
func (f *ruleFlags) parse(sources []quota.Source, defaults rules.Defaults) (*rules.Set, []quota.Source, error) {
	input := f.input
	input.Defaults = &defaults
	input.AllowIneffective = true
	return input.Parse(sources)
}

// readValid reads documents and fails if they are not valid. It returns them as the leader gets them,
// which adds the defaults, and knows which keys are hashed.
func (f *ruleFlags) readValid(c *cobra.Command, args []string) ([]quota.Source, *rules.Set, error) {
	found, err := f.read(c, args)
	if err != nil {
		return nil, nil, err
	}
	given, stored, err := f.parse(found.Sources, rules.Defaults{Unwritten: true, AllowSecrets: true})
	if err != nil {
		return nil, nil, cli.Fail(cli.Usage, fmt.Errorf("the documents are not valid:\n%w", err), "")
	}
	for i := range stored {
		stored[i].Name = found.Names[i]
	}
	return stored, given, nil
}
