package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"
)

// dpkg needs the folders, and each before what is in it.
func TestArchivesHaveTheirFolders(t *testing.T) {
	text, err := release{}.tar(tree{"usr/bin/b": {text: []byte("b")}, "usr/a": {text: []byte("a")}, "tmp": {mode: 0o1777}})
	if err != nil {
		t.Fatal(err)
	}
	var have []string
	for r := tar.NewReader(bytes.NewReader(text)); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		have = append(have, h.Name)
	}
	if want := []string{"tmp/", "usr/", "usr/a", "usr/bin/", "usr/bin/b"}; !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
}
