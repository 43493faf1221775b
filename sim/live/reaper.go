package live

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"os/signal"
	"slices"
	"syscall"
)

// The reaper is the first process of a World. All others join its process group. It waits until its
// standard input closes, because its parent has ended. Then it kills the group, including itself
// and all suspended nodes and servers, which could not end by themselves.

// mounted tells the reaper of a file system that must not outlive the World.
type mounted struct {
	Path string
	Gone bool // it has been unmounted
}

// reap waits for the parent's end. It returns only on an error.
func reap(in io.Reader, log *slog.Logger) error {
	// The kernel sends SIGHUP to a group if its last parent has died and one of its processes is
	// suspended.
	signal.Ignore(syscall.SIGHUP)
	mounts := map[string]bool{}
	for d := json.NewDecoder(in); ; {
		var m mounted
		if d.Decode(&m) != nil {
			break // any error means that the parent is gone
		}
		mounts[m.Path] = true
		if m.Gone {
			delete(mounts, m.Path)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(mounts)) {
		if err := unmount(path); err != nil {
			log.Error("unmount a disk of a node", "err", err)
		}
	}
	if own, group := os.Getpid(), syscall.Getpgrp(); own != group {
		return fmt.Errorf("process %d is not the leader of process group %d; refusing to kill the group", own, group)
	}
	if err := syscall.Kill(0, syscall.SIGKILL); err != nil {
		return fmt.Errorf("kill the process group: %w", err)
	}
	return nil
}

// startReaper starts the reaper and its process group.
func (w *World) startReaper() error {
	w.reaper = &process{role: roleReaper, name: "reaper", spec: struct{}{}, log: w.logPath("reaper")}
	if err := w.reaper.start(); err != nil {
		return err
	}
	w.closers = append(w.closers, func() error { w.reaper.kill(); return nil })
	return nil
}

// group returns the process group of everything that the World starts.
func (w *World) group() int { return w.reaper.cmd.Process.Pid }
