package operations

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// sharedCluster is three coordinators and an agent with mTLS on all ports. Each has a revoked_file with its name.
type sharedCluster struct {
	*harness.Cluster
	agent *harness.Agent
	ca    *identitytest.CA
	flags map[string][]string // by identity
}

func startSharedCluster(t *testing.T) *sharedCluster {
	c := &sharedCluster{ca: identitytest.New(t), flags: map[string][]string{}}
	flagsOf := func(role, name string) []string {
		c.revoke(t, "", name)
		return append(c.tls(role+"/"+name), "--revoked-file", filepath.Join(c.ca.Dir, name))
	}
	ofNode := func(i int) []string {
		return append(flagsOf("coordinator", fmt.Sprint("n", i+1)), "--log-level=error")
	}
	c.Cluster = harness.StartCoordinators(t, harness.Config{Nodes: 3, Regions: []string{"us"}, Flags: ofNode})
	cert, key := c.ca.Files("agent/us/web")
	c.agent = c.StartAgent(t, "us-1", "embedded", c.Endpoints, append(flagsOf("agent/us", "us-1"),
		harness.PatientRedis, "--http-tls-cert", cert, "--http-tls-key", key, "--http-tls-ca", c.ca.Cert)...)
	c.await(t, "operator/root", "cluster status --wait 1m", "exit 0")
	return c
}

func (c *sharedCluster) tls(who string) []string {
	if c.flags[who] == nil {
		cert, key := c.ca.Files(who)
		c.flags[who] = []string{"--tls-cert", cert, "--tls-key", key, "--tls-ca", c.ca.Cert}
	}
	return c.flags[who]
}

func (c *sharedCluster) revoke(t *testing.T, list string, processes ...string) {
	for _, name := range processes {
		harness.Write(t, c.ca.Dir, name, list)
	}
}

// run returns the exit code and all output of quoratectl.
func (c *sharedCluster) run(who, command, stdin string) string {
	cmd := c.Command(append(strings.Fields(command), c.tls(who)...)...)
	cmd.Stdin = strings.NewReader(stdin)
	out, _ := cmd.CombinedOutput()
	return fmt.Sprintf("exit %d\n%s", cmd.ProcessState.ExitCode(), out)
}

func (c *sharedCluster) await(t *testing.T, who, command string, parts ...string) {
	t.Helper()
	awaitText(t, func() string { return c.run(who, command, "") }, parts...)
}

// client keeps its connections open.
func (c *sharedCluster) client(t *testing.T, who string) *http.Transport {
	transport := &http.Transport{TLSClientConfig: c.ca.Client(who)}
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

// roundTrip sends a GET, or a POST if there is a body. It returns the status, the Location and the body.
func roundTrip(client http.RoundTripper, url, body string) string {
	req, _ := http.NewRequest(http.MethodGet, url, strings.NewReader(body))
	if body != "" {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", "application/json")
	}
	req.Host = "quorate.example.com" // as behind a proxy
	resp, err := client.RoundTrip(req)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return fmt.Sprintf("status %d %s\n%s", resp.StatusCode, resp.Header.Get("Location"), text)
}

// checkText requires all parts, and forbids those that begin with an exclamation mark.
func checkText(have string, parts []string) error {
	for _, part := range parts {
		if text, forbidden := strings.CutPrefix(part, "!"); strings.Contains(have, text) == forbidden {
			return fmt.Errorf("want %q, have %s", part, have)
		}
	}
	return nil
}

func wantText(t *testing.T, have string, parts ...string) {
	t.Helper()
	if err := checkText(have, parts); err != nil {
		t.Error(err)
	}
}

func awaitText(t *testing.T, get func() string, parts ...string) {
	t.Helper()
	harness.Await(t, "the text is as wanted", func() error {
		err := checkText(get(), parts)
		if err != nil {
			time.Sleep(300 * time.Millisecond) // most tries start a process
		}
		return err
	})
}
