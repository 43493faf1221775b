//go:build compat

package compat

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

const apiPort = "quorate-coordinator api_addr"

var apiRoute = regexp.MustCompile(`(?:get|post): (/[^\s,}]+)`)

// findRoutes starts the servers, and probes each HTTP port with every path found in the source. It returns lines like
// "quorate-agent http_addr POST /json".
func findRoutes(t *testing.T, released names) names {
	paths := literals(t, `^(?:[A-Z]+ )?(/[a-z0-9_/.]*)(?:\{\$\})?$`, "cmd", "coordinator", "regional")
	// The generated code of the HTTP API splits its paths into segments, so read them from its definition.
	for _, m := range apiRoute.FindAllSubmatch(must(os.ReadFile(root+"/proto/http.yaml"))(t), -1) {
		paths.add(string(m[1]))
	}
	for line := range released {
		paths.add(line[strings.Index(line, "/"):])
	}
	found := names{}
	for port, address := range startServers(t) {
		hasRoute := serves
		if port == apiPort {
			hasRoute = apiServes
		}
		for path := range paths {
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				if hasRoute(t, method, "http://"+address+path) {
					found.add(port, method, path)
				}
			}
		}
	}
	return found
}

func serves(t *testing.T, method, url string) bool {
	client := http.Client{Timeout: time.Minute, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	// Without this query, a profile takes 30 seconds.
	resp := must(client.Do(must(http.NewRequest(method, url+"?seconds=1", nil))(t)))(t)
	defer resp.Body.Close()
	must(io.Copy(io.Discard, resp.Body))(t)
	return resp.StatusCode != http.StatusNotFound && resp.StatusCode != http.StatusMethodNotAllowed
}

// apiServes inspects the response body, because a valid route also returns 404 for an unknown customer.
func apiServes(t *testing.T, method, url string) bool {
	request := must(http.NewRequest(method, url, nil))(t)
	request.Header.Set("Content-Type", "application/json") // otherwise any POST is rejected
	resp := must((&http.Client{Timeout: time.Minute}).Do(request))(t)
	defer resp.Body.Close()
	return !bytes.Contains(must(io.ReadAll(resp.Body))(t), []byte("/openapi.json has the routes"))
}

// startServers returns the address of each HTTP port, keyed by binary and setting.
func startServers(t *testing.T) map[string]string {
	dir := t.TempDir()
	document := filepath.Join(dir, "rules.yaml")
	if err := os.WriteFile(document, []byte("{domain: d, descriptors: [{key: k, rate_limit: {unit: second, requests_per_unit: 9}}]}"), 0o600); err != nil {
		t.Fatal(err)
	}
	raft := freeAddress(t)
	grpc := freeAddress(t)
	node := freeAddress(t)
	api := freeAddress(t)
	// The API port opens after the admin port, so waiting for it covers both.
	start(t, api, fmt.Sprintf("quorate-coordinator --node n1 --data-dir %s/n1 --initial-cluster n1=%s --raft-addr %[2]s --grpc-addr %s --admin-addr %s --api-addr %s",
		dir, raft, grpc, node, api))
	web := freeAddress(t)
	admin := freeAddress(t)
	start(t, admin, fmt.Sprintf("quorate-agent --region eu --coordinators %s --redis embedded --grpc-addr= --http-addr %s --admin-addr %s", grpc, web, admin))
	console := freeAddress(t)
	start(t, console, fmt.Sprintf("quorate-dev --port 0 --coordinator-port 0 --console-port %s %s", strings.TrimPrefix(console, "127.0.0.1:"), document))
	return map[string]string{
		"quorate-coordinator admin_addr": node, "quorate-agent http_addr": web, "quorate-agent admin_addr": admin, "quorate-dev console-port": console,
		apiPort: api,
	}
}

func freeAddress(t *testing.T) string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer l.Close()
	return l.Addr().String()
}

// start runs a command line until the test ends, and waits for it to listen on address.
func start(t *testing.T, address, line string) {
	var log bytes.Buffer
	c := command(t, line)
	c.Stderr = &log
	c.Env = []string{"TMPDIR=" + t.TempDir()}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		c.Wait()
	}()
	t.Cleanup(func() { <-exited })
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			return
		}
		select {
		case <-exited:
			t.Fatalf("%s has ended:\n%s", line, &log)
		case <-time.After(20 * time.Millisecond):
		}
	}
	t.Fatalf("%s does not listen at %s", line, address)
}
