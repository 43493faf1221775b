package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// diskSize is the size of a coordinator's own disk: many times what a short run writes, and small
// enough for any machine's memory.
const diskSize = 16 << 20

// filler is the file that fills a disk.
const filler = "filler"

// CanMount returns why no coordinator can have a disk of its own here, nil if it can.
func CanMount() error {
	dir, err := os.MkdirTemp("", "quorate-live-disk-")
	if err != nil {
		return fmt.Errorf("create a directory: %w", err)
	}
	err = mountDisk(dir, diskSize)
	if err == nil {
		err = unmount(dir)
	}
	return errors.Join(err, os.Remove(dir))
}

// buildDisk mounts a disk for a coordinator if the options say so.
func (w *World) buildDisk(c *Coordinator) error {
	if !slices.Contains(w.opts.SmallDisks, c.Name) {
		return nil
	}
	disk := filepath.Join(w.dir, "disk-"+c.Name)
	if err := os.MkdirAll(disk, 0o755); err != nil {
		return fmt.Errorf("create a mount point for the disk of %s: %w", c.Name, err)
	}
	// Tell the reaper first: this process may die right after the mount.
	if err := w.reaper.tell(mounted{Path: disk}); err != nil {
		return err
	}
	if err := mountDisk(disk, diskSize); err != nil {
		return errors.Join(fmt.Errorf("disk of %s: %w", c.Name, err), w.reaper.tell(mounted{disk, true}))
	}
	w.closers = append(w.closers, func() error {
		return errors.Join(unmount(disk), w.reaper.tell(mounted{disk, true}))
	})
	c.disk, c.dataDir = disk, filepath.Join(disk, "data")
	return nil
}

// FillDisk leaves no byte free on the coordinator's disk, so that every write that needs space
// fails. The node may end by itself. Died does not report that until FreeDisk has started it again.
func (c *Coordinator) FillDisk() error {
	if c.disk == "" {
		return fmt.Errorf("fill the disk of %s: %w: it has no dedicated disk", c.Name, ErrOptions)
	}
	c.process.mayEnd(true)
	f, err := os.OpenFile(filepath.Join(c.disk, filler), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("fill the disk of %s: %w", c.Name, err)
	}
	defer func() { _ = f.Close() }() // only the writes matter
	for size := 1 << 20; size > 0; {
		switch _, err := f.Write(make([]byte, size)); {
		case errors.Is(err, syscall.ENOSPC):
			size /= 16
		case err != nil:
			return fmt.Errorf("fill the disk of %s: %w", c.Name, err)
		}
	}
	return nil
}

// FreeDisk frees the space and starts the node again if it has ended, as its operator would.
func (c *Coordinator) FreeDisk() error {
	if err := c.emptyDisk(); err != nil {
		return fmt.Errorf("free the disk of %s: %w", c.Name, err)
	}
	defer c.process.mayEnd(false)
	if c.Running() {
		return nil
	}
	return c.Restart()
}

// emptyDisk removes the filler, if there is one.
func (c *Coordinator) emptyDisk() error {
	if c.disk == "" {
		return nil
	}
	if err := os.Remove(filepath.Join(c.disk, filler)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// LoseDisk kills the node and starts it with an empty data directory. It has no vote until Replace.
func (c *Coordinator) LoseDisk() error {
	c.Kill()
	if err := os.RemoveAll(c.dataDir); err != nil {
		return fmt.Errorf("lose the disk of %s: %w", c.Name, err)
	}
	return c.Restart()
}

// Replace admits a node that has lost its disk in the place of the member that it was, as an operator
// does. It returns an error if the node has taken part before.
func (w *World) Replace(ctx context.Context, c *Coordinator) error {
	status, err := w.awaitRaft(ctx, c)
	if err != nil {
		return err
	}
	if len(status.GetMembers()) > 0 {
		return fmt.Errorf("%s is a %s with an empty data directory", c.Name, status.GetRole())
	}
	var lost string
	err = w.await(ctx, "admit "+c.Name, func(ctx context.Context) error {
		leader, err := w.Leader(ctx)
		if err != nil {
			return err
		}
		status, err := leader.Status(ctx)
		for _, m := range status.GetMembers() {
			if m.GetNode() == c.Name && lost == "" {
				lost = m.GetId()
			}
		}
		if err == nil {
			_, err = leader.Admin().AddNode(ctx, &quoratev1.AddNodeRequest{Node: c.Name})
		}
		return err
	})
	if err != nil {
		return err
	}
	return w.await(ctx, "remove the lost "+c.Name, func(ctx context.Context) error {
		leader, err := w.Leader(ctx)
		if err != nil {
			return err
		}
		_, err = leader.Admin().RemoveNode(ctx, &quoratev1.RemoveNodeRequest{Member: lost})
		return err
	})
}

// awaitRaft returns the status of a node once its Raft runs. A starting node reports the members from its settings.
func (w *World) awaitRaft(ctx context.Context, c *Coordinator) (*quoratev1.NodeStatusResponse, error) {
	var status *quoratev1.NodeStatusResponse
	err := w.await(ctx, "the start of "+c.Name, func(ctx context.Context) (err error) {
		status, err = c.Status(ctx)
		if status.GetRole() == "starting" {
			return errors.New("it is still starting")
		}
		return err
	})
	return status, err
}
