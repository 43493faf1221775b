package onecounter

import (
	"go/build"
	"path/filepath"
	"strings"
	"testing"
)

// A model that shares code with the product would share its bugs.
func TestModelsImportOnlyTheStandardLibrary(t *testing.T) {
	models, err := filepath.Glob("*model")
	if err != nil || len(models) == 0 {
		t.Fatalf("found no model: %v", err)
	}
	for _, dir := range models {
		model, err := build.ImportDir(dir, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range model.Imports {
			if host, _, _ := strings.Cut(path, "/"); strings.Contains(host, ".") {
				t.Errorf("%s imports %s", dir, path)
			}
		}
	}
}
