package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"regexp"
	"testing"
)

func TestArchiveHasWhatItsReadmeNames(t *testing.T) {
	t.Chdir("../..")
	packed, err := release{}.archive("q", platform{binaries: map[string][]byte{"quoratectl": []byte("binary")}})
	if err != nil {
		t.Fatal(err)
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for r := tar.NewReader(unpacked); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if files[h.Name], err = io.ReadAll(r); err != nil {
			t.Fatal(err)
		}
	}
	named := regexp.MustCompile(`[\w/-]+\.(?:yaml|acl)`).FindAllString(string(files["q/README.txt"]), -1)
	if len(named) == 0 {
		t.Error("the archive has no README that names its settings")
	}
	for _, name := range append(named, "LICENSE", "quoratectl") {
		if len(files["q/"+name]) == 0 {
			t.Errorf("the archive has no %s", name)
		}
	}
}
