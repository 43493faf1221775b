package main

import (
	"os"
	"path/filepath"
	"time"
)

// datedName is the time layout (in UTC) for the names of backups in a directory. The names sort chronologically.
const datedName = "quorate-20060102T150405Z.json.gz"

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// removeOldBackups deletes the oldest files that match datedName until keep are left. It never deletes the file just
// written, even if clock skew makes it look older than the others.
func removeOldBackups(written string, keep int) error {
	dir, newest := filepath.Split(written)
	files, err := os.ReadDir(filepath.Clean(dir))
	if err != nil {
		return err
	}
	var others []string
	for _, f := range files {
		_, err := time.Parse(datedName, f.Name())
		if err == nil && f.Type().IsRegular() && f.Name() != newest {
			others = append(others, f.Name())
		}
	}
	for _, name := range others[:max(0, len(others)-(keep-1))] {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
