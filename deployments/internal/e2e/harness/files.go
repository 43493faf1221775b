package harness

import (
	"os"
	"path/filepath"
	"testing"
)

// root is the top of the repository. It is found before any test can change the working directory.
var root = findRoot()

func findRoot() string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	panic("system tests must run in a clone of the repository")
}

// RunIn runs a package's tests in a directory of the repository, so that they name its files as a user there would.
// TestMain calls it.
func RunIn(m *testing.M, dir string) {
	if err := os.Chdir(filepath.Join(root, dir)); err != nil {
		panic(err)
	}
	m.Run()
}

// testdata is the directory of that name beside the tests.
var testdata, _ = filepath.Abs("testdata") // findRoot panics if there is no working directory

// Testdata returns the absolute path of a file in the package's directory testdata.
func Testdata(name string) string { return filepath.Join(testdata, name) }

// Read returns the text of a file.
func Read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	Must(t, err)
	return string(text)
}

// Write writes a file below dir, with the directories that it needs.
func Write(t testing.TB, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	Must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	Must(t, os.WriteFile(path, []byte(text), 0o600))
}
