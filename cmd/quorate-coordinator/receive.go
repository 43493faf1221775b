package main

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/coordinator/backup"
)

func receiveCommand(o *options, s *settings.Settings) *cobra.Command {
	return &cobra.Command{
		Use: "receive", Short: "Read a backup from standard input, for a node that is waiting to restore", Args: cobra.NoArgs,
		Long: "Run this with the settings of a new node that has --restore FILE and --restore-wait. It\n" +
			"validates the backup, which may be compressed, and then saves it as FILE. Use it to copy a\n" +
			"backup into a container that has no shell. Send the same backup to all nodes.",
		Example: "  kubectl exec -i quorate-0 -- quorate-coordinator receive <backup.json.gz",
		RunE: func(c *cobra.Command, _ []string) error {
			const help = "See quorate-coordinator receive --help."
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, help)
			}
			log, err := logging.New(c.ErrOrStderr(), o.Log)
			if err != nil {
				return cli.Fail(cli.Usage, err, "")
			}
			if o.Restore == "" {
				return cli.Fail(cli.Usage, errors.New("`restore` is not set to a file"), help)
			}
			if o.startedBefore() {
				return cli.Fail(cli.No, fmt.Errorf("the node in %s has already started, and cannot accept a backup", o.DataDir),
					"To restore another backup, start over with empty data directories on all nodes.")
			}
			b, err := o.receive(c.InOrStdin(), log)
			if err != nil {
				return cli.Fail(cli.Usage, fmt.Errorf("receive the backup: %w", err), "Nothing was saved.")
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s: a backup of cluster %s with %d accounts\n",
				o.Restore, b.Cluster, len(b.Accounts))
			return err
		},
	}
}

// receive saves a backup as the restore file. It renames the file into place only once it is complete and valid.
func (o options) receive(in io.Reader, log *slog.Logger) (*backup.Backup, error) {
	temp, err := os.CreateTemp(filepath.Dir(o.Restore), ".receive-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(temp.Name())
	b, err := o.readBackup(io.TeeReader(in, temp), log)
	if err := errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return nil, err
	}
	return b, os.Rename(temp.Name(), o.Restore)
}
