package operations

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The team under test has the domain eg/http, with the customer ann. The other team has eg, with the customer zoe.
const teamCI = "operator/eg/http/ci"

func teamRules(domain string) string {
	return "{domain: " + domain + `, descriptors: [{key: customer, rate_limit:
  {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}}]}`
}

// startTeams starts a cluster in which each team has rules, a customer with usage, a temporary limit and a block.
func startTeams(t *testing.T) *sharedCluster {
	c := startSharedCluster(t)
	app := c.client(t, "client/app")
	for _, team := range [][2]string{{"eg", "zoe"}, {"eg/http", "ann"}} {
		domain, customer := team[0], team[1]
		who := "operator/" + domain + "/ci"
		key := " --domain " + domain + " customer=" + customer
		wantText(t, c.run(who, "rules apply --prune -", teamRules(domain)), "exit 0", "!cannot")
		wantText(t, c.run(who, "customers top-up"+key+" 7777 --id a", ""), "exit 0")
		wantText(t, c.run(who, "limits set"+key+"2 5/month --for 1h", ""), "exit 0")
		wantText(t, c.run(who, "block"+key+"3", ""), "exit 0")
		check := fmt.Sprintf(`{"domain": %q, "descriptors": [{"customer": %q}], "hits": 5}`, domain, customer)
		awaitText(t, func() string {
			roundTrip(app, "https://"+c.agent.HTTPAddr+"/v1/check", check)
			return c.run("reader/all", "top", "")
		}, "customer="+customer+" ")
	}
	return c
}

func TestTeamsShareACluster(t *testing.T) {
	t.Parallel()
	c := startTeams(t)
	t.Run("quoratectl", c.testCommands)
	t.Run("console", c.testConsole)
	t.Run("console of all domains", c.testConsoleOfAllDomains)
	t.Run("billing API", c.testBillingRoutes)
	t.Run("agent", c.testAgentRoutes)
	t.Run("thirty applies", c.testConcurrentApplies)
	t.Run("audit log", c.testAuditLog)
	t.Run("revocation", c.testRevocation)
}

func (c *sharedCluster) testCommands(t *testing.T) {
	const otherTeam = "operator/eg/ci"
	wantText(t, c.run(otherTeam, "shadow on --domain eg --reason zoe", ""), "exit 0")
	wantText(t, c.run(teamCI, "shadow", ""), "exit 0", "shadow mode is off")
	wantText(t, c.run("reader/all", "shadow", ""), "exit 0", otherTeam, "zoe")
	wantText(t, c.run("reader/all", "shadow off --domain eg", ""), "exit 5")
	wantText(t, c.run(otherTeam, "shadow off --domain eg", ""), "exit 0")
	for _, command := range []string{"blocks", "limits ls", "customers ls --domain eg/http"} {
		wantText(t, c.run(teamCI, command, ""), "exit 0", "ann", "!zoe")
	}
	for _, command := range []string{"top", "events", "rules get", "rules history", "regions ls"} {
		wantText(t, c.run(teamCI, command+" -o json", ""), "exit 0", "!zoe")
	}
	for _, command := range []string{
		"rules apply -", "rules rollback 1 --domain eg", "usage --domain eg", "regions add ap", "shadow on --domain eg",
		"cluster backup " + filepath.Join(c.Dir, "backup.json"),
	} {
		wantText(t, c.run(teamCI, command, teamRules("eg")), "exit 5", "domain eg/http")
	}
}

// routesOf returns the methods of each path in a server's OpenAPI document.
func routesOf(t *testing.T, client http.RoundTripper, url string) map[string]map[string]any {
	var api struct{ Paths map[string]map[string]any }
	_, text, _ := strings.Cut(roundTrip(client, url+"/openapi.json", ""), "\n")
	if err := json.Unmarshal([]byte(text), &api); len(api.Paths) == 0 {
		t.Fatalf("%s has no routes: %v", url, err)
	}
	return api.Paths
}

func (c *sharedCluster) testBillingRoutes(t *testing.T) {
	client := c.client(t, "billing/eg/http/job")
	for _, node := range c.Coordinators {
		url := "https://" + node.APIAddr
		for route, methods := range routesOf(t, client, url) {
			send := func(domain string) string {
				if methods["get"] != nil {
					return roundTrip(client, url+route+"?domain="+domain, "")
				}
				return roundTrip(client, url+route, `{"domain": "`+domain+`"}`)
			}
			wantText(t, send("eg"), "status 403", "domain eg/http")
			wantText(t, send("eg/http"), "!status 403", "!zoe")
			wantText(t, send(""), "!zoe")
		}
	}
}

func teamRefund(domain string) string {
	return `{"domain": "` + domain + `", "descriptors": [{"customer": "x"}], "estimate": 2, "actual": 1}`
}

