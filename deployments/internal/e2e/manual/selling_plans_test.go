//go:build clients

package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// fileName finds the first line of a block that the reader saves under this name.
var fileName = regexp.MustCompile(`^(?:#|--) ([\w-]+\.(?:py|sh|sql))\n`)

// saveFiles writes the programs of a page into a folder.
func saveFiles(t *testing.T, dir string, p page) {
	t.Helper()
	for _, b := range p.blocks() {
		if name := fileName.FindStringSubmatch(b.Text); name != nil {
			if err := os.WriteFile(filepath.Join(dir, name[1]), []byte(b.Text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// edited replaces a text that a page must have.
func (p page) edited(t *testing.T, old, replacement string) page {
	t.Helper()
	if !strings.Contains(p.text, old) {
		t.Fatalf("%s lacks %q", p.path, old)
	}
	return page{p.path, strings.ReplaceAll(p.text, old, replacement)}
}

// walkThrough returns "Selling plans" with waits for a busy machine, and a folder with the binaries.
func walkThrough(t *testing.T) (p page, dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")); err != nil {
		t.Fatal(err)
	}
	p = readPage(t, "../docs/selling.md")
	p = p.edited(t, "bin/quorate-dev plans.yaml\n", strings.Replace(development, "shop.yaml", "plans.yaml", 1))
	return p.edited(t, "algorithm: fixed_window", "algorithm: fixed_window, cold_start_wait: 5s"), dir
}

// The page runs as a quick start does. Python's packages are those of `make test-selling`, and are not installed again.
func TestSellingPlansDoesWhatItShows(t *testing.T) {
	t.Parallel()
	tools := os.Getenv("CLIENT_TOOLS")
	if tools == "" {
		t.Fatal("run this by `make test-selling`, which installs the tools")
	}
	client, err := filepath.Abs("clients/python")
	if err != nil {
		t.Fatal(err)
	}
	p, dir := walkThrough(t)
	saveFiles(t, dir, p)
	checkPython(t, filepath.Join(tools, "python"), client, filepath.Join(dir, "app.py"))

	const install = "python3 -m venv venv && venv/bin/pip install fastapi uvicorn ./deployments/clients/python"
	p = p.edited(t, install, `ln -s "$CLIENT_TOOLS/python" venv
export PYTHONPATH='`+client+`' '`+harness.PythonCache+`'
sed -i.page 's|http://localhost:[0-9]*|http://localhost:8080|; s|domain="api",|& timeout=60,|' app.py`)
	const followed = `until curl -si 'localhost:8080/v1/check?domain=api&requests=pro&org=acme' | grep -q 'q=5000;'`
	p = p.edited(t, "$ sleep 2;", "$ "+followed+"; do sleep 0.1; done;")
	play(t, dir, p, 300)
}

// checkPython lints a program of a page, and checks its types against the client.
func checkPython(t *testing.T, venv, client, file string) {
	t.Helper()
	config := filepath.Join(client, "pyproject.toml")
	for _, command := range [][]string{
		{"ruff", "check", "--no-cache", "--config", config, "--config", `lint.isort.known-third-party = ["quorate"]`},
		{"ruff", "format", "--no-cache", "--config", config, "--diff"},
		{"mypy", "--strict", "--cache-dir", filepath.Join(venv, "mypy-selling")},
	} {
		arguments := append(append([]string{"-m"}, command...), file)
		cmd := exec.CommandContext(t.Context(), filepath.Join(venv, "bin/python"), arguments...)
		cmd.Dir = client
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", command[0], err, out)
		}
	}
}
