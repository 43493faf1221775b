package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/quota"
)

var discardLogger = slog.New(slog.DiscardHandler)

// compressedBackup returns a backup with one account, followed by white space.
func compressedBackup(t *testing.T, spaces int) []byte {
	t.Helper()
	b := backup.Backup{
		Format: backup.Format, Cluster: "lost", Config: 1, Version: quota.BudgetVersion, BookedAt: 9,
		Accounts: []backup.Account{{Key: "shop|user=ann", Used: 5, At: 2}},
	}
	text, err := b.Encode("test")
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, writeErr := w.Write(append(text, bytes.Repeat([]byte(" "), spaces)...))
	if err := errors.Join(err, writeErr, w.Close()); err != nil {
		t.Fatal(err)
	}
	return compressed.Bytes()
}

func send(ctx context.Context, o options, text []byte) (code int, output string) {
	var out bytes.Buffer
	c := command()
	c.SetIn(bytes.NewReader(text))
	args := []string{"receive", "--data-dir", o.DataDir, "--restore", o.Restore, "--restore-max-mib", "1"}
	return cli.Run(ctx, c, args, &out, &out), out.String()
}

func TestANewNodeWaitsUntilItHasReceivedAWholeBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := defaults()
		o.DataDir = t.TempDir()
		o.Restore = filepath.Join(o.DataDir, "restore")
		o.RestoreWait = true
		arrived := make(chan bool, 1)
		go func() { arrived <- o.awaitBackup(t.Context(), discardLogger) }()

		complete := compressedBackup(t, 0)
		for want, text := range map[string][]byte{
			"unexpected EOF":      complete[:len(complete)-4],
			"not a JSON object":   []byte("[]"),
			"Use a complete file": nil,
			"at most 1 MiB":       compressedBackup(t, 2<<20),
		} {
			code, output := send(t.Context(), o, text)
			left, _ := os.ReadDir(o.DataDir)
			if code != cli.Usage || !strings.Contains(output, want) || len(left) > 0 {
				t.Errorf("want %q, have exit code %d and the files %v: %s", want, code, left, output)
			}
		}
		synctest.Wait()
		if len(arrived) > 0 {
			t.Fatal("the node does not wait")
		}

		if code, output := send(t.Context(), o, complete); code != cli.OK || !<-arrived {
			t.Fatalf("have exit code %d: %s", code, output)
		}
		if b, err := o.backup(discardLogger); err != nil || b.Accounts[0].Used != 5 {
			t.Errorf("have %+v, %v", b, err)
		}
	})
}

func TestANodeThatHasStartedNeitherWaitsNorReceives(t *testing.T) {
	o := defaults()
	o.DataDir = t.TempDir()
	o.Restore = filepath.Join(o.DataDir, "restore")
	o.RestoreWait = true
	if err := os.WriteFile(filepath.Join(o.DataDir, "raft.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if !o.awaitBackup(canceled, discardLogger) {
		t.Error("it waits")
	}
	if code, output := send(t.Context(), o, compressedBackup(t, 0)); code != cli.No {
		t.Errorf("have exit code %d: %s", code, output)
	}
}
