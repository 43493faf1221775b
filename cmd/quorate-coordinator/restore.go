package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/raftnode"
)

func (o options) startedBefore() bool {
	_, err := os.Stat(filepath.Join(o.DataDir, raftnode.LogFile))
	return err == nil
}

// awaitBackup waits for the file in the setting restore, if a new node is to do so. It returns false if ctx ends first.
func (o options) awaitBackup(ctx context.Context, log *slog.Logger) bool {
	missing := func() bool {
		_, err := os.Stat(o.Restore)
		return errors.Is(err, fs.ErrNotExist)
	}
	if !o.RestoreWait || o.Restore == "" || o.startedBefore() || !missing() {
		return true
	}
	log.Info("waiting for the backup: send it to `quorate-coordinator receive`", "file", o.Restore)
	for missing() {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(200 * time.Millisecond):
		}
	}
	return true
}

// backup returns the backup in the setting restore, and nil without one. Only a new node must be able to read it.
func (o options) backup(log *slog.Logger) (*backup.Backup, error) {
	if o.Restore == "" {
		if o.RestoreWait {
			return nil, errors.New("restore-wait: set `restore` to the file to wait for")
		}
		return nil, nil
	}
	b, err := o.openBackup(log)
	switch {
	case o.startedBefore() && err == nil:
		log.Info("the data directory is not empty; if it contains a cluster, the backup in `restore` is ignored")
	case o.startedBefore():
		log.Warn("the backup in `restore` cannot be read; remove the setting unless this is a new cluster",
			slog.Any("error", err))
	case err != nil:
		return nil, fmt.Errorf("restore %s: %w", o.Restore, err)
	}
	return b, nil
}

func (o options) openBackup(log *slog.Logger) (*backup.Backup, error) {
	f, err := os.Open(o.Restore)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if about, err := f.Stat(); err == nil && about.Size() > int64(o.RestoreMaxMiB)<<20 {
		return nil, tooLarge(o.RestoreMaxMiB)
	}
	return o.readBackup(f, log)
}

// gzipMagic begins every file of gzip, and no JSON.
const gzipMagic = "\x1f\x8b"

// readBackup reads and checks a backup, which may be compressed.
func (o options) readBackup(r io.Reader, log *slog.Logger) (*backup.Backup, error) {
	buffered := bufio.NewReader(r)
	text := &meter{in: buffered, mostMiB: o.RestoreMaxMiB, log: log, told: time.Now()}
	if start, _ := buffered.Peek(len(gzipMagic)); string(start) == gzipMagic {
		var err error
		text.in, err = gzip.NewReader(buffered)
		if err != nil {
			return nil, fmt.Errorf("the gzip data is corrupt: %w. Use another copy", err)
		}
	}
	b, err := backup.Decode(text)
	if text.isOver() {
		return nil, tooLarge(o.RestoreMaxMiB)
	}
	return b, err
}

func tooLarge(mostMiB int) error {
	return fmt.Errorf("the file is too large: a backup must be at most %d MiB; check that it is the right file, "+
		"and if it is, raise --restore-max-mib", mostMiB)
}

// meter bounds how much of a backup is read, and logs the progress of a large one.
type meter struct {
	in      io.Reader
	mostMiB int
	log     *slog.Logger
	read    int64
	// told is when reading began, or the last line was logged.
	told time.Time
}

func (m *meter) isOver() bool { return m.read > int64(m.mostMiB)<<20 }

func (m *meter) Read(p []byte) (int, error) {
	if m.isOver() {
		return 0, tooLarge(m.mostMiB)
	}
	if time.Since(m.told) > 5*time.Second {
		m.told = time.Now()
		m.log.Info("reading the backup", "mib", m.read>>20)
	}
	n, err := m.in.Read(p)
	m.read += int64(n)
	return n, err
}
