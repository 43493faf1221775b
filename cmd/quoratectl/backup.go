package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func (t *tool) clusterBackup() *cobra.Command {
	return &cobra.Command{
		Use: "backup FILE", Short: "Save what a new cluster needs to replace a lost one", Args: oneFile,
		Long: "Writes the rules, the temporary limits and the regions to FILE, or with - to standard output. If all coordinators are lost with their disks,\n" +
			"start new ones with empty data directories and --restore FILE. The agents go on with them.\n\n" +
			"From cluster version 3 on it has what customers have used of limits by the day or longer, and so their keys. It has the\n" +
			"cluster's version, and a checksum.",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			answer, err := t.fetchBackup(c.Context())
			if err != nil {
				return err
			}
			b, text, err := assemble(answer)
			if err != nil {
				return cli.Fail(cli.Unavailable, fmt.Errorf("the coordinator's answer: %w", err), "Use a quoratectl of the coordinators' version.")
			}
			if args[0] == "-" {
				if _, err := c.OutOrStdout().Write(text); err != nil {
					return cli.Fail(cli.Usage, fmt.Errorf("write the backup: %w", err), "")
				}
				return nil
			}
			if err := replaceFiles(file{args[0], text, 0o600}); err != nil {
				return cli.Fail(cli.Usage, fmt.Errorf("write the backup: %w", err), "")
			}
			if about, err := os.Stat(args[0]); err == nil && !about.Mode().IsRegular() {
				return nil // it can be standard output, and a backup has to be alone there
			}
			result := struct {
				File           string `json:"file"`
				Cluster        string `json:"cluster"`
				ConfigVersion  uint64 `json:"config_version"`
				ClusterVersion uint32 `json:"cluster_version"`
				Accounts       int    `json:"accounts"`
			}{args[0], b.Cluster, b.Config, uint32(b.Version.OrFirst()), len(b.Accounts)}
			return t.print(c, result, func(w io.Writer) error {
				has := plural(len(b.Rules), "rule document") + ", " + plural(len(b.Regions), "region")
				if len(b.Accounts) > 0 {
					has += ", " + plural(len(b.Accounts), "account")
				}
				_, err := fmt.Fprintf(w, "%s: %s\n", args[0], has)
				return err
			})
		},
	}
}

func oneFile(c *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return cli.Fail(cli.Usage, fmt.Errorf("want the name of one file, have %s", plural(len(args), "argument")),
			"See "+c.CommandPath()+" --help.")
	}
	return nil
}
