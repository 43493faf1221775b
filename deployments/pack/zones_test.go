package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestTheImageGetsZonesAndTheirVersion(t *testing.T) {
	folder := t.TempDir()
	if err := addZones(tree{}, folder); err == nil {
		t.Error("an empty folder is accepted")
	}
	if err := os.CopyFS(folder, fstest.MapFS{
		"Europe/London": {Data: []byte("TZif2")}, "Europe/__init__.py": {},
		"tzdata.zi": {Data: []byte("# version 2026f")},
	}); err != nil {
		t.Fatal(err)
	}
	files := tree{}
	want := []string{"usr/share/zoneinfo/Europe/London", "usr/share/zoneinfo/tzdata.zi"}
	if err := addZones(files, folder); err != nil || !slices.Equal(sorted(files), want) {
		t.Errorf("have %v, %v", sorted(files), err)
	}
}
