//go:build clients

package clients

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const token = "the-token-of-these-tests"

// startRegions starts a coordinator, and an agent with a Redis in each of two regions. It returns the URLs of the
// agents, and of the billing API.
func startRegions(t *testing.T, documents ...string) (us, eu, api string) {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "token", token)
	for i, document := range documents {
		write(t, dir, fmt.Sprintf("rules/%d.yaml", i), document)
	}
	raft, coordinator := address(t), address(t)
	api = address(t)
	launch(t, dir, nil, binary(t, "quorate-coordinator"), "--node", "n1", "--data-dir", "data",
		"--initial-cluster", "n1="+raft, "--rules", "rules", "--regions", "eu=1,us=1",
		"--raft-addr", raft, "--grpc-addr", coordinator,
		"--admin-addr", address(t), "--raft-stall", "1m", "--api-addr", api)
	agent := func(region string) string {
		addr := address(t)
		launch(t, dir, nil, binary(t, "quorate-agent"), "--region", region, "--coordinators", coordinator,
			"--redis", redistest.Run(t).URL(), "--http-addr", addr, "--grpc-addr", "", "--admin-addr", "",
			"--client-token-file", "token", "--redis-timeout", "10s")
		return "http://" + addr
	}
	us, eu = agent("us"), agent("eu")
	awaitReady(t, us)
	awaitReady(t, eu)
	return us, eu, "http://" + api
}

// run runs a command in a folder to its end.
func run(t *testing.T, dir string, command ...string) {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(command, " "), err, out)
	}
}

// launch runs a command in a folder until the test ends. It gets none of this machine's variables.
func launch(t *testing.T, dir string, variables []string, command ...string) *exec.Cmd {
	t.Helper()
	var log strings.Builder
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, append([]string{"HOME=" + dir}, variables...), &log, &log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that its workers end with it
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s ends with:\n%s", command[0], log.String()[max(0, log.Len()-2000):])
		}
	})
	return cmd
}

// address returns a loopback address that is reserved until the test ends.
func address(t *testing.T) string {
	t.Helper()
	port, err := redistest.HoldPort()
	must(t, err)
	t.Cleanup(port.Release)
	return port.Addr()
}

// eventually tries until it succeeds, for longer than a busy machine needs.
func eventually(t *testing.T, try func() error) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(deadline) {
			must(t, err)
			return
		}
	}
}

func awaitReady(t *testing.T, agent string) {
	t.Helper()
	eventually(t, func() error {
		resp, err := http.Get(agent + "/readyz")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("%s is not ready: %s", agent, resp.Status)
		}
		return nil
	})
}

type response struct {
	status int
	header http.Header
	body   string
}

// get asks with header fields, each a name and a value.
func get(t *testing.T, url string, fields ...string) response {
	t.Helper()
	return send(t, http.MethodGet, url, fields...)
}

func send(t *testing.T, method, url string, fields ...string) response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	must(t, err)
	for i := 0; i < len(fields); i += 2 {
		req.Header.Set(fields[i], fields[i+1])
	}
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusSwitchingProtocols {
		return response{status: resp.StatusCode, header: resp.Header}
	}
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return response{resp.StatusCode, resp.Header, string(body)}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(text), 0o600))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
