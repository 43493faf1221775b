//go:build gateways

package gateways

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// sample is a gateway with its files. They have the ports 8080 and 8081 for the agent, 9000 for the
// application, and 10080 to listen on.
type sample struct {
	name    string
	files   []string
	command string   // empty if docs/gateways.md has it
	more    string   // arguments, so that several gateways can run
	edit    []string // of the files, pairs of old and new text
}

// checkTimeout returns the line of an Envoy sample that bounds a check. Its indent tells it from a health check's.
func checkTimeout(value string) string { return strings.Repeat(" ", 22) + "timeout: " + value }

var samples = []sample{
	{
		name: "envoy", files: []string{"envoy/envoy.yaml"},
		more: "--concurrency 1 --disable-hot-restart -l warning",
		edit: []string{checkTimeout("1s"), checkTimeout("30s"), "timeout: 1s", "timeout: 30s", "0.25s", "30s"},
	},
	{ // K86: nginx turns a 429 of auth_request into a 500, and the sample turns it back
		name: "nginx", files: []string{"nginx/nginx.conf"},
		more: "-p . -e stderr -g 'daemon off; master_process off; pid nginx.pid;'",
		// Debian's build keeps bodies and logs in directories of root.
		edit: []string{"proxy_read_timeout 1s", "proxy_read_timeout 30s", "http {", "http {\n  access_log off;\n  client_body_temp_path body;\n" +
			"  proxy_temp_path proxy;\n  fastcgi_temp_path fastcgi;\n  uwsgi_temp_path uwsgi;\n  scgi_temp_path scgi;\n"},
	},
	{
		name: "caddy", files: []string{"caddy/Caddyfile"},
		edit: []string{":10080 {", "{\n\tadmin off\n}\n:10080 {", "_timeout 1s", "_timeout 30s", "300ms", "30s"},
	},
	{
		name: "traefik", files: []string{"traefik/quorate.yaml"},
		more: "--global.checknewversion=false --global.sendanonymoususage=false",
	},
	{
		name: "haproxy", files: []string{"haproxy/haproxy.cfg", "haproxy/quorate.lua"},
		more: "-db",
		edit: []string{"timeout = 3000", "timeout = 60000", "server 1s", "server 30s", "check 1s", "check 30s"},
	},
}

// start runs the gateway before the application and returns its URL when it answers.
func (s sample) start(t *testing.T, agent, grpc, application string) string {
	t.Helper()
	url := s.run(t, agent, grpc, application)
	answers(t, s.name, url)
	return url
}

// run starts the gateway before the application and returns its URL. On a busy machine an answer of the
// agent may come after the timeout of the sample, so the edits make it longer.
func (s sample) run(t *testing.T, agent, grpc, application string) string {
	t.Helper()
	url, _ := s.launch(t, agent, grpc, application)
	return url
}

// launch is run, and also returns the process.
func (s sample) launch(t *testing.T, agent, grpc, application string) (string, *harness.Process) {
	t.Helper()
	if _, err := exec.LookPath(s.name); err != nil {
		t.Fatalf("run this by `make test-gateways`, which installs %s: %v", s.name, err)
	}
	dir, listen := t.TempDir(), harness.FreePort(t)
	here := strings.NewReplacer("10080", listen, "10081", harness.FreePort(t),
		"8080", portOf(t, agent), "8081", portOf(t, grpc), "9000", portOf(t, application))
	edit := strings.NewReplacer(s.edit...)
	for _, file := range s.files {
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), []byte(here.Replace(edit.Replace(string(text)))), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	command := s.command
	if command == "" {
		command = s.commandOfThePage(t)
	}
	p := keepRunning(t, dir, here.Replace(command)+" "+s.more)
	return "http://127.0.0.1:" + listen, p
}

// answers waits until the gateway answers.
func answers(t *testing.T, name, url string) {
	t.Helper()
	harness.Await(t, name+" passes requests on", func() error {
		resp, err := http.Get(url)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode == http.StatusNotFound { // Traefik has not read its routes yet
			return errors.New(resp.Status)
		}
		return nil
	})
}