func (c *sharedCluster) testAgentRoutes(t *testing.T) {
	bodies := map[string]string{
		"/v1/settle": teamRefund("eg"),
		"/v1/check":  `{"domain": "eg", "descriptors": [{"customer": "x"}]}`,
		"/json":      `{"domain": "eg", "descriptors": [{"entries": [{"key": "customer", "value": "x"}]}]}`,
		// These concern no domain.
		"/healthz": "", "/healthcheck": "", "/readyz": "", "/ready": "", "/openapi.json": "",
	}
	url := "https://" + c.agent.HTTPAddr
	team, owner, app := c.client(t, teamCI), c.client(t, "operator/eg/ci"), c.client(t, "client/app")
	for route := range routesOf(t, team, url) {
		if _, ok := bodies[route]; !ok {
			t.Errorf("%s is new: what may a scoped caller do?", route)
		}
	}
	for route, body := range bodies {
		wantText(t, roundTrip(owner, url+route, body), "status 200")
		wantText(t, roundTrip(app, url+route, body), "status 200")
		if body != "" {
			wantText(t, roundTrip(team, url+route, body), "status 403", "domain eg/http")
		}
	}
	wantText(t, roundTrip(app, url+"/v1/check?domain=eg&customer=x&hits=0", ""), "status 400")
	wantText(t, harness.Get(t, "http://"+c.agent.AdminAddr+"/metrics").Body, `refusals_total{reason="not_permitted"} 4`)
	wantText(t, c.agent.Log(t), "request refused")
}

func (c *sharedCluster) testConcurrentApplies(t *testing.T) {
	var domains []string
	for i := range 30 {
		domains = append(domains, fmt.Sprintf("team%02d", i))
		c.tls("operator/" + domains[i] + "/ci") // so that the goroutines only read c.flags
	}
	var applying sync.WaitGroup
	for _, domain := range domains {
		applying.Go(func() { wantText(t, c.run("operator/"+domain+"/ci", "rules apply -", teamRules(domain)), "exit 0") })
	}
	applying.Wait()
	wantText(t, c.run(teamCI, "rules get", ""), domains...)
}

func (c *sharedCluster) testAuditLog(t *testing.T) {
	for _, command := range []string{
		"rules rollback 2 --yes", "customers rm --domain eg customer=zoe --force", "customers import --domain eg -",
		"customers erase --domain eg customer=new --yes --force",
		"cluster backup " + filepath.Join(c.Dir, "backup.json"),
	} {
		wantText(t, c.run("operator/root", command, "customer,balance\nnew,8888\n"), "exit 0")
	}
	log := ""
	for _, node := range c.Coordinators {
		log += node.Log(t)
	}
	wantText(t, log, "removed domains: team00", "team28/customer, team29/customer", "remove the record, balance 7777",
		"8888 credited", "a balance of 8888", `who=operator/root what="take a backup"`, teamCI+` what="take a backup"`)
}

func (c *sharedCluster) testRevocation(t *testing.T) {
	stolen, renewed := c.client(t, "operator/eve"), c.client(t, "operator/eve")
	calls := map[string]string{"https://" + c.agent.HTTPAddr + "/v1/settle": teamRefund("eg")}
	for _, node := range c.Coordinators {
		calls["https://"+node.APIAddr+"/v1/blocks"] = ""
	}
	for url, body := range calls {
		wantText(t, roundTrip(stolen, url, body), "status 200")
	}
	list := fmt.Sprintf("%s\n%X\n", teamCI, stolen.TLSClientConfig.Certificates[0].Leaf.SerialNumber)
	c.revoke(t, list, "n1")
	c.await(t, "reader/all", "doctor", "exit 1", "lists differ", "n1: 2 revoked")
	c.revoke(t, list, "n2", "n3", "us-1")
	for url, body := range calls {
		awaitText(t, func() string { return roundTrip(stolen, url, body) }, "status 403", "is revoked")
		wantText(t, roundTrip(renewed, url, body), "status 200")
	}
	wantText(t, c.run(teamCI, "rules get", ""), "exit 5", "is revoked")

	// A revoked leader loses its open Raft connections, so the others elect a new one.
	leader := func() string {
		var status struct{ Leader string }
		_, text, _ := strings.Cut(c.run("reader/all", "cluster status -o json", ""), "\n")
		json.NewDecoder(strings.NewReader(text)).Decode(&status)
		return status.Leader
	}
	var old string
	awaitText(t, func() string { old = leader(); return old }, "n")
	c.revoke(t, "coordinator/"+old, "n1", "n2", "n3", "us-1")
	awaitText(t, leader, "n", "!"+old)
}
