package rulefiles

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/fsnotify/fsnotify"
)

// quietTime is how long files must stay the same before they are used. Editors write a file in
// several steps.
const quietTime = 150 * time.Millisecond

// Watch returns a channel that receives when documents at the paths may have changed. It also
// receives once every poll, because changes behind a symbolic link or on a network volume make no
// events. Watch closes the channel after ctx has ended, as its last step.
func Watch(ctx context.Context, log *slog.Logger, poll time.Duration, paths ...string) <-chan struct{} {
	changed := make(chan struct{}, 1)
	w, err := fsnotify.NewWatcher()
	for i := 0; err == nil && i < len(paths); i++ {
		err = w.Add(directoryOf(paths[i]))
	}
	if err != nil {
		log.Warn("cannot watch the rule files; falling back to polling", slog.Any("paths", paths), slog.Any("error", err))
	}
	go func() { // until ctx ends
		defer close(changed)
		var events chan fsnotify.Event // nil without a watcher: it never receives
		var troubles chan error
		if w != nil {
			defer w.Close()
			events, troubles = w.Events, w.Errors
		}
		tick := time.NewTicker(poll)
		defer tick.Stop()
		var quiet <-chan time.Time // receives quietTime after the last event
		for {
			select {
			case <-ctx.Done():
				return
			case <-events:
				quiet = time.After(quietTime)
				continue
			case err := <-troubles:
				log.Warn("missed file system events for the rule files; the next poll will pick up the changes",
					slog.Any("paths", paths), slog.Any("error", err))
				continue
			case <-quiet:
				quiet = nil
			case <-tick.C:
			}
			select {
			case changed <- struct{}{}:
			default:
			}
		}
	}()
	return changed
}

// directoryOf returns the directory to watch for a path. For a file it is the directory of the
// file, because many editors replace the file by a new one.
func directoryOf(path string) string {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return path
	}
	return filepath.Dir(path)
}
