// Package revokedfile keeps a revocation list in sync with the file named by the revoked_file setting.
package revokedfile

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/coordinator/identity"
)

const pollInterval = time.Second

// Watch loads a file, and polls it until ctx is done. Only the first read must succeed. For an empty path it returns
// nil, which revokes nothing.
func Watch(ctx context.Context, path string, log *slog.Logger) (*identity.Revocations, error) {
	if path == "" {
		return nil, nil
	}
	w := watcher{path: path, log: log.With("file", path), list: new(identity.Revocations)}
	if err := w.load(w.read()); err != nil {
		return nil, fmt.Errorf("revoked_file %s: %w", path, err)
	}
	go w.run(ctx)
	return w.list, nil
}

type watcher struct {
	path   string
	log    *slog.Logger
	list   *identity.Revocations
	loaded readResult
}

// readResult is the file's content, or the error from reading it.
type readResult struct {
	text string
	err  error
}

func (r readResult) equal(other readResult) bool {
	return r.text == other.text && fmt.Sprint(r.err) == fmt.Sprint(other.err)
}

// run loads a change only after two polls agree, because a file is briefly empty while it is being rewritten.
func (w *watcher) run(ctx context.Context) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	previous := w.loaded
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		latest := w.read()
		isStable := latest.equal(previous)
		previous = latest
		if !isStable || latest.equal(w.loaded) {
			continue
		}
		if err := w.load(latest); err != nil {
			w.log.Warn("revoked_file is unreadable or invalid; all earlier revocations stay in effect", "err", err)
		}
	}
}

func (w *watcher) read() readResult {
	text, err := smallfile.ReadText(w.path, smallfile.PEM)
	return readResult{text, err}
}

func (w *watcher) load(r readResult) error {
	w.loaded = r
	before := w.list.Entries()
	if err := w.list.Load(func() (string, error) { return r.text, r.err }); err != nil {
		return err
	}
	after := w.list.Entries()
	for _, entry := range before {
		if _, isListed := slices.BinarySearch(after, entry); !isListed {
			w.log.Warn("an entry has vanished from revoked_file, and is no longer revoked", "entry", entry)
		}
	}
	for _, s := range w.list.Suspects() {
		w.log.Warn("a line of revoked_file looks like a mistake", "line", s.Line, "reason", s.Reason)
	}
	entries, digest, _ := w.list.Status()
	w.log.Info("revocation list loaded", "entries", entries, "digest", digest)
	return nil
}
