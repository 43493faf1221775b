//go:build clients

package clients

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// project is a folder outside the checkout, in which one client is installed.
type project struct {
	dir   string
	serve func(program, port string) []string // the command that runs a program of the folder
}

// start runs a program and returns its URL, where it soon listens.
func (p project) start(t *testing.T, program string, variables ...string) string {
	t.Helper()
	addr := harness.Address(t)
	_, port, err := net.SplitHostPort(addr)
	must(t, err)
	harness.Launch(t, p.dir, append(variables, "PORT="+port), p.serve(program, port)...)
	must(t, harness.Retry(func() error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	}))
	return "http://" + addr
}

// tool returns a path in the folder of linters, compilers and downloaded packages.
func tool(t *testing.T, path string) string {
	t.Helper()
	dir := os.Getenv("CLIENT_TOOLS")
	if dir == "" {
		t.Fatal("run this by `make test-clients`, which installs the tools")
	}
	return filepath.Join(dir, path)
}

// installAll installs the clients side by side, and returns their projects by language. All other tests need it,
// so a -run that names one of them must also match "install".
func installAll(t *testing.T) map[string]*project {
	t.Helper()
	projects := map[string]*project{}
	installers := map[string]func(*testing.T, string) project{"python": installPython, "node": installNode, "go": installGo}
	var all sync.WaitGroup
	for language, install := range installers {
		p, dir := new(project), t.TempDir()
		projects[language] = p
		all.Go(func() { t.Run("install/"+language, func(t *testing.T) { *p = install(t, dir) }) })
	}
	if all.Wait(); t.Failed() {
		t.FailNow()
	}
	return projects
}

// installPython checks all Python of the clients and of the LiteLLM hook, and installs the wheel.
func installPython(t *testing.T, dir string) project {
	t.Helper()
	sources := []string{
		"--no-cache", "--config", "python/pyproject.toml", "python", "partner", "../litellm", "../internal/e2e",
	}
	harness.Run(t, ".", append([]string{tool(t, "python/bin/ruff"), "check"}, sources...)...)
	harness.Run(t, ".", append([]string{tool(t, "python/bin/ruff"), "format", "--diff"}, sources...)...)
	mypy := []string{tool(t, "python/bin/python"), "-m", "mypy", "--strict", "--cache-dir", tool(t, "python/mypy")}
	harness.Run(t, "python", append(mypy, "quorate")...)
	// LiteLLM is not installed here
	harness.Run(t, "../litellm", append(mypy, "--ignore-missing-imports", "--allow-subclassing-any", "quorate.py")...)

	pip := []string{tool(t, "python/bin/python"), "-m", "pip", "--disable-pip-version-check", "--no-cache-dir"}
	harness.Run(t, ".", append(pip, "wheel", "--no-deps", "--no-build-isolation",
		"--wheel-dir", filepath.Join(dir, "built"), "./python")...)
	harness.Run(t, dir, tool(t, "python/bin/python"), "-m", "venv", "--without-pip", "venv")
	harness.Run(t, dir, append(pip, "--python", "venv/bin/python", "install", "--no-compile", "--no-index",
		"--find-links", "built", "--find-links", tool(t, "python/wheels"), "quorate-client", "fastapi", "uvicorn",
		"httpx", "websockets")...)
	wantLicence(t, filepath.Join(dir, "venv/lib/*/site-packages/quorate_client-*/licenses/LICENSE"))
	copyTestdata(t, dir, "scenes.py")
	copyTestdata(t, dir, "ending.py")
	copyTestdata(t, dir, "sharing.py")
	copyTestdata(t, dir, "connections.py")
	copyTestdata(t, dir, "preloaded.py")
	copyTestdata(t, dir, "program.py")
	// the wheel brings its types
	harness.Run(t, dir, append(mypy, "--python-executable", "venv/bin/python", "program.py")...)
	return project{dir, func(program, port string) []string {
		return []string{"venv/bin/python", "-m", "uvicorn", "--no-access-log", "--timeout-keep-alive", "600", "--port", port, program + ":app"}
	}}
}

// installNode checks and packs a copy of the folder, and installs the archive.
func installNode(t *testing.T, dir string) project {
	t.Helper()
	source := copyOfNodeFolder(t)
	harness.Run(t, source, "npm", "run", "lint")
	harness.Run(t, source, "npm", "pack", "--pack-destination", dir)

	var manifest struct {
		Version                       string
		Dependencies, DevDependencies map[string]string
	}
	must(t, json.Unmarshal([]byte(harness.Read(t, "node/package.json")), &manifest))
	if len(manifest.Dependencies) > 0 {
		t.Errorf("the Node client depends on %v", manifest.Dependencies)
	}
	install := []string{"npm", "install", "--offline", "--cache", tool(t, "node/npm"), "--no-audit", "./quorate-client-" + manifest.Version + ".tgz"}
	for _, name := range []string{"express", "hono", "@types/express", "@types/node"} {
		install = append(install, name+"@"+manifest.DevDependencies[name])
	}
	harness.Write(t, dir, "package.json", `{"type": "module"}`)
	harness.Run(t, dir, install...)
	wantLicence(t, filepath.Join(dir, "node_modules/quorate-client/LICENSE"))
	copyTestdata(t, dir, "program.ts")
	copyTestdata(t, dir, "scenes.cts")
	copyTestdata(t, dir, "ending.ts")
	copyTestdata(t, dir, "connections.ts")
	harness.Run(t, dir, tool(t, "node/node_modules/.bin/tsc"), "--strict", "--skipLibCheck", "--module", "nodenext",
		"--types", "node", "program.ts", "scenes.cts", "ending.ts", "connections.ts")
	return project{dir, func(program, _ string) []string { return []string{"node", program + ".js"} }}
}

