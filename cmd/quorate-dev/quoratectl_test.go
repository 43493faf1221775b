package main

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// buildQuoratectl returns a directory with quoratectl. It outlives the test, so Go links again only after a change.
func buildQuoratectl(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../../bin/dev-test")
	if err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s", "-o", dir+"/", "../quoratectl")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build quoratectl: %v\n%s", err, out)
	}
	return dir
}
