//go:build budgets

package budgets

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const erasureRules = `
domain: api
descriptors:
- key: org
  rate_limits:
  - {name: second, unit: second, requests_per_unit: 600}
  - {name: year, unit: year, requests_per_unit: 3000, quota: {algorithm: fixed_window, notify_at: [1%]}}
  descriptors:
  - key: key_name
    hash_value: true
    rate_limit: {unit: year, requests_per_unit: 900, quota: {algorithm: fixed_window}}
- key: model
  descriptors:
  - key: org
    rate_limit: {unit: year, requests_per_unit: 900, quota: {algorithm: fixed_window}}
`

// The two customers of TestErasure. No name is a part of the other, or of anything else that is stored.
const leaver, neighbour = "zebulon", "quillon"

// TestErasure erases a customer while one region is away with use that is not booked.
func TestErasure(t *testing.T) {
	c := startCoordinators(t, nil)
	eu, us, ap := redistest.Run(t), redistest.Run(t), redistest.RunCluster(t, 2, false)
	stores := append([]*redistest.Server{eu, us}, ap.Nodes...)
	c.startAgent(t, "eu-1", eu.URL(), c.Endpoints)
	c.startAgent(t, "ap-1", ap.URL(), c.Endpoints)
	awayProcess := c.startAgent(t, "us-1", us.URL(), c.Endpoints)
	away := c.agent("us-1")
	c.apply(t, erasureRules)
	for _, org := range []string{leaver, neighbour} {
		c.serveOrganisation(t, org)
	}
	c.awaitRules(t)
	must(t, c.hasBelow(leaver, "1 1 1 30 3 3"))
	for _, s := range stores[:2] {
		if len(keysWith(t, s, leaver)) == 0 {
			t.Fatalf("before the erasure, %s does not have the name", s.Addr())
		}
	}

	for _, org := range []string{leaver, neighbour} {
		_, err := away.get("domain=api&model=late&org="+org, 2)
		must(t, err)
	}
	awayProcess.Kill(t)
	c.refusesToErase(t, "would erase: accounts")
	c.refusesToErase(t, "the maximum is 2", "--yes", "--max-accounts", "2")
	c.refusesToErase(t, "has a balance and usage in a running period", "--yes")
	answer := c.eraseByHTTP(t)
	if want := "records 1, closed 1, events 2, limits 2, blocks 1, balance 70, pending [us]"; answer != want {
		t.Errorf("the erasure has %s, want %s", answer, want)
	}
	if len(keysWith(t, us, leaver)) == 0 {
		t.Fatal("the region that is away has nothing left to erase")
	}

	awayProcess.Start(t)
	c.awaitRules(t)
	must(t, harness.Retry(func() error {
		for _, s := range stores {
			if keys := keysWith(t, s, leaver); len(keys) > 0 {
				return fmt.Errorf("%s has the name in %q", s.Addr(), keys)
			}
		}
		return c.hasBelow(neighbour, "1 1 1 2 30 3 3")
	}))
	c.showsOnlyTheNeighbour(t)
	if stdout, stderr, err := c.ctl("customers", "erase", "--domain", "api", "org="+leaver, "--yes"); err != nil ||
		!bytes.Contains(stdout, []byte("have no data with these keys")) || len(stderr) > 0 {
		t.Errorf("a second erasure says %s%s, %v", stdout, stderr, err)
	}
}

// serveOrganisation gives an organisation one of everything that an erasure removes.
func (c *cluster) serveOrganisation(t *testing.T, org string) {
	t.Helper()
	for _, command := range []string{
		"customers set --limit 2000 --rate 700/second", "customers renew --id invoice-" + org,
		"limits set 900/second --for 1h",
	} {
		words := strings.Fields(command)
		c.do(t, slices.Concat(words[:2], []string{"--domain", "api", "org=" + org}, words[2:])...)
	}
	c.do(t, "customers", "top-up", "--domain", "api", "org="+org, "70", "--id", "order-"+org)
	c.do(t, "block", "--domain", "api", "org="+org, "model=huge")
	for _, a := range c.agents {
		for query, hits := range map[string]int{
			"org=" + org: 10, "org=" + org + "&key_name=shared": 1, "org=" + org + "&key_name=" + a.name: 1,
			"model=small&org=" + org: 1,
		} {
			_, err := a.get("domain=api&"+query, hits)
			must(t, err)
		}
	}
}