// copyOfNodeFolder returns the Node client as a checkout has it, with the compiler at hand.
func copyOfNodeFolder(t *testing.T) string {
	t.Helper()
	source := t.TempDir()
	harness.Run(t, "node", "cp", "-R", "src", "package.json", "tsconfig.json", "tsconfig.cjs.json", "README.md", "LICENSE",
		"eslint.config.js", source)
	must(t, os.Symlink(tool(t, "node/node_modules"), filepath.Join(source, "node_modules")))
	return source
}

// The README's commands run as they stand, with the oldest and the newest npm.
func TestNodeClientWorksWhenInstalledFromItsFolder(t *testing.T) {
	t.Parallel()
	_, steps, _ := strings.Cut(harness.Read(t, "node/README.md"), "```sh\n")
	steps, _, _ = strings.Cut(steps, "```")
	newest := tool(t, "npm-12/node_modules/.bin") + ":" + tool(t, "node-26/bin") + ":"
	for _, before := range []string{"", newest} {
		dir := t.TempDir()
		harness.Write(t, dir, "package.json", "{}")
		script := strings.ReplaceAll(steps, "../quorate/deployments/clients/node", copyOfNodeFolder(t))
		harness.Run(t, dir, "env", "PATH="+before+os.Getenv("PATH"), "npm_config_offline=true", "npm_config_audit=false",
			"npm_config_cache="+tool(t, "node/npm"), "sh", "-ec", script)
		const use = `new Client({url: "http://127.0.0.1:8080", domain: "shop", onFailure: "deny"})`
		harness.Run(t, dir, "node", "--eval", `const { Client } = require("quorate-client"); `+use)
		harness.Run(t, dir, "node", "--input-type=module", "--eval", `import { Client } from "quorate-client"; `+use)
	}
}

// wantLicence wants the one file that fits a pattern to be the project's licence.
func wantLicence(t *testing.T, pattern string) {
	t.Helper()
	found, err := filepath.Glob(pattern)
	must(t, err)
	if len(found) != 1 || harness.Read(t, found[0]) != harness.Read(t, "../../LICENSE") {
		t.Errorf("%s: have %q, want one copy of the project's LICENSE", pattern, found)
	}
}

// installGo gets the client as a module, from a folder that is laid out like a proxy. It builds the
// program of the tests, and the hello server of the manual.
func installGo(t *testing.T, dir string) project {
	t.Helper()
	const module, version = "github.com/quorate/quorate", "v0.1.0"
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	var files []string
	for _, folder := range []string{"regional/client", "regional/internal/webgate", "coordinator/rules/normal"} {
		found, err := filepath.Glob("../../" + folder + "/*.go")
		must(t, err)
		files = append(files, found...)
	}
	for _, file := range append(files, "../../go.mod") {
		f, err := w.Create(module + "@" + version + strings.TrimPrefix(file, "../.."))
		must(t, err)
		_, err = f.Write([]byte(harness.Read(t, file)))
		must(t, err)
	}
	must(t, w.Close())
	proxy := t.TempDir()
	for extension, text := range map[string]string{
		".zip": archive.String(), ".mod": harness.Read(t, "../../go.mod"),
		".info": `{"Version": "` + version + `"}`,
	} {
		harness.Write(t, proxy, module+"/@v/"+version+extension, text)
	}
	// `go get` reads the go.mod of the modules that ours requires. It must not keep this version in the real cache.
	settings, err := exec.Command("go", "env", "GOMODCACHE", "GOPROXY", "GOROOT").Output()
	must(t, err)
	here := strings.Split(string(settings), "\n")
	goTool := []string{
		"env", "GOPROXY=file://" + proxy + ",file://" + here[0] + "/cache/download," + here[1], "GOSUMDB=off",
		"GOMODCACHE=" + t.TempDir(), "GOFLAGS=-modcacherw " + os.Getenv("GOFLAGS"), here[2] + "/bin/go",
	}
	harness.Write(t, dir, "program/main.go", harness.Read(t, harness.Testdata("program.go")))
	harness.Write(t, dir, "hello/main.go", strings.Replace(helloServer, "MANUAL", manual(t, "go"), 1))
	harness.Run(t, dir, append(goTool, "mod", "init", "example.com/service")...)
	harness.Run(t, dir, append(goTool, "get", module+"/regional/client@"+version)...)
	harness.Run(t, dir, append(goTool, "build", "-o", "bin/", "./...")...)

	hello, err := os.Stat(filepath.Join(dir, "bin/hello"))
	must(t, err)
	if t.Logf("the hello server has %d bytes", hello.Size()); hello.Size() >= 10_000_000 {
		t.Error("want less than 10 MB")
	}
	return project{dir, func(program, _ string) []string { return []string{"bin/" + program} }}
}

const helloServer = `package main

import (
	"fmt"
	"log"
	"net/http"

	"github.com/quorate/quorate/regional/client"
)

func main() {
	var handler http.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "hello") })
	MANUAL
	log.Fatal(http.ListenAndServe("127.0.0.1:3000", handler))
}
`
