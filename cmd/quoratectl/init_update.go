package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/site"
)

// siteUpdate is the result of init on a directory that exists. Scripts depend on the JSON names.
type siteUpdate struct {
	// Written and Removed are paths within the directory.
	Written []string    `json:"written"`
	Removed []string    `json:"removed"`
	Steps   []site.Step `json:"steps"`
}

// updateSite is init for a directory that it has written before.
func (t *tool) updateSite(c *cobra.Command, dir string, request site.Request) error {
	const unchanged = "Nothing was changed."
	if c.Flag("operator").Changed {
		request.Operator = c.Flag("operator").Value.String()
	}
	if c.Flag("trust-domain").Changed {
		request.TrustDomain = c.Flag("trust-domain").Value.String()
	}
	u, err := site.NewUpdate(request)
	if err != nil {
		return cli.Fail(cli.Usage, fmt.Errorf("update the cluster in %s: %w", dir, err), unchanged)
	}
	if err := writeSite(dir, u.Write); err != nil {
		return cli.Fail(cli.Usage, err, unchanged)
	}
	for _, name := range u.Remove {
		path := filepath.Join(dir, name)
		if err := os.Remove(path); err != nil {
			fmt.Fprintf(c.ErrOrStderr(), "warning: %v; delete it yourself, because its machine was replaced\n", err)
		}
		for parent := filepath.Dir(name); parent != "."; parent = filepath.Dir(parent) {
			_ = os.Remove(filepath.Join(dir, parent)) // it stays while it has other files, like a local coordinator's data
		}
	}
	result := siteUpdate{
		Written: append([]string{}, slices.Sorted(maps.Keys(u.Write))...), Removed: append([]string{}, u.Remove...),
		Steps: u.Steps(dir),
	}
	return t.print(c, result, func(w io.Writer) error { return result.draw(w, dir) })
}

func (u siteUpdate) draw(w io.Writer, dir string) error {
	if len(u.Steps) == 0 {
		_, err := fmt.Fprintf(w, "%s already has all of that; nothing was changed\n", dir)
		return err
	}
	_, err := fmt.Fprintf(w, "%s is updated. Now do this, in order:\n\n", dir)
	for i, step := range u.Steps {
		fmt.Fprintf(w, "%d. %s.\n", i+1, step.Do)
		for _, command := range step.Commands {
			fmt.Fprintf(w, "  %s\n", command)
		}
	}
	return err
}