// commandOfThePage returns how docs/gateways.md starts the gateway in the folder of its sample.
func (s sample) commandOfThePage(t *testing.T) string {
	t.Helper()
	page := harness.Read(t, gatewaysPage)
	found := regexp.MustCompile("(?m)\\| `(?:sudo )?(" + s.name + " ?[^`]*)` \\|$").FindStringSubmatch(page)
	if found == nil {
		t.Fatalf("docs/gateways.md does not say how to start %s", s.name)
	}
	return strings.Replace(found[1], "envoy.yaml", filepath.Base(s.files[0]), 1)
}

const gatewaysPage = "../docs/gateways.md"

// keepRunning runs a command of a page in a folder until the test ends.
func keepRunning(t *testing.T, dir, command string) *harness.Process {
	t.Helper()
	env := append(os.Environ(), "HOME="+dir, "XDG_DATA_HOME="+dir, "XDG_CONFIG_HOME="+dir)
	p := harness.Launch(t, dir, env, "bash", "-c", "exec "+command)
	t.Cleanup(func() {
		if strings.Contains(p.Log(t), "unexpected status: 4") {
			t.Error("nginx writes an error for each denial")
		}
	})
	return p
}

func portOf(t *testing.T, addr string) string {
	t.Helper()
	_, port, err := net.SplitHostPort(strings.TrimPrefix(addr, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// application answers every request.
func application(t *testing.T, answer http.HandlerFunc) string {
	t.Helper()
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	return server.URL
}

func cluster(t *testing.T, rules string) *quoratetest.Cluster {
	t.Helper()
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: rules, TrustedProxies: []string{loadBalancer}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// client is a client with an address of its own.
type client struct {
	t    *testing.T
	http *http.Client
}

func from(t *testing.T, address string) client {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	transport := &http.Transport{DialContext: dialer.DialContext}
	t.Cleanup(transport.CloseIdleConnections)
	return client{t, &http.Client{Transport: transport}}
}

// get asks with header fields, each a name and a value.
func (c client) get(url string, fields ...string) (status int, header http.Header) {
	c.t.Helper()
	return c.send(http.MethodGet, url, fields...)
}

// send is get with another method.
func (c client) send(method, url string, fields ...string) (status int, header http.Header) {
	c.t.Helper()
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	for i := 0; i < len(fields); i += 2 {
		req.Header.Set(fields[i], fields[i+1])
	}
	resp, err := c.http.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	if _, err := io.Copy(io.Discard, resp.Body); err != nil {
		c.t.Fatal(err)
	}
	return resp.StatusCode, resp.Header
}

// The keys of rules/api.yaml, with limits that a test can use up, and that get nothing back meanwhile.
const fewRequests = `domain: api
descriptors:
  - key: user
    rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, cold_start_wait: 5s}}
  - key: anonymous
    descriptors:
      - key: remote_address
        rate_limit: {unit: day, requests_per_unit: 2, quota: {algorithm: token_bucket, cold_start_wait: 5s}}
  - key: remote_address
    rate_limit: {unit: day, requests_per_unit: 7, quota: {algorithm: token_bucket, cold_start_wait: 5s}}
`

// Each gateway runs in two regions, which share the limits of users.
func TestGatewaysShareLimits(t *testing.T) {
	c := cluster(t, fewRequests)
	us, eu := c.Regions[0], c.Regions[1]
	app := application(t, func(http.ResponseWriter, *http.Request) {})
	for i, s := range samples {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel() // a denial waits for tokens of the other region first
			urls := []string{s.start(t, us.URL, us.GRPCAddr, app), s.start(t, eu.URL, eu.GRPCAddr, app)}
			address := func(n int) string { return fmt.Sprintf("127.0.%d.%d", 10+i, n) }

			// A client cannot write a limit of his own into the question.
			for n, user := range []string{"ann", "ann&override=9999/day", "ann&hits=0"} {
				ann, admitted := from(t, address(1+n)), 0
				for try := range 4 {
					status, header := ann.get(urls[try%2], "X-User", s.name+user)
					switch status {
					case http.StatusOK:
						admitted++
						continue
					case http.StatusTooManyRequests:
					default:
						t.Fatalf("user %s: have status %d, want 200 or 429", user, status)
					}
					if seconds, err := strconv.Atoi(header.Get("Retry-After")); err != nil || seconds < 1 {
						t.Errorf("user %s: have Retry-After %q, want seconds", user, header.Get("Retry-After"))
					}
					if limit, left := header.Get("X-RateLimit-Limit"), header.Get("X-RateLimit-Remaining"); !strings.HasPrefix(limit, "3") || left != "0" {
						t.Errorf("user %s: have the limit %q with %q left, want 3 and 0", user, limit, left)
					}
					if s.name != "envoy" && header.Get("X-RateLimit-Reason") == "" {
						t.Errorf("user %s: the client does not learn the reason", user)
					}
				}
				if admitted != 3 {
					t.Errorf("user %s: %d requests were admitted, want 3", user, admitted)
				}
			}
		})
	}
}

// A client cannot escape its limits with odd header fields. If the gateway or the agent refuses them, that is the
// client's mistake, and does not look like an outage.
func TestGatewaysCountOddFields(t *testing.T) {
	us := cluster(t, fewRequests).Regions[0]
	app := application(t, func(_ http.ResponseWriter, r *http.Request) {
		if users := r.Header["X-User"]; len(users) > 1 {
			t.Errorf("the application gets the users %q, and may take one that was not counted", users)
		}
	})
	const counted = "200 200 200 429"
	long := func(n int) string { return "X-User: NAME" + strings.Repeat("x", n) + "\r\n" }
	for i, s := range samples {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			gateway := strings.TrimPrefix(s.start(t, us.URL, us.GRPCAddr, app), "http://")
			twice := "400 400 400 400"
			if s.name == "envoy" {
				twice = counted
			}
			for n, c := range []struct {
				fields string
				want   string // empty if the gateway may refuse it, and other gateways have the same user
			}{
				{"X-User: NAME\xff\r\n", counted},
				{"X-User: NAME\xc3(\tb\r\n", counted},
				{long(7_000), counted},
				{long(14_000), ""},
				{long(50_000), ""},
				{long(100_000), ""},
				{"X-User: NAME\r\nX-More: " + strings.Repeat("x", 14_000) + "\r\n", ""},
				{"X-User: NAME1\r\nX-User: NAME2\r\n", twice},
				{"X-User: NAME\x00\r\n", ""},
				{"X-User: NAME\x01\r\n", ""},
				{"X-User: NAME\x7f\r\n", ""},
				{"X-User:\r\n", ""},
				{"", ""},
			} {
				from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, byte(30+i), byte(1+n))}}
				var codes []string
				for range 4 {
					codes = append(codes, strconv.Itoa(send(t, from, gateway, strings.ReplaceAll(c.fields, "NAME", s.name))))
				}
				have := strings.Join(codes, " ")
				if c.want != "" && have != c.want || strings.Count(have, "200") > 3 || strings.Contains(have, "50") {
					t.Errorf("%.30q, %d bytes: have %s, want %s", c.fields, len(c.fields), have, cmp.Or(c.want, "at most three times 200, and no 50x"))
				}
			}
		})
	}
}

// send sends a request with these header fields, whatever they are, and returns the status.
func send(t *testing.T, from net.Dialer, gateway, fields string) int {
	t.Helper()
	conn, err := from.DialContext(t.Context(), "tcp", gateway)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	// A gateway may answer and close the connection before it has read everything.
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"+fields+"\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// While a request waits for its answer, an Envoy must not let others pass.
func TestGatewayEnvoyCountsManyAtATime(t *testing.T) {
	us := cluster(t, fewRequests).Regions[0]
	url := samples[0].start(t, us.URL, us.GRPCAddr, application(t, func(http.ResponseWriter, *http.Request) {}))
	one := from(t, "127.0.50.1")
	var admitted atomic.Int64
	var all sync.WaitGroup
	for range 3000 {
		all.Go(func() {
			resp, err := one.http.Get(url)
			if err != nil {
				return // the machine may have no more connections
			}
			defer resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				admitted.Add(1)
			}
		})
	}
	all.Wait()
	if n := admitted.Load(); n == 0 || n > 7 {
		t.Errorf("%d requests were admitted from one address, want 7 at most", n)
	}
}