// hasBelow compares what the accounts of an organisation have used, sorted as texts, by quoratectl and by HTTP.
func (c *cluster) hasBelow(org, want string) error {
	var listed struct{ Budgets []struct{ Charged float64 } }
	if err := c.read(&listed, "usage", "--domain", "api", "org="+org, "--below"); err != nil {
		return err
	}
	var exported struct {
		Rows []struct{ Period struct{ Charged float64 } }
	}
	if err := c.callAPI(&exported, "/v1/usage?domain=api&below=true&keys[org]="+org, ""); err != nil {
		return err
	}
	var byCommand, byHTTP []string
	for _, b := range listed.Budgets {
		byCommand = append(byCommand, fmt.Sprint(b.Charged))
	}
	for _, r := range exported.Rows {
		byHTTP = append(byHTTP, fmt.Sprint(r.Period.Charged))
	}
	wanted := slices.Sorted(strings.FieldsSeq(want))
	slices.Sort(byCommand)
	slices.Sort(byHTTP)
	if !slices.Equal(byCommand, wanted) || !slices.Equal(byHTTP, wanted) {
		return fmt.Errorf("below %s, quoratectl has %v and HTTP %v; want %v", org, byCommand, byHTTP, wanted)
	}
	return nil
}

// callAPI asks the billing API of the first coordinator. With a body it is a POST.
func (c *cluster) callAPI(into any, path, body string) error {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	req, err := http.NewRequest(method, "http://"+c.Coordinators[0].APIAddr+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // it was only read
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s: %s", path, resp.Status, text)
	}
	return json.Unmarshal(text, into)
}

func (c *cluster) refusesToErase(t *testing.T, says string, flags ...string) {
	t.Helper()
	args := strings.Fields("--endpoints " + c.Endpoints + " --timeout 30s customers erase --domain api org=" + leaver)
	cmd := exec.Command(harness.Binary(t, "quoratectl"), append(args, flags...)...)
	cmd.Env = []string{}
	said, err := cmd.CombinedOutput()
	if err == nil || !bytes.Contains(said, []byte(says)) || !bytes.Contains(said, []byte("nothing was erased")) {
		t.Fatalf("erase %v: %v, and it says %s", flags, err, said)
	}
}

func (c *cluster) eraseByHTTP(t *testing.T) string {
	t.Helper()
	var a struct {
		Records, Events, Limits, Blocks, Balance float64
		Closed                                   float64  `json:"closed_periods"`
		Pending                                  []string `json:"pending_regions"`
	}
	must(t, c.callAPI(&a, "/v1/customers/erase", `{"domain": "api", "keys": {"org": "`+leaver+`"}, "force": true}`))
	return fmt.Sprintf("records %v, closed %v, events %v, limits %v, blocks %v, balance %v, pending %v",
		a.Records, a.Closed, a.Events, a.Limits, a.Blocks, a.Balance, a.Pending)
}

// showsOnlyTheNeighbour looks into all that the coordinators give out.
func (c *cluster) showsOnlyTheNeighbour(t *testing.T) {
	t.Helper()
	backup := filepath.Join(c.Dir, "after.backup")
	c.do(t, "cluster", "backup", backup)
	saved, err := os.ReadFile(backup)
	must(t, err)
	shown := map[string][]byte{"a backup": saved}
	for _, command := range []string{
		"usage --domain api --period all -o csv", "customers ls --domain api", "events", "limits ls", "blocks",
	} {
		shown[command], _, err = c.ctl(strings.Fields(command)...)
		must(t, err)
	}
	for what, text := range shown {
		if bytes.Contains(text, []byte(leaver)) || !bytes.Contains(text, []byte(neighbour)) {
			t.Errorf("%s has the erased name, or lacks the neighbour:\n%s", what, text)
		}
	}
}

// keysWith returns the keys of a Redis server that have a text in their names or values.
func keysWith(t *testing.T, s *redistest.Server, text string) (found []string) {
	t.Helper()
	r := redis.NewClient(&redis.Options{Addr: s.Addr()})
	defer func() { _ = r.Close() }() // it has only read
	must(t, r.ConfigSet(t.Context(), "rdbcompression", "no").Err())
	keys, err := r.Keys(t.Context(), "*").Result()
	must(t, err)
	for _, key := range keys {
		value, err := r.Dump(t.Context(), key).Result()
		if err != nil && !errors.Is(err, redis.Nil) { // it can expire meanwhile
			t.Fatal(err)
		}
		if strings.Contains(key, text) || strings.Contains(value, text) {
			found = append(found, key)
		}
	}
	return found
}
