package raftnode

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

func TestSnapshotsArePrivate(t *testing.T) {
	for _, existing := range []string{".", snapshotsDir} {
		dir := t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, existing), 0o755); err != nil {
			t.Fatal(err)
		}
		if _, err := openSnapshotFiles(Config{DataDir: dir, Logger: slog.New(slog.DiscardHandler)}); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(filepath.Join(dir, snapshotsDir))
		if err != nil {
			t.Fatal(err)
		}
		if have := info.Mode().Perm(); have != 0o700 {
			t.Errorf("%s existed: have mode %o, want 700", existing, have)
		}
	}
}
