package redistest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The script of `make redis` runs with a PATH that has only the basic tools, and the stand-ins of each case.
func TestMakeRedisTriesEachSourceAndFailsWithoutOne(t *testing.T) {
	const (
		redis6 = "echo Redis server v=6.0.16"
		redis7 = "echo Redis server v=7.0.15"
		conda  = `mkdir -p "$5/bin"; cd "$5/bin"; printf '#!/bin/sh\n` + redis7 + `' >redis-server; chmod +x redis-server`
	)
	for name, tt := range map[string]struct {
		programs    map[string]string
		fails, gets bool
	}{
		"the machine has Redis": {programs: map[string]string{"redis-server": redis7, "micromamba": conda}},
		"its Redis is too old":  {programs: map[string]string{"redis-server": redis6, "micromamba": conda}, gets: true},
		"apt fails":             {programs: map[string]string{"apt-get": "exit 100", "micromamba": conda}, gets: true},
		"there is no source":    {programs: map[string]string{"redis-server": redis6}, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			script := exec.CommandContext(t.Context(), "../../../.ci/redis", dir)
			script.Env = []string{"PATH=" + pathWith(t, tt.programs)}
			out, err := script.CombinedOutput()
			asks := strings.Contains(string(out), "The tests need redis-server")
			if (err != nil) != tt.fails || asks != tt.fails {
				t.Errorf("have the error %v, and the output:\n%s", err, out)
			}
			if _, err := os.Stat(filepath.Join(dir, "bin", "redis-server")); (err == nil) != tt.gets {
				t.Errorf("a server in the directory: want %t, have the error %v", tt.gets, err)
			}
		})
	}
}

// pathWith returns a directory with the basic tools, and shell scripts by their names.
func pathWith(t *testing.T, scripts map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for _, tool := range []string{"awk", "chmod", "ln", "mkdir", "rm", "sed"} {
		path, err := exec.LookPath(tool)
		if err == nil {
			err = os.Symlink(path, filepath.Join(dir, tool))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range scripts {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
