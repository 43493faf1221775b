package main

import (
	"os"
	"path/filepath"
	"time"
)

// datedName is the name of a backup in a folder, as a layout of a time in UTC. The names sort by age.
const datedName = "quorate-20060102T150405Z.json.gz"

func isFolder(path string) bool {
	about, err := os.Stat(path)
	return err == nil && about.IsDir()
}

// removeOldBackups removes the oldest files with a datedName until keep are left, and no others. It spares the one that
// was just written, also if the clock is behind the names of the others.
func removeOldBackups(written string, keep int) error {
	folder, own := filepath.Split(written)
	files, err := os.ReadDir(filepath.Clean(folder))
	if err != nil {
		return err
	}
	var others []string
	for _, f := range files {
		_, err := time.Parse(datedName, f.Name())
		if err == nil && f.Type().IsRegular() && f.Name() != own {
			others = append(others, f.Name())
		}
	}
	for _, name := range others[:max(0, len(others)-(keep-1))] {
		if err := os.Remove(filepath.Join(folder, name)); err != nil {
			return err
		}
	}
	return nil
}
