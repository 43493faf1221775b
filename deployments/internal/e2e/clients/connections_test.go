//go:build clients

package clients

import (
	"bufio"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// testLostConnections has the rows for Python and Node of the table in coordinator/transport/keepalive. They run at
// once, because they only wait.
func testLostConnections(t *testing.T, python, node *project, agent string) {
	var rows sync.WaitGroup
	row := func(name string, p *project, command ...string) {
		rows.Go(func() { t.Run(name, func(t *testing.T) { loseConnections(t, p, agent, command) }) })
	}
	row("python-sync", python, "venv/bin/python", "connections.py", "sync")
	row("python-async", python, "venv/bin/python", "connections.py", "async")
	row("node", node, "node", "connections.js")
	newestNode := tool(t, "node-26/bin/node")
	row("newest-node", node, newestNode, "connections.js")
	for name, program := range map[string]string{"node-behind-proxy": "node", "newest-node-behind-proxy": newestNode} {
		rows.Go(func() { t.Run(name, func(t *testing.T) { loseBusyConnections(t, node, agent, program) }) })
	}
	rows.Wait()
}

// startChecker runs a program like connections.ts until the test ends. The result makes it idle for some seconds and
// then check, and returns how many checks have failed.
func startChecker(t *testing.T, p *project, variables []string, command ...string) func(idleSeconds int) string {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), variables...)
	cmd.Stderr = os.Stderr
	input, err := cmd.StdinPipe()
	must(t, err)
	output, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		must(t, input.Close())
		must(t, cmd.Wait())
	})
	lines := bufio.NewScanner(output)
	return func(idleSeconds int) string {
		t.Helper()
		_, err := fmt.Fprintln(input, idleSeconds)
		must(t, err)
		lines.Scan()
		return lines.Text()
	}
}

// loseBusyConnections drops the connections to a TLS proxy that offers HTTP/2, while they are in use.
func loseBusyConnections(t *testing.T, p *project, agent, node string) {
	target, err := url.Parse(agent)
	must(t, err)
	proxy := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(target))
	proxy.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	proxy.EnableHTTP2 = true
	proxy.StartTLS()
	t.Cleanup(proxy.Close)
	dir := t.TempDir()
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})
	harness.Write(t, dir, "ca.crt", string(certificate))
	link := harness.Link(t, proxy.Listener.Addr().String(), 0)
	trust := []string{"NODE_EXTRA_CA_CERTS=" + filepath.Join(dir, "ca.crt")}
	failures := startChecker(t, p, trust, node, "connections.js", "https://"+link.Addr())

	if have := failures(0); have != "0" {
		t.Fatalf("at first: %q checks have failed", have)
	}
	must(t, link.DropPackets())
	failures(0) // each connection costs one timeout
	if have := failures(0); have != "0" {
		t.Errorf("after the timeouts: %q checks have failed", have)
	}
}

func loseConnections(t *testing.T, p *project, agent string, command []string) {
	link := harness.Link(t, strings.TrimPrefix(agent, "http://"), 0)
	failures := startChecker(t, p, nil, append(command, "http://"+link.Addr())...)
	check := func(when string, idleSeconds int) {
		t.Helper()
		if have := failures(idleSeconds); have != "0" {
			t.Errorf("%s: %q checks have failed", when, have)
		}
	}

	check("at first", 0)
	check("on open connections", 0)
	link.HangUp()
	check("after a close", 0)
	if link.Connections() == 0 {
		t.Error("no connection is kept open")
	}
	must(t, link.DropPackets())
	check("after a drop", 17)
}
