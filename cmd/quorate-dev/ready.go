package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/cmd/internal/smallfile"
)

// ready is the content of the ready file. Scripts depend on the JSON names.
type ready struct {
	// Coordinator is the address for `quoratectl --endpoints`.
	Coordinator string `json:"coordinator"`
	// Console is the URL of the web page.
	Console string `json:"console"`
	// API is the URL of the HTTP API for billing systems.
	API string `json:"api"`
	// Regions has the regions by name.
	Regions map[string]readyRegion `json:"regions"`
}

type readyRegion struct {
	HTTP string `json:"http"` // a URL
	GRPC string `json:"grpc"` // host:port
}

// writeReady writes the ready file, if the user has named one. Readers never see a part of it.
func (s *session) writeReady() error {
	if s.readyFile == "" {
		return nil
	}
	content := ready{Coordinator: s.cluster.CoordinatorAddr, Console: s.console, API: s.cluster.APIURL, Regions: map[string]readyRegion{}}
	for _, r := range s.cluster.Regions {
		content.Regions[r.Name] = readyRegion{HTTP: r.URL, GRPC: r.GRPCAddr}
	}
	text, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return fmt.Errorf("write ready file: %w", err)
	}
	f, err := os.CreateTemp(filepath.Dir(s.readyFile), filepath.Base(s.readyFile)+".*")
	if err != nil {
		return fmt.Errorf("write ready file: %w", err)
	}
	_, err = f.Write(append(text, '\n'))
	err = errors.Join(err, f.Chmod(0o644), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), s.readyFile)
	}
	if err != nil {
		return fmt.Errorf("write ready file: %w", errors.Join(err, os.Remove(f.Name())))
	}
	return nil
}

// removeReady removes the ready file. It runs at the end, and also before the start, because a
// killed process leaves its file behind. It keeps the file of a quorate-dev that still runs, and
// refuses to remove a file with other content.
func removeReady(path string) error {
	if path == "" {
		return nil
	}
	text, err := smallfile.Read(path, smallfile.Settings)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("--ready-file: %w", err)
	}
	var old ready
	if json.Unmarshal(text, &old) != nil || old.Coordinator == "" {
		return fmt.Errorf("--ready-file: %s exists and is not a ready file; remove it or choose another path", path)
	}
	for _, r := range old.Regions {
		if conn, err := net.DialTimeout("tcp", r.GRPC, time.Second); err == nil {
			_ = conn.Close() // nothing was sent
			return nil
		}
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("--ready-file: %w", err)
	}
	return nil
}
