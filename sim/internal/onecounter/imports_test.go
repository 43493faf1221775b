package onecounter

import (
	"go/build"
	"path/filepath"
	"strings"
	"testing"
)

// A model that shares code with the product would share its bugs. The book-keeper is a model, too, and so is
// the auditor of invoices.
func TestModelsImportOnlyTheStandardLibrary(t *testing.T) {
	models, err := filepath.Glob("*model")
	if err != nil || len(models) == 0 {
		t.Fatalf("found no model: %v", err)
	}
	for _, dir := range append(models, "../../check/bookkeeper", "../invoicecheck") {
		model, err := build.ImportDir(dir, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range model.Imports {
			host, _, _ := strings.Cut(path, "/")
			if strings.Contains(host, ".") && !strings.HasSuffix(path, "/sim/check/bookkeeper") {
				t.Errorf("%s imports %s", dir, path)
			}
		}
	}
}
