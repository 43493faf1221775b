package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestReplaceFiles(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	read := func(name string) string {
		text, err := os.ReadFile(at(name))
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	if err := replaceFiles(file{at("ca.key"), []byte("old"), 0o600, nil},
		file{at("ca.crt"), []byte("old"), 0o644, nil}); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(at("ca.crt"), at("link")); err != nil {
		t.Fatal(err)
	}
	if err := replaceFiles(file{at("link"), []byte("new"), 0o644, nil}); err != nil || read("ca.crt") != "new" {
		t.Errorf("a link: have %q, %v", read("ca.crt"), err)
	}

	// The second file cannot be written, so the first one stays.
	if err := replaceFiles(file{at("ca.key"), []byte("new"), 0o600, nil},
		file{at("nowhere/ca.crt"), []byte("new"), 0o644, nil}); err == nil || read("ca.key") != "old" {
		t.Errorf("one of two: have %q, %v", read("ca.key"), err)
	}

	if err := syscall.Mkfifo(at("pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := make(chan string)
	go func() { got <- read("pipe") }()
	if err := replaceFiles(file{at("pipe"), []byte("backup"), 0o600, nil}); err != nil {
		t.Fatal(err)
	}
	if have := <-got; have != "backup" {
		t.Errorf("a pipe: have %q", have)
	}
	if left, _ := filepath.Glob(at(".new-*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
