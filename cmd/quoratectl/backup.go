package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func (t *tool) clusterBackup() *cobra.Command {
	var compress bool
	var keep int
	c := &cobra.Command{
		Use: "backup FILE", Short: "Back up the cluster for disaster recovery", Args: oneFile,
		Long: "Writes the rules, regions, blocks, and temporary and custom rate limits to FILE, or to standard\n" +
			"output for -. If you have budgets (usage quotas), it includes their usage. Keep it private, because\n" +
			"it names your customers.\n\n" +
			"If all coordinators lose their disks, start new ones with empty data directories and\n" +
			"--restore FILE. The agents reconnect to them.\n\n" +
			"A FILE that ends in .gz is compressed. If FILE is a directory, a compressed backup with a\n" +
			"timestamp in its name is written into it.",
		Example: "  quoratectl cluster backup backup.json.gz\n  quoratectl cluster backup /backups --keep 48",
		RunE: func(c *cobra.Command, args []string) error {
			path := args[0]
			inFolder := path != "-" && isFolder(path)
			if c.Flags().Changed("keep") && (keep < 1 || !inFolder) {
				return cli.Fail(cli.Usage, errors.New("--keep requires a positive number and an existing directory"),
					"See "+c.CommandPath()+" --help.")
			}
			if err := t.load(); err != nil {
				return err
			}
			whole, err := t.fetchBackup(c.Context(), c.ErrOrStderr())
			if err != nil {
				return err
			}
			if inFolder {
				path = filepath.Join(path, time.Now().UTC().Format(datedName))
			}
			if err := whole.save(path, compress || strings.HasSuffix(path, ".gz"), c.OutOrStdout()); err != nil {
				return cli.Fail(cli.Usage, fmt.Errorf("write the backup: %w", err), "")
			}
			if keep > 0 {
				if err := removeOldBackups(path, keep); err != nil {
					return cli.Fail(cli.Usage, fmt.Errorf("remove old backups: %w", err), path+" was written.")
				}
			}
			return t.printBackup(c, path, whole)
		},
	}
	c.Flags().BoolVar(&compress, "gzip", false, "compress the backup regardless of the file name")
	c.Flags().IntVar(&keep, "keep", 0, "how many backups to keep if FILE is a directory (default: all)")
	return c
}

// save writes the backup to a path, or for "-" to stdout.
func (f *fetched) save(path string, compressed bool, stdout io.Writer) error {
	content, err := f.content(compressed)
	if err != nil {
		return err
	}
	if path == "-" {
		_, err := io.Copy(stdout, content)
		return err
	}
	return replaceFiles(file{path: path, stream: content, mode: 0o600})
}

func (t *tool) printBackup(c *cobra.Command, path string, whole *fetched) error {
	if about, err := os.Stat(path); path == "-" || err == nil && !about.Mode().IsRegular() {
		return nil // it can be standard output, and a backup has to be alone there
	}
	b := whole.head
	result := struct {
		File           string `json:"file"`
		Cluster        string `json:"cluster"`
		ConfigVersion  uint64 `json:"config_version"`
		ClusterVersion uint32 `json:"cluster_version"`
		Accounts       int    `json:"accounts"`
	}{path, b.Cluster, b.Config, uint32(b.Version.OrFirst()), whole.accounts}
	return t.print(c, result, func(w io.Writer) error {
		has := plural(len(b.Rules), "rule document") + ", " + plural(len(b.Regions), "region")
		if whole.accounts > 0 {
			has += ", " + plural(whole.accounts, "account")
		}
		_, err := fmt.Fprintf(w, "%s: %s\n", path, has)
		return err
	})
}

func oneFile(c *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return cli.Fail(cli.Usage, fmt.Errorf("expected one file name, got %s", plural(len(args), "argument")),
			"See "+c.CommandPath()+" --help.")
	}
	return nil
}
