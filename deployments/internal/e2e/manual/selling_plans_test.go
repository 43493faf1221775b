//go:build clients

package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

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
	p, dir := billingPages(t, "selling")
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
