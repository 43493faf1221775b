package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// unreleased is how the charts in the repository say which version they have.
const unreleased = "version: 0.0.0   # a release sets both\nappVersion: latest\n"

// chart returns a Helm chart, whose images are those of this release.
func (r release) chart(name string) ([]byte, error) {
	files := tree{}
	root := os.DirFS("deployments/helm/" + name)
	err := fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(root, path)
		files[filepath.Join("quorate-"+name, path)] = entry{text: text}
		return err
	})
	if err != nil {
		return nil, err
	}
	number := strings.TrimPrefix(r.version, "v")
	about := "quorate-" + name + "/Chart.yaml"
	text := files[about].text
	if !bytes.Contains(text, []byte(unreleased)) {
		return nil, fmt.Errorf("%s does not contain %q", about, unreleased)
	}
	files[about] = entry{text: []byte(strings.Replace(string(text), unreleased, fmt.Sprintf("version: %s\nappVersion: %s\n", number, r.version), 1))}
	return r.gzip(files)
}
