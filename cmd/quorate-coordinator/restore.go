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
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/backup"
)

func (o options) startedBefore() bool { return coordinator.HasLog(o.DataDir) }

// awaitBackup waits for the restore file if the node is new and restore_wait is set. It returns false if ctx is done
// first.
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

// backup loads the restore file, or returns nil if none is set. An unreadable file is an error only on a new node.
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
		log.Warn("the data directory is not empty; if it contains a cluster, the backup in `restore` is ignored",
			slog.String("advice", "to restore it, start all coordinators with empty data directories; "+
				"otherwise remove the setting"))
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
	if info, err := f.Stat(); err == nil && info.Size() > int64(o.RestoreMaxMiB)<<20 {
		return nil, tooLarge(o.RestoreMaxMiB)
	}
	return o.readBackup(f, log)
}

// gzipMagic starts every gzip file, and cannot start a JSON document.
const gzipMagic = "\x1f\x8b"

// readBackup decodes and validates a backup, which may be compressed.
func (o options) readBackup(r io.Reader, log *slog.Logger) (*backup.Backup, error) {
	buffered := bufio.NewReader(r)
	text := &progressReader{in: buffered, maxMiB: o.RestoreMaxMiB, log: log, lastLog: time.Now()}
	if start, _ := buffered.Peek(len(gzipMagic)); string(start) == gzipMagic {
		var err error
		text.in, err = gzip.NewReader(buffered)
		if err != nil {
			return nil, fmt.Errorf("the gzip data is corrupt: %w. Use another copy", err)
		}
	}
	b, err := backup.Decode(text)
	if text.exceedsLimit() {
		return nil, tooLarge(o.RestoreMaxMiB)
	}
	return b, err
}

func tooLarge(maxMiB int) error {
	return fmt.Errorf("the file is too large: a backup must be at most %d MiB; check that it is the right file, "+
		"and if it is, raise --restore-max-mib", maxMiB)
}

// progressReader limits how much of a backup is read, and logs the progress of a large one.
type progressReader struct {
	in     io.Reader
	maxMiB int
	log    *slog.Logger
	read   int64
	// lastLog is when progress was last logged, or when reading started.
	lastLog time.Time
}

func (m *progressReader) exceedsLimit() bool { return m.read > int64(m.maxMiB)<<20 }

func (m *progressReader) Read(p []byte) (int, error) {
	if m.exceedsLimit() {
		return 0, tooLarge(m.maxMiB)
	}
	if time.Since(m.lastLog) > 5*time.Second {
		m.lastLog = time.Now()
		m.log.Info("reading the backup", "mib", m.read>>20)
	}
	n, err := m.in.Read(p)
	m.read += int64(n)
	return n, err
}
