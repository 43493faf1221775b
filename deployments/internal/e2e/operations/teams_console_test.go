package operations

import (
	"encoding/base64"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// startConsole serves the console with somebody's certificate, and returns its URL.
func (c *sharedCluster) startConsole(t *testing.T, who string) string {
	address := harness.Address(t)
	harness.Background(t, nil, "quoratectl", append(c.tls(who),
		"console", "--endpoints", c.Endpoints, "--listen", address, "--host", "Quorate.example.com")...)
	url := "http://" + address
	awaitText(t, func() string { return roundTrip(http.DefaultTransport, url+"/", "") }, "status 200")
	return url
}

// The routes come from the console's source, so that a new one is tried too.
func (c *sharedCluster) testConsole(t *testing.T) {
	url := c.startConsole(t, "reader/eg/http/bob")
	get := func(path string) string { return roundTrip(http.DefaultTransport, url+path, "") }
	await := func(path string, parts ...string) {
		t.Helper()
		awaitText(t, func() string { return get(path) }, parts...)
	}
	await("/console/accounts", "status 200", "ann")
	await("/console/state?find=customer", "customer=ann", "!problem")
	await("/console/accounts?domain=eg", "may only use the domain eg/http")
	await("/console/why?find=customer=ann", "Admitted: within", `"region":"us"`, "!unavailable")
	await("/console/why?find=ann", "This is customer=ann in eg/http")
	await("/console/account?domain=eg/http&key.customer=ann", "Topped up 7,777", `"doubts":[]`,
		"!unavailable", "!unknown")
	await("/console/account?domain=eg/http&key.customer=ann3", `"blocked":true`)
	await("/console/changes", "status 200", "customer=ann2")
	await("/console/bans", "status 200", `"total":0`)
	wantText(t, get("/console/state"), "!eg/customer")
	wantText(t, get("/console/"), "status 302 ../")

	foreign := base64.RawURLEncoding.EncodeToString([]byte("eg|customer=zoe"))
	queries := []string{
		"", "?domain=eg", "?find=zo", "?key=" + foreign, "?shown=" + foreign, "?domain=eg&key.customer=zoe",
	}
	for _, text := range strings.Split(harness.Read(t, "../coordinator/console/server.go"), `"GET `)[1:] {
		route, _, _ := strings.Cut(text, `"`)
		for _, query := range queries {
			wantText(t, get(route+query), "status ", "!zoe")
		}
	}
	await("/console/why?find=zoe", "No customer has this value")
}

func (c *sharedCluster) testConsoleOfAllDomains(t *testing.T) {
	url := c.startConsole(t, "reader/all")
	get := func(path string) string { return roundTrip(http.DefaultTransport, url+path, "") }
	awaitText(t, func() string { return get("/console/accounts") }, "customer=ann", "customer=zoe")
	awaitText(t, func() string { return get("/console/why?find=eg+customer=zoe") },
		"Admitted: within", "rule eg/customer")
	awaitText(t, func() string { return get("/console/account?domain=eg&key.customer=zoe") }, "Topped up 7,777")

	// A link to a chart leads a colleague from another team to an explanation, and not to the figures.
	chart := regexp.MustCompile(`"chart":"([^"]+)"`)
	var link []string
	awaitText(t, func() string {
		link = chart.FindStringSubmatch(get("/console/why?find=eg+customer=zoe"))
		return strings.Join(link, "")
	}, "chart")
	team := c.startConsole(t, "reader/eg/http/bob")
	for _, route := range []string{"/console/state?key=", "/console/why?key="} {
		awaitText(t, func() string { return roundTrip(http.DefaultTransport, team+route+link[1], "") },
			"may only use the domain eg/http", "!zoe")
	}
}
