package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/blocklist"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// openList opens a file, or standard input for "-". It also returns a name to use in messages.
func openList(c *cobra.Command, path string) (file io.ReadCloser, name string, err error) {
	if path == "-" {
		return io.NopCloser(c.InOrStdin()), "standard input", nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, "", cli.Fail(cli.Usage, err, "")
	}
	return f, path, nil
}

// readBlockFile reads the keys to block from a file. If key is set, the file contains only values of that key.
func readBlockFile(c *cobra.Command, path, key string) ([]*quoratev1.BlockKey, error) {
	file, name, err := openList(c, path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	list, err := blocklist.Read(file, key)
	if err != nil {
		return nil, cli.Fail(cli.Usage, fmt.Errorf("%s: %w", name, err), "Nothing was changed.")
	}
	fmt.Fprint(c.ErrOrStderr(), list.Warnings.Text("warning: "+name))
	if n := list.Problems.Len(); n > 0 {
		err := fmt.Errorf("nothing was changed because of %s:\n%s", plural(n, "invalid line"), list.Problems.Text(name))
		return nil, cli.Fail(cli.Usage, err, list.Hint())
	}
	return toBlockKeys(list.Keys...), nil
}

// blockEntries parses arguments like user=mallory.
func blockEntries(pairs []string) (all []rules.Entry, err error) {
	entries, err := toEntries(pairs)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		all = append(all, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	if err := rules.CheckBlock(all); err != nil {
		return nil, cli.Usagef("the key %w", err)
	}
	return all, nil
}

func toBlockKeys(keys ...[]rules.Entry) (all []*quoratev1.BlockKey) {
	for _, entries := range keys {
		key := &quoratev1.BlockKey{}
		for _, e := range entries {
			key.Entries = append(key.Entries, &quoratev1.Entry{Key: e.Key, Value: e.Value})
		}
		all = append(all, key)
	}
	return all
}
